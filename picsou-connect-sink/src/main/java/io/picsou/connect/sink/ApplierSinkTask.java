package io.picsou.connect.sink;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.RsmSettings;
import io.picsou.connect.config.TaskErrors;
import io.picsou.connect.sink.internal.apply.FailureThrottle;
import io.picsou.connect.sink.internal.apply.ResumeOffsetSearch;
import io.picsou.connect.sink.internal.topic.KnownPosition;
import io.picsou.connect.sink.internal.topic.RecordDecoder;
import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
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
 * blocks the worker for long. An outage does not change the {@link State}.
 */
abstract class ApplierSinkTask extends ReplicaSinkTask {
  /**
   * How the queued entries relate to those in the target. Only {@link #APPLYING} passes entries to
   * the target and commits offsets. Revoking the partition leads from any state to the first one.
   */
  private enum State {
    /**
     * No record has arrived since the partition was assigned or since the last seek, so the queue
     * is empty. The first record leads to {@link #ALIGNING}.
     */
    AWAITING_RECORD,

    /**
     * The target has yet to be compared with the queue. If there is no gap between them, {@link
     * #APPLYING} follows. Otherwise the task seeks backwards and is {@link #AWAITING_RECORD}, or
     * finds that the topic no longer has the missing entries and needs a snapshot.
     */
    ALIGNING,

    /**
     * The task discards entries until a snapshot starts, which leads to {@link #ALIGNING}. It fails
     * if it reaches the end of the topic first.
     */
    SKIPPING_TO_SNAPSHOT,

    /**
     * The target is open, and can apply the first queued entry. Closing the target, for example
     * because it was restored from a backup, leads to {@link #ALIGNING}.
     */
    APPLYING
  }

  /** An open target, and the ID of the state machine for which it was opened. */
  private record Target(EntryApplier applier, String rsm) {}

  /** How long the worker may poll before it calls {@link #put} without records. */
  static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

  /** The same while entries wait for another replica, whose failure must be noticed soon. */
  static final Duration WAITING_POLL_TIMEOUT = Duration.ofMillis(250);

  /** How long one {@link #put} waits for a target that does not respond. */
  static final Duration TARGET_TIMEOUT = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(ApplierSinkTask.class);
  private static final int FRAME_BYTES = 1 << 20;

  private final ConnectorSettings settings;
  private final FailureThrottle throttle = new FailureThrottle();
  private AbstractConfig config;
  private ResumeOffsetSearch search;

  /** The consumer's position as reported before any record arrived, or 0 if it is unknown. */
  private long idlePosition;

  private volatile State state = State.AWAITING_RECORD;

  /** The target is opened on demand, in any state. */
  private volatile Optional<Target> opened = Optional.empty();

  ApplierSinkTask(ConnectorSettings settings) {
    this(settings, System::nanoTime);
  }

  ApplierSinkTask(ConnectorSettings settings, LongSupplier nanoTime) {
    super(nanoTime);
    this.settings = settings;
  }

  /**
   * Opens the target. It must not wait for a server to respond.
   *
   * @param rsm the ID of the state machine that the entries come from. It is empty while the ID is
   *     unknown, and no entries are applied during that time
   */
  abstract EntryApplier open(AbstractConfig parsed, String rsm) throws InterruptedException;

  /**
   * Called when the task starts, before any record has arrived, with the arguments of {@link
   * #open}.
   */
  void prepare(AbstractConfig parsed, String rsm) {}

  /**
   * Returns whether the target compares entries that it has already. It then gets every record, and
   * none is committed before it has.
   */
  boolean comparesRepeats() {
    return false;
  }

  /** Called after each batch that the task has processed without a failure. */
  void afterBatch() throws InterruptedException {}

  /** Makes the target record all entries that it has accepted, including those without changes. */
  final void flushTarget() throws InterruptedException {
    if (state == State.APPLYING) {
      opened.orElseThrow().applier().flush();
    }
  }

