package io.picsou.connect.sink;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.FailureCode;
import io.picsou.common.connect.RsmSettings;
import io.picsou.common.connect.TaskErrors;
import io.picsou.common.connect.TaskHost;
import io.picsou.common.metrics.PositionMetrics;
import io.picsou.connect.sink.topic.Gap;
import io.picsou.connect.sink.topic.GapTimer;
import io.picsou.connect.sink.topic.KnownPosition;
import io.picsou.connect.sink.topic.PartitionCursor;
import io.picsou.connect.sink.topic.RecordDecoder;
import io.picsou.connect.sink.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.log.CopyOfLog;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the log in one topic partition to a target, exactly once.
 *
 * <p>The target records the last entry that it applied. That record, not the committed offset,
 * determines where the task resumes: if the target is behind the consumer, the task seeks
 * backwards. Offsets are committed only for entries that are durable in the target.
 *
 * <p>While the target is unreachable, the task holds one batch and pauses the partition. No call
 * blocks the worker for long.
 *
 * <p>If the partition lacks the next entry, the task reports a stall until the target has that
 * entry from another replica, or until its {@link GapPolicy} resumes at a snapshot.
 */
abstract class ApplierSinkTask extends ReplicaSinkTask {
  private record Unread(Frame entries, SinkRecord record) {}

  /** An open applier, and the ID of the state machine for which it was opened. */
  private record Opened(EntryApplier applier, String rsm) {}

  /** How long the worker may poll before it calls {@link #put} without records. */
  static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

  /** The same while entries wait for another replica, whose failure must be noticed soon. */
  static final Duration WAITING_POLL_TIMEOUT = Duration.ofMillis(250);

  /** How long one {@link #put} waits for a target that does not respond. */
  static final Duration TARGET_TIMEOUT = Duration.ofSeconds(1);

  /** A target that needs records is reported if none arrives for this long after a seek. */
  static final Duration NO_RECORDS_TIMEOUT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(ApplierSinkTask.class);
  private static final int FRAME_BYTES = 1 << 20;

  private final ConnectorSettings settings;
  private final int replicas;
  private final ReplicaRetry retry;
  private final FailureThrottle throttle = new FailureThrottle();
  private final FailureThrottle gapWarnings = new FailureThrottle();
  private final GapTimer gapTimer = new GapTimer();

  /** The records that have arrived since the target last answered. */
  private final List<Unread> unread = new ArrayList<>();

  private SinkTarget target;

  /** This is null until the open target has shown which entry it needs. */
  private PartitionCursor cursor;

  /** The applier is opened on demand. */
  private volatile Optional<Opened> opened = Optional.empty();

  /** Whether the target keeps its complete copy, although a snapshot has begun after a gap. */
  private boolean awaitsSnapshotEnd;

  private boolean isEmbedded;

  /**
   * Creates the task of one replica.
   *
   * @param replicas the connector's number of replicas that each have a target of their own, or 0.
   *     With several, a failure of the target is a stall of this replica. If it failed the task,
   *     the partition would move to each other task in turn, and stop all replicas
   */
  ApplierSinkTask(ConnectorSettings settings, int replicas, LongSupplier nanoTime) {
    super(nanoTime);
    this.settings = settings;
    this.replicas = replicas;
    this.retry = new ReplicaRetry(nanoTime);
  }

  /** Called when the task starts, before any record has arrived. */
  abstract SinkTarget newTarget(AbstractConfig config);

  /** Returns whether the task may still find its next entry at an earlier offset. */
  private boolean isLookingBack() {
    return cursor != null && cursor.next() <= consumer.highest() && cursor.gap().isEmpty();
  }

  /**
   * Returns whether the task will still apply records that it has passed, such as a snapshot after
   * a gap.
   */
  final boolean hasPassedRecords() {
    return isLookingBack()
        || (cursor != null && !cursor.snapshots().isEmpty() && !awaitsSnapshotEnd);
  }

  @Override
  final int replicas() {
    return replicas;
  }

  @Override
  final PositionMetrics.Role role() {
    return PositionMetrics.Role.WRITER;
  }

  /**
   * A shared target records some entries only with a later change, so its position proves no lag.
   */
  @Override
  final double position() {
    return target.isShared() ? Double.NaN : taskMetrics.durable();
  }

  /**
   * Returns whether a worker has assigned the partition at an offset after the start of the log.
   */
  final boolean resumesInWorker() {
    if (isEmbedded || consumer.highest() > 0) {
      return false;
    }
    if (unread.isEmpty()) {
      return consumer.isIdleAfterStart();
    }
    Frame first = unread.get(0).entries();
    return unread.get(0).record().originalKafkaOffset() > 0
        && first.first() > 1
        && !first.isStart();
  }

  /** Makes the target record all entries that it has accepted, including those without changes. */
  final void flushTarget() throws InterruptedException {
    Optional<Opened> current = opened;
    if (cursor != null && current.isPresent()) {
      current.get().applier().flush();
    }
  }

