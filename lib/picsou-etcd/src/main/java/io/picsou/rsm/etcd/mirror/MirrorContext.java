package io.picsou.rsm.etcd.mirror;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.readiness.StandbyHealth;
import io.picsou.rsm.etcd.internal.readiness.StandbyMonitor;
import io.picsou.rsm.etcd.keys.TimeLeft;
import io.picsou.rsm.etcd.mirror.MirrorProgress.Phase;
import io.picsou.transport.metrics.Backlog;
import io.picsou.transport.metrics.Lag;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What all parts of a mirror share with the one who runs it: whether to stop, what to tell, how far
 * it has got, and which cluster does not answer. Thread-safe.
 */
final class MirrorContext {
  /** How long a cluster may be away at the start, when a wrong address is likely. */
  private static final Duration FIRST_PATIENCE = Duration.ofSeconds(60);

  private final BooleanSupplier stop;
  private final Consumer<String> log;
  private final long beginNanos = System.nanoTime();
  private final Map<Object, String> outages = new ConcurrentHashMap<>();
  private final Set<String> reached = ConcurrentHashMap.newKeySet();

  /** Clusters whose outage was told. */
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  private final AtomicLong compared = new AtomicLong();
  private final AtomicLong written = new AtomicLong();
  private volatile Phase phase = Phase.STARTING;
  private volatile TimeLeft time = new TimeLeft(System.nanoTime());
  private volatile String left;
  private volatile long revision;
  private volatile Backlog backlog = new Backlog(0);
  private volatile long newest;
  private final StandbyMonitor monitor = new StandbyMonitor(text -> say("warning: " + text));

  MirrorContext(BooleanSupplier stop, Consumer<String> log) {
    this.stop = stop;
    this.log = log;
  }

  /** Makes threads that do not keep the process alive. */
  static ThreadFactory daemon(String name) {
    return new ThreadFactoryBuilder().setNameFormat(name).setDaemon(true).build();
  }

  boolean stopped() {
    return stop.getAsBoolean();
  }

  /** Ends the caller's work if the mirror is to stop. */
  void checkStopped() {
    if (stopped()) {
      throw new CancellationException("the mirror is to stop");
    }
  }

  void say(String line) {
    log.accept(line);
  }

  /**
   * The source has got to a revision. If it was restored, it has gone back. One thread calls it.
   */
  void sourceIsAt(long sourceRevision) {
    backlog = sourceRevision < newest ? new Backlog(0) : backlog;
    newest = sourceRevision;
    backlog.reached(newest, 0, revision, System.nanoTime());
  }

  /** The source's revision as it was polled last; 0 before the first answer. */
  long sourceRevision() {
    return newest;
  }

  StandbyMonitor monitor() {
    return monitor;
  }

  void phase(Phase now) {
    phase = now;
  }

  /** Keys of the source were compared, and so many are left. */
  void compared(long keys, long keysLeft) {
    compared.addAndGet(keys);
    time.done(keys);
    left = time.text(keysLeft, System.nanoTime());
  }

  /** A copy begins anew. */
  void comparedNone() {
    compared.set(0);
    time = new TimeLeft(System.nanoTime());
    left = null;
  }

  /** How many keys and how much time a comparison still takes, in words; null if not known. */
  String left() {
    return left;
  }

  void written(long keys) {
    written.addAndGet(keys);
  }

  /** The target shows a revision of the source, for the keys that are copied. */
  void shows(long sourceRevision) {
    revision = sourceRevision;
  }

  /** Somebody's request to a cluster was answered. */
  void answered(Object who, String cluster) {
    reached.add(cluster);
    if (outages.remove(who) != null) {
      reported.remove(cluster);
    }
  }

  /** Decides whether a request goes on waiting. It is slow if no member has failed so far. */
  void unanswered(Object who, String cluster, RsmException trouble, boolean slow) {
    checkStopped();
    boolean late = System.nanoTime() - beginNanos > FIRST_PATIENCE.toNanos();
    if (late && !reached.contains(cluster)) {
      throw trouble;
    }
    if (!slow && outages.put(who, trouble.getMessage()) == null && reported.add(cluster)) {
      say(trouble.getMessage());
    }
  }

  /** Records why a part of the mirror cannot work, until it gets an answer or is forgotten. */
  void outage(Object who, String reason) {
    outages.put(who, reason);
  }

  /** The request is not waited for any more. */
  void forget(Object who) {
    outages.remove(who);
  }

  /** How far the mirror has got. */
  MirrorProgress progress() {
    long shown = revision;
    Lag lag = backlog.behind(shown, System.nanoTime());
    StandbyHealth health = monitor.health();
    return new MirrorProgress(
        phase,
        compared.get(),
        written.get(),
        shown,
        lag.lagEntries(),
        lag.lagSeconds(),
        outages.values().stream().findFirst().orElse(null),
        phase == Phase.COPYING ? left : null,
        health.revisionGap(),
        health.targetDatabaseBytes(),
        health.sourceDatabaseBytes());
  }
}