  @Override
  public final void start(Map<String, String> props) {
    config = settings.parse(props);
    startReading(props, config.getString(RsmSettings.ID));
    prepare(config, decoder.rsm());
    context.timeout(POLL_TIMEOUT.toMillis());
  }

  @Override
  final void reset() {
    log = new TopicLog(FRAME_BYTES, comparesRepeats());
    search = new ResumeOffsetSearch(comparesRepeats() ? 1 : 0);
    idlePosition = 0;
    state = State.AWAITING_RECORD;
  }

  @Override
  final void process(Collection<SinkRecord> records) throws InterruptedException {
    context.timeout(POLL_TIMEOUT.toMillis());
    try {
      enqueue(records);
      taskMetrics.recordsRead(records, log.next() - 1, log.last());
      advance(search.isAtEnd(isPaused() || !records.isEmpty(), nanoTime.getAsLong()));
      afterBatch();
      opened.ifPresentOrElse(
          target -> taskMetrics.succeeded(target.applier().applied()), taskMetrics::idle);
      throttle.reset();
      taskMetrics.setStallReason(
          state == State.SKIPPING_TO_SNAPSHOT
              ? search.describeGap(log.partition().topic())
              : dropped.problem());
      setPaused(false);
    } catch (SetBackException e) {
      LOG.warn("{}. The task does that automatically", e.getMessage());
      closeDestination();
      context.timeout(1);
    } catch (UnansweredException e) {
      LOG.debug("{}", e.getMessage());
      context.timeout(WAITING_POLL_TIMEOUT.toMillis());
      taskMetrics.failed(e.getMessage());
      setPaused(hasPendingEntries());
    } catch (RsmException e) {
      if (!e.retriable()) {
        throw TaskErrors.of(e, e.retriable());
      }
      taskMetrics.failed(e.getMessage());
      setPaused(hasPendingEntries());
      if (throttle.shouldReport(nanoTime.getAsLong())) {
        throw TaskErrors.of(e, e.retriable());
      }
    }
  }

  private void enqueue(Collection<SinkRecord> records) {
    for (SinkRecord record : records) {
      Frame frame = decoder.toFrame(record);
      if (decoder.rsm().isEmpty()) {
        throw new ConnectException(
            "%s has no header that names its log. Name the log in the setting %s."
                .formatted(RecordDecoder.describe(record), RsmSettings.ID));
      }
      log.append(frame, record);
      search.observe(frame, record);
      if (state == State.AWAITING_RECORD) {
        state = State.ALIGNING;
      }
    }
    log.endFrame();
  }

  /**
   * Does the work of the current state, and of those that it leads to.
   *
   * @param atEnd whether the consumer has reached the end of the topic
   */
  private void advance(boolean atEnd) throws InterruptedException {
    if (state == State.AWAITING_RECORD && idlePosition == 0 && opened.isEmpty()) {
      return;
    }
    EntryApplier target = openTarget();
    target.keepUp();
    if (state == State.AWAITING_RECORD) {
      rewindIdle(target.applied());
    }
    if (state == State.SKIPPING_TO_SNAPSHOT) {
      state = skipToSnapshot(atEnd);
    }
    if (state == State.ALIGNING) {
      state = align(target.applied());
    }
    if (state == State.APPLYING) {
      apply(target);
    }
  }

  /** Returns the target, and reopens it when the first record reveals the state machine's ID. */
  private EntryApplier openTarget() throws InterruptedException {
    String rsm = decoder.rsm();
    Optional<Target> current = opened.filter(target -> target.rsm().equals(rsm));
    if (current.isPresent()) {
      return current.get().applier();
    }
    closeDestination();
    EntryApplier applier = open(config, rsm);
    opened = Optional.of(new Target(applier, rsm));
    return applier;
  }

