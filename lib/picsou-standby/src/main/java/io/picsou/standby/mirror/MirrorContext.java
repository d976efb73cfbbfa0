package io.picsou.standby.mirror;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.picsou.common.Timer;
import io.picsou.common.metrics.Backlog;
import io.picsou.common.metrics.Lag;
import io.picsou.etcd.client.scan.ScanEstimate;
import io.picsou.etcd.replication.readiness.StandbyHealth;
import io.picsou.etcd.replication.readiness.StandbyMonitor;
import io.picsou.rsm.RsmException;
import io.picsou.standby.mirror.MirrorProgress.Phase;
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
 * The state that all components of a mirror share: the stop signal, the operator's log, the
 * progress metrics, and the current outages. Thread-safe.
 */
final class MirrorContext {
  private final BooleanSupplier stop;
  private final Consumer<String> log;

  /**
   * A cluster that has never responded within this time after the start probably has a wrong
   * address, so the mirror fails.
   */
  private final Timer startup = Timer.start(Duration.ofSeconds(60));

  private final Map<Object, String> outages = new ConcurrentHashMap<>();
  private final Set<String> reached = ConcurrentHashMap.newKeySet();

  /** The clusters whose current outage has been logged. */
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  private final AtomicLong compared = new AtomicLong();
  private final AtomicLong written = new AtomicLong();
  private volatile Phase phase = Phase.STARTING;
  private volatile ScanEstimate estimate = new ScanEstimate(System.nanoTime());
  private volatile String remaining;
  private volatile long appliedRevision;
  private volatile Backlog backlog = new Backlog(0);
  private volatile long polledSourceRevision;
  private final long startMillis = System.currentTimeMillis();
  private volatile RevisionTimes revisionTimes = new RevisionTimes(Long.MAX_VALUE);
  private final StandbyMonitor monitor = new StandbyMonitor(text -> log("warning: " + text));

  MirrorContext(BooleanSupplier stop, Consumer<String> log) {
    this.stop = stop;
    this.log = log;
  }

  /** Makes threads that do not keep the process alive. */
  static ThreadFactory daemonThreads(String name) {
    return new ThreadFactoryBuilder().setNameFormat(name).setDaemon(true).build();
  }

  boolean stopped() {
    return stop.getAsBoolean();
  }

  /** Throws a {@link CancellationException} if the mirror has been asked to stop. */
  void checkStopped() {
    if (stopped()) {
      throw new CancellationException("the mirror is to stop");
    }
  }

  void log(String line) {
    log.accept(line);
  }

  /**
   * Records the source's current revision, which decreases if the source was restored. Only one
   * thread may call this.
   */
  void updateSourceRevision(long sourceRevision) {
    if (sourceRevision < polledSourceRevision) {
      backlog = new Backlog(0);
    }
    polledSourceRevision = sourceRevision;
    backlog.reached(polledSourceRevision, 0, appliedRevision, System.nanoTime());
  }

  /** The source's revision as it was polled last; 0 before the first answer. */
  long sourceRevision() {
    return polledSourceRevision;
  }

  /** Returns when the mirror was created, in milliseconds since the epoch. */
  long startMillis() {
    return startMillis;
  }

  RevisionTimes revisionTimes() {
    return revisionTimes;
  }

  /**
   * Discards the samples of the source's revision, because a new watch may find another history.
   */
  void resetRevisionTimes() {
    revisionTimes = new RevisionTimes(appliedRevision);
  }

  StandbyMonitor monitor() {
    return monitor;
  }

  void setPhase(Phase next) {
    phase = next;
  }

  /** Records that more source keys were compared, and how many remain. */
  void recordCompared(long keys, long keysLeft) {
    compared.addAndGet(keys);
    estimate.done(keys);
    remaining = estimate.text(keysLeft, System.nanoTime());
  }

  /** Resets the progress when a copy starts from the first key. */
  void resetCompared() {
    compared.set(0);
    estimate = new ScanEstimate(System.nanoTime());
    remaining = null;
  }

  /**
   * Describes how many keys and how much time the comparison still needs. Returns null if that is
   * unknown.
   */
  String remainingText() {
    return remaining;
  }

  void recordWritten(long keys) {
    written.addAndGet(keys);
  }

  /** Records the source revision that the copied keys of the target have reached. */
  void setAppliedRevision(long sourceRevision) {
    appliedRevision = sourceRevision;
  }

  /** Records that a cluster has responded to a caller, which ends that caller's outage. */
  void onResponse(Object caller, String cluster) {
    reached.add(cluster);
    if (outages.remove(caller) != null) {
      reported.remove(cluster);
    }
  }

  /**
   * Records a request without a response. It returns if the caller should keep waiting, and throws
   * otherwise.
   *
   * @param slow whether the request has only timed out, without any member failing
   */
  void onNoResponse(Object caller, String cluster, RsmException failure, boolean slow) {
    checkStopped();
    if (startup.isExpired() && !reached.contains(cluster)) {
      throw failure;
    }
    if (!slow && outages.put(caller, failure.getMessage()) == null && reported.add(cluster)) {
      log(failure.getMessage());
    }
  }

  /**
   * Records why a component cannot work, until it gets a response or calls {@link #clearOutage}.
   */
  void setOutage(Object caller, String reason) {
    outages.put(caller, reason);
  }

  /** Clears the outage of a caller that no longer waits. */
  void clearOutage(Object caller) {
    outages.remove(caller);
  }

  /** Returns the current progress. */
  MirrorProgress progress(double copyAgeSeconds) {
    long applied = appliedRevision;
    Lag lag = backlog.behind(applied, System.nanoTime());
    StandbyHealth health = monitor.health();
    return new MirrorProgress(
        phase,
        compared.get(),
        written.get(),
        applied,
        lag.lagEntries(),
        lag.lagSeconds(),
        outages.values().stream().findFirst().orElse(null),
        phase == Phase.COPYING ? remaining : null,
        health.revisionGap(),
        health.targetDatabaseBytes(),
        health.sourceDatabaseBytes(),
        copyAgeSeconds);
  }
}