  @Override
  public final void start(Map<String, String> props) {
    AbstractConfig config = settings.parse(props);
    isEmbedded = TaskHost.isEmbedded(props);
    target = newTarget(config);
    startReading(props, config.getString(RsmSettings.ID));
  }

  @Override
  final void reset() {
    unread.clear();
    forgetTarget();
  }

  private void forgetTarget() {
    log = new TopicLog(FRAME_BYTES, target.comparesRepeats());
    cursor = null;
    gapTimer.reset();
  }

  @Override
  final void process(Collection<SinkRecord> records) throws InterruptedException {
    context.timeout(POLL_TIMEOUT.toMillis());
    decode(records);
    if (retry.isWaiting()) {
      retry.reason().ifPresent(this::stall);
      return;
    }
    try {
      advance();
      target.afterBatch();
      retry.onSuccess(opened.map(each -> each.applier().applied()).orElse(0L), consumer.highest());
      publishProgress();
      if (retry.reason().isEmpty()) {
        throttle.reset();
      }
      setPaused(false);
    } catch (SetBackException e) {
      LOG.warn("{}. The task does that automatically", e.getMessage());
      closeAfter(e);
      context.timeout(1);
    } catch (UnansweredException e) {
      LOG.debug("{}", e.getMessage());
      context.timeout(WAITING_POLL_TIMEOUT.toMillis());
      onTargetFailure(e);
    } catch (RsmException e) {
      retryOrFail(e);
    } catch (RetriableException e) {
      throw e; // The worker repeats the call.
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void retryOrFail(RsmException failure) {
    Optional<String> remedy = isEmbedded ? Optional.empty() : target.remedyWhileWaiting(failure);
    if (remedy.isPresent()) {
      stall(failure.getMessage() + ". " + remedy.get());
    } else if (failure.retriable()) {
      onTargetFailure(failure);
      if (throttle.shouldReport(nanoTime.getAsLong())) {
        throw TaskErrors.of(failure, true);
      }
    } else {
      fail(TaskErrors.of(failure, false));
    }
  }

  private void fail(RuntimeException failure) {
    if (replicas <= 1) {
      throw failure;
    }
    long applied = opened.map(each -> each.applier().applied()).orElse(taskMetrics.durable());
    retry.onFailure(consumer.partition(), failure, applied);
    if (target.comparesRepeats()) {
      retry.keepForComparison(log);
    }
    try {
      closeAfter(failure);
    } catch (RuntimeException e) {
      LOG.debug("The failed target cannot be closed", e);
    }
    retry.reason().ifPresent(this::stall);
  }

  private void closeAfter(RuntimeException failure) {
    if (opened.isPresent()) {
      try {
        closeDestination();
      } finally {
        target.onClosed(failure);
      }
    }
  }

  /** Reports a stall at once, and repeats its warning every minute. */
  private void stall(String reason) {
    taskMetrics.setStallReason(reason);
    setPaused(retry.isWaiting() || hasWaitingEntries());
    if (throttle.shouldReport(nanoTime.getAsLong())) {
      LOG.warn("{}", reason);
    }
  }

  private boolean hasWaitingEntries() {
    return !unread.isEmpty() || log.peek() != null;
  }

  /**
   * A task without waiting entries reads one more batch, because it could not report its lag
   * otherwise.
   */
  private void onTargetFailure(RsmException failure) {
    taskMetrics.failed(failure.getMessage());
    gapTimer.reset();
    setPaused(hasWaitingEntries());
  }

  private void decode(Collection<SinkRecord> records) {
    long last = consumer.highest();
    for (SinkRecord record : records) {
      Frame frame = decoder.toFrame(record);
      if (decoder.rsm().isEmpty()) {
        throw new ConnectException(
            "%s has no header that names its log. Name the log in the setting %s."
                .formatted(RecordDecoder.describe(record), RsmSettings.ID));
      }
      unread.add(new Unread(frame, record));
      last = Math.max(last, frame.last());
    }
    if (!records.isEmpty()) {
      taskMetrics.recordsRead(records, unread.get(0).entries().first() - 1, last);
    }
  }

  private void advance() throws InterruptedException {
    if (unread.isEmpty()
        && consumer.highest() == 0
        && consumer.idlePosition() == 0
        && opened.isEmpty()) {
      return;
    }
    EntryApplier applier = openApplier();
    applier.keepUp();
    if (cursor == null) {
      retry.compareAgain(applier);
      cursor =
          new PartitionCursor(
              consumer, applier.applied() + 1, overlap(), target::showsReadySnapshot);
      cursor.rewind();
    } else if (cursor.isSearching()) {
      applier.flush(); // Other replicas may wait for entries that this one has deferred.
      target.refresh();
    }
    if (applier instanceof CopyOfLog copy) {
      unread.forEach(each -> copy.requireLog(fingerprint(each.record())));
    }
    cursor.advanceTo(applier.applied() + 1);
    for (Unread each : unread) {
      if (cursor.readAcrossGaps(each.entries(), each.record())) {
        log.append(each.entries(), each.record());
      }
    }
    unread.clear();
    log.endFrame();
    apply(applier);
    cursor.endBatch();
    awaitsSnapshotEnd = false;
    Optional<Gap> gap = cursor.gap();
    if (gap.isPresent()) {
      awaitEntry(gap.get());
    }
    if (cursor.isSearching() && !cursor.hasSeenEnd()) {
      context.timeout(SEARCH_POLL_TIMEOUT.toMillis());
    }
    checkIdlePartition(applier.applied());
  }

  private int overlap() {
    return target.comparesRepeats() ? 1 : 0;
  }

  private void awaitEntry(Gap gap) throws InterruptedException {
    Duration waited = gapTimer.waited(gap, nanoTime.getAsLong());
    boolean hasPeers = target.isShared() && !consumer.isOrdered();
    GapPolicy.Decision decision = GapPolicy.awaitEntry(target, cursor, gap, waited, hasPeers);
    awaitsSnapshotEnd = decision == GapPolicy.Decision.AWAIT_SNAPSHOT_END;
    // One of several replicas keeps waiting, because the entry may still come.
    if (decision == GapPolicy.Decision.MISSING && replicas <= 1 && givesUp(hasPeers, waited)) {
      closeDestination();
      throw new ConnectException(FailureCode.MISSING_ENTRIES.addTo(gap.describe()));
    }
  }

  private void publishProgress() {
    if (retry.reason().isPresent() && (cursor == null || cursor.gap().isEmpty())) {
      retry.reason().ifPresent(taskMetrics::setStallReason);
    } else if (cursor == null || !cursor.isSearching()) {
      opened.ifPresentOrElse(
          each -> taskMetrics.succeeded(each.applier().applied()), taskMetrics::idle);
      taskMetrics.setProblem(dropped.problem() == null ? target.problem() : dropped.problem());
    } else if (cursor.gap().isPresent()) {
      String waiting =
          awaitsSnapshotEnd
              ? "The target stays complete, and waits for the end of a paced snapshot. "
              : "";
      String reason = waiting + cursor.gap().get().describe();
      taskMetrics.lacks(cursor.next(), reason);
      if (replicas > 1 && cursor.hasSeenEnd() && gapWarnings.shouldReport(nanoTime.getAsLong())) {
        LOG.warn("{}", reason);
      }
    } else {
      taskMetrics.failed(
          "The task is still searching %s for entry %s. Check the brokers."
              .formatted(consumer.partition(), cursor.next()));
    }
  }

  /** Returns the applier, and reopens it when the first record reveals the state machine's ID. */
  private EntryApplier openApplier() throws InterruptedException {
    String rsm = decoder.rsm();
    Optional<Opened> current = opened.filter(each -> each.rsm().equals(rsm));
    if (current.isPresent()) {
      return current.get().applier();
    }
    closeDestination();
    forgetTarget();
    EntryApplier applier = target.open(rsm);
    opened = Optional.of(new Opened(applier, rsm));
    return applier;
  }

  /**
   * Seeks backwards while no record has arrived, and reports a target that needs records if none
   * comes.
   *
   * <p>The seek is skipped if the target has at least as many entries as the topic has offsets.
   * That is only an estimate when records hold several entries or sequence numbers are timestamps.
   * The next new record then reveals any gap. If the worker may drop records, the seek is never
   * skipped, because its first poll may have dropped some unnoticed.
   */
  private void checkIdlePartition(long applied) {
    if (consumer.idlePosition() > (dropped.isActive() ? 0 : applied)) {
      consumer.rewindIdle(applied - overlap());
    }
    if ((applied == 0 || cursor.next() <= consumer.highest())
        && consumer.isSilentFor(NO_RECORDS_TIMEOUT)) {
      throw new RsmException(
          "The target needs entry %s next, but no record comes when %s is read again. Check the brokers. %s"
              .formatted(applied + 1, consumer.partition(), Gap.REMEDY),
          true,
          null);
    }
  }

  /** Applies the queued frames. A frame that fails stays in the queue, and is retried. */
  private void apply(EntryApplier applier) throws InterruptedException {
    if (log.peek() == null) {
      return;
    }
    for (Frame frame = log.peek(); frame != null; frame = log.peek()) {
      applier.apply(frame);
      log.remove();
    }
    applier.keepUp();
  }

  @Override
  final OptionalLong durable() {
    Optional<Opened> current = opened;
    if (cursor == null || current.isEmpty() || (cursor.isSearching() && isLookingBack())) {
      return OptionalLong.empty();
    }
    long applied = current.get().applier().applied();
    return OptionalLong.of(target.comparesRepeats() ? Math.min(applied, log.next() - 1) : applied);
  }

  @Override
  final void onKnownPosition(KnownPosition known) {
    if (decoder.rsm().isEmpty()) {
      decoder = new RecordDecoder(known.rsm());
    }
  }

  @Override
  final void closeDestination() {
    Optional<Opened> closing = opened;
    opened = Optional.empty();
    closing.ifPresent(each -> each.applier().close());
  }
}