  /**
   * Seeks backwards while no record has arrived. Otherwise an emptied or restored target would go
   * unnoticed on an idle topic.
   *
   * <p>The seek is skipped if the target has at least as many entries as the topic has offsets.
   * That is only an estimate when records hold several entries or sequence numbers are timestamps.
   * The next new record then reveals any gap. If the worker may drop records, the seek is never
   * skipped, because its first poll may have dropped some unnoticed.
   */
  private void rewindIdle(long applied) {
    long now = nanoTime.getAsLong();
    if (idlePosition > (dropped.isActive() ? 0 : applied)) {
      search.rewindIdle(idlePosition, applied, now).ifPresent(this::seek);
    }
    idlePosition = 0;
    if (search.hasTimedOut(applied, now)) {
      throw new RsmException(
          "The target needs entry %d next, but no record comes when %s is read again from there."
                  .formatted(applied + 1, log.partition())
              + " If they are gone from the topic, restore a newer state of the target; or reset the"
              + " offsets of the source connector that writes the topic, so that all entries come"
              + " again. For a pair, run picsou connect start --replace instead.",
          true,
          null);
    }
  }

  private State skipToSnapshot(boolean atEnd) {
    if (log.skipToSnapshot()) {
      return State.ALIGNING;
    }
    if (atEnd) {
      closeDestination();
      throw new ConnectException(search.describeGap(log.partition().topic()));
    }
    return State.SKIPPING_TO_SNAPSHOT;
  }

  private State align(long applied) {
    if (log.canResumeAfter(applied)) {
      search.reset();
      return State.APPLYING;
    }
    OptionalLong offset = search.nextOffset(applied + 1, nanoTime.getAsLong());
    if (offset.isEmpty()) {
      if (log.skipToSnapshot()) {
        search.reset();
        return State.APPLYING;
      }
      LOG.warn(
          "Looking for a snapshot. Without one, the task fails: {}",
          search.describeGap(log.partition().topic()));
      return State.SKIPPING_TO_SNAPSHOT;
    }
    TopicPartition partition = log.partition();
    LOG.info(
        "The target needs entry {} next, and {} is at entry {}: reading it again from offset {}",
        applied + 1,
        partition,
        log.next(),
        offset.getAsLong());
    log = new TopicLog(FRAME_BYTES, comparesRepeats());
    log.assign(Set.of(partition));
    seek(offset.getAsLong());
    return State.AWAITING_RECORD;
  }

  /** Applies the queued frames. A frame that fails stays in the queue, and is retried. */
  private void apply(EntryApplier target) throws InterruptedException {
    for (Frame frame = log.peek(); frame != null; frame = log.peek()) {
      target.apply(frame);
      log.remove();
    }
    target.keepUp();
  }

  /**
   * Returns true if entries are waiting for the target, so that the partition should be paused. A
   * task without any reads one more batch, because it could not report its lag otherwise.
   */
  private boolean hasPendingEntries() {
    return switch (state) {
      case AWAITING_RECORD -> false;
      case ALIGNING, SKIPPING_TO_SNAPSHOT -> true;
      case APPLYING -> log.peek() != null;
    };
  }

  @Override
  public final Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> currentOffsets) {
    dropped.onPreCommit(currentOffsets);
    currentOffsets.values().forEach(each -> end.onPosition(each.offset()));
    if (state == State.AWAITING_RECORD) {
      currentOffsets.values().forEach(each -> idlePosition = each.offset());
      KnownPosition.of(currentOffsets).ifPresent(this::adopt);
    }
    return opened
        .filter(target -> state == State.APPLYING)
        .map(target -> target.applier().applied())
        .map(applied -> comparesRepeats() ? Math.min(applied, log.next() - 1) : applied)
        .map(each -> log.offsetsToCommit(each))
        .orElse(Map.of());
  }

  private void adopt(KnownPosition known) {
    search.useSequenceOffsets();
    if (decoder.rsm().isEmpty()) {
      decoder = new RecordDecoder(known.rsm());
    }
  }

  @Override
  final void closeDestination() {
    Optional<Target> closing = opened;
    opened = Optional.empty();
    if (state == State.APPLYING) {
      state = State.ALIGNING;
    }
    closing.ifPresent(target -> target.applier().close());
  }
}
