package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;
import io.picsou.rsm.etcd.internal.failover.Standbys;
import io.picsou.rsm.etcd.internal.readiness.SinkPosition;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.scan.MergeCursor;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Compares both clusters key by key. It reads the source at the revision in the target's
 * checkpoint, so the result is exact even while the mirror runs. It also finds what other clients
 * have written to the target.
 *
 * <p>The target may be written by a mirror, or by a sink with the default {@code
 * etcd.applied.prefix}. If a cluster compacts the revision that is being read, the comparison
 * continues with the current keys as long as they are unchanged, and then at a newer checkpoint.
 * Only {@link #revision} and {@link #left} may be called from other threads.
 */
public final class MirrorCheck implements AutoCloseable {
  /** How long to wait for a newer checkpoint if the current one cannot be compared. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final ByteString APPLIED_PREFIX =
      ByteString.copyFromUtf8(EtcdConfig.DEFAULT_APPLIED_PREFIX);

  private static final long CURRENT_REVISION = 0;
  private static final long PAUSE_MILLIS = 200;
  private static final long PROGRESS_INTERVAL_KEYS = 1_000;

  private final KeyRange range;
  private final KeyIntervals sourceKeys;
  private final KeyIntervals targetKeys;

  /** The checkpoint to compare at, or null for that of the target's only writer. */
  private final ByteString sinkCheckpoint;

  private final MirrorContext context;
  private final ClusterClient source;
  private final ClusterClient target;

  /** The source revision that the target has reached. */
  private volatile long revision;

  private long targetRevision;
  private ByteString nextSuffix = ByteString.EMPTY;
  private long keys;

  /**
   * Creates a comparison.
   *
   * @param stop is polled often. Once it returns true, {@link #run} fails soon.
   */
  public MirrorCheck(MirrorSettings settings, BooleanSupplier stop) {
    this(settings, KeyIntervals.ALL, null, stop);
  }

  /**
   * Creates a comparison for one log of the connectors.
   *
   * @param log the setting {@code rsm.id}
   * @param keys the keys that the log replicates
   * @param stop is polled often. Once it returns true, {@link #run} fails soon.
   */
  public static MirrorCheck ofLog(
      MirrorEnd source, MirrorEnd target, String log, KeyIntervals keys, BooleanSupplier stop) {
    ByteString checkpoint = new SinkKeys(EtcdConfig.DEFAULT_APPLIED_PREFIX, log).checkpoint();
    return new MirrorCheck(
        new MirrorSettings(source, target, "", "", false), keys, checkpoint, stop);
  }

  private MirrorCheck(
      MirrorSettings settings, KeyIntervals keys, ByteString sinkCheckpoint, BooleanSupplier stop) {
    settings.check();
    this.range = settings.range();
    this.sourceKeys = keys.within(KeyInterval.ofPrefix(range.prefix()));
    this.targetKeys = keys.within(KeyInterval.ofPrefix(range.toPrefix()));
    this.sinkCheckpoint = sinkCheckpoint;
    this.context = new MirrorContext(stop, line -> {});
    this.source = new ClusterClient(settings.source(), context, range.prefix());
    this.target = new ClusterClient(settings.target(), context, range.toPrefix());
  }

  /**
   * Compares all keys.
   *
   * @param differences receives each key that differs, in key order
   * @throws RsmException if an exact comparison is impossible at present
   * @throws CancellationException if it was stopped
   */
  public void run(Consumer<Difference> differences) throws InterruptedException {
    awaitRevisions();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      long before = keys;
      if (compare(revision, differences) || compare(CURRENT_REVISION, differences)) {
        return;
      }
      if (keys > before) {
        deadline = System.nanoTime() + TIMEOUT.toNanos();
      }
      pause(
          deadline,
          "revision %d of the source or revision %d of the target was compacted, and no %s is running"
              .formatted(revision(), targetRevision, sinkCheckpoint == null ? "mirror" : "link"));
      awaitRevisions();
    }
  }

  /** How many keys were compared. */
  public long keys() {
    return keys;
  }

  /** The revision of the source that was compared last. */
  public long revision() {
    return revision;
  }

  /** Describes how many keys and how much time remain. Returns null if that is unknown. */
  public String left() {
    return context.remainingText();
  }

  private void awaitRevisions() throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (String why = readRevisions(); why != null; why = readRevisions()) {
      pause(deadline, why);
    }
  }

  /**
   * Reads the pair of revisions at which both clusters should be equal. Returns null on success, or
   * else why there is no such pair at present.
   */
  private String readRevisions() throws InterruptedException {
    RangeRequest key =
        RangeRequest.newBuilder()
            .setKey(sinkCheckpoint == null ? range.stateKeys().checkpoint() : sinkCheckpoint)
            .build();
    RangeResponse response = target.range("reading the checkpoint", key);
    targetRevision = response.getHeader().getRevision();
    if (sinkCheckpoint != null) {
      String problem = readSinkRevision(response.getKvsList());
      // A source that has gone back in time is compared as it is, which names the keys that it has
      // lost.
      revision = Math.min(revision, source.header().getRevision());
      return problem;
    }
    KeyValue stored = Requests.firstKey(response);
    MirrorCheckpoint checkpoint = MirrorWriter.parse(stored, range);
    List<KeyValue> sinks =
        Standbys.sinkCheckpoints(target, EtcdConfig.DEFAULT_APPLIED_PREFIX, targetRevision);
    if (checkpoint == null || hasTakenOver(sinks, stored)) {
      return readSinkRevision(sinks);
    }
    if (!checkpoint.complete()) {
      throw RsmException.fatal(
          "the mirror is still copying: wait for it, or run it with --until-synced");
    }
    revision = checkpoint.revision().revision();
    return checkpoint.partial()
        ? "the target has only a part of a large transaction, and no mirror is running"
        : null;
  }

  private String readSinkRevision(List<KeyValue> sinks) throws InterruptedException {
    revision = appliedBySink(sinks);
    return revision > 0
        ? null
        : "the sink is still applying a snapshot or a large entry, or no readable key has its source revision";
  }

  /**
   * Older Picsou versions do not fence a mirror's checkpoint when a sink takes over, so it can be
   * outdated.
   */
  private static boolean hasTakenOver(List<KeyValue> sinks, KeyValue mirror) {
    return mirror.getKey().equals(ReservedKeys.MIRRORS)
        && sinks.stream().anyMatch(each -> each.getCreateRevision() > mirror.getModRevision());
  }

  /**
   * The source revision that a sink has replicated; 0 if it is unknown, or the copy is incomplete.
   */
  private long appliedBySink(List<KeyValue> checkpoints) throws InterruptedException {
    if (checkpoints.size() != 1) {
      throw RsmException.fatal(
          checkpoints.isEmpty()
              ? "there is no mirror in these keys of the target, and no sink writes to it: it is not a standby"
              : "several sinks write to the target, but only a single log can be compared");
    }
    ByteString log = checkpoints.get(0).getKey().substring(APPLIED_PREFIX.size());
    SinkKeys sinkKeys = new SinkKeys(EtcdConfig.DEFAULT_APPLIED_PREFIX, log.toStringUtf8());
    try {
      SinkPosition position =
          SinkPosition.read(
              target,
              targetRevision,
              sinkKeys,
              checkpoints.get(0),
              SinkPosition.Source.read(source, sinkKeys));
      return position.isIncomplete() ? 0 : position.revision();
    } catch (IllegalArgumentException e) {
      throw RsmException.fatal(
          "cannot read the checkpoint %s: %s"
              .formatted(KeyText.of(sinkKeys.checkpoint()), e.getMessage()));
    }
  }

  /** Continues after the last key that was compared, and returns whether it has reached the end. */
  private boolean compare(long sourceRevision, Consumer<Difference> differences)
      throws InterruptedException {
    try {
      return compareKeys(sourceRevision, differences);
    } catch (HistoryUnavailableException e) {
      return false;
    }
  }

  private boolean compareKeys(long sourceRevision, Consumer<Difference> differences)
      throws InterruptedException {
    MergeCursor comparison =
        new MergeCursor(
            source.pages(sourceKeys, sourceRevision, nextSuffix, range::containsSuffix),
            target.pages(targetKeys, targetRevision, nextSuffix, range::containsSuffix));
    while (comparison.advance()) {
      context.checkStopped();
      if (sourceRevision == CURRENT_REVISION
          && (comparison.sourceItem() == null || comparison.sourceItem().revision() > revision)) {
        return false; // The key may have changed since the checkpoint.
      }
      if (!comparison.same()) {
        String key = KeyText.of(range.targetKey(comparison.suffix()));
        differences.accept(new Difference(key, kind(comparison)));
      }
      keys++;
      if (keys % PROGRESS_INTERVAL_KEYS == 0) {
        context.recordCompared(PROGRESS_INTERVAL_KEYS, source.keysLeft());
      }
      nextSuffix = KeyInterval.after(comparison.suffix());
    }
    return true;
  }

  private static Difference.Kind kind(MergeCursor comparison) {
    if (comparison.targetValue() == null) {
      return Difference.Kind.MISSING;
    }
    return comparison.sourceValue() == null ? Difference.Kind.EXTRA : Difference.Kind.OTHER_VALUE;
  }

  private void pause(long deadline, String reason) throws InterruptedException {
    context.checkStopped();
    if (System.nanoTime() - deadline > 0) {
      throw RsmException.fatal("cannot compare: " + reason);
    }
    Thread.sleep(PAUSE_MILLIS);
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }
}
