package io.picsou.connect.sink;

import io.picsou.common.GeneratedLinkId;
import io.picsou.common.connect.FailureCode;
import io.picsou.common.connect.LinkTask;
import io.picsou.common.connect.TaskErrors;
import io.picsou.common.connect.TaskHost;
import io.picsou.common.metrics.MetricRegistration;
import io.picsou.common.metrics.PositionMetrics;
import io.picsou.common.metrics.WorkerMetrics;
import io.picsou.connect.sink.topic.Gap;
import io.picsou.connect.sink.topic.GapTimer;
import io.picsou.connect.sink.topic.KnownPosition;
import io.picsou.connect.sink.topic.Lookback;
import io.picsou.connect.sink.topic.PartitionCursor;
import io.picsou.connect.sink.topic.RecordDecoder;
import io.picsou.connect.sink.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.AckQuorum;
import io.picsou.core.strategy.Strategy;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.transport.endpoint.LinkConfig;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One sender of a link. It offers the log in a topic partition to a {@link Sender}, and commits
 * offsets only for entries that are QUACKed. When the send window is full, the task holds the rest
 * of the batch and pauses the partition.
 *
 * <p>The sender is opened when the first record arrives, because it needs that record's sequence
 * number, unless the position already tells it.
 *
 * <p>At a gap in the partition, the sender is opened again after the gap, as that of a restarted
 * task would be. That skips nothing, because receivers deliver in order: they get the entries from
 * other senders, or request them as history.
 *
 * <p>If the partition continues with another log, the task sends the rest of the old one and stops.
 */
public final class PicsouSinkTask extends ReplicaSinkTask implements LinkTask {
  /** How long one {@link #put} waits for space in the send window. */
  static final Duration OFFER_WAIT = Duration.ofMillis(500);

  /** A shorter wait for a task that shares the worker's thread with other partitions. */
  static final Duration SHARED_OFFER_WAIT = Duration.ofMillis(100);

  /** How long the worker may poll before it calls {@link #put} without records. */
  static final Duration POLL_TIMEOUT = Duration.ofMillis(250);

  private static final Logger LOG = LoggerFactory.getLogger(PicsouSinkTask.class);

  private final Sender.Opener opener;

  /** Whether other tasks of the connector would take over the partition if this one failed. */
  private final boolean sharesConnector;

  private boolean isEmbedded;
  private LinkConfig link;
  private AckQuorum quorum;
  private Duration stallTimeout;
  private HistoryReplay replay;
  private StallMonitor stall;
  private final GapTimer gapTimer = new GapTimer();

  /** Finds the new entries. This is null until the sender is opened. */
  private PartitionCursor head;

  /** The last entry before the position, or -1 if only a record can tell. */
  private long knownSequence;

  /** The gap after which the sender was opened, until the receivers have passed it too. */
  private Gap passed;

  /** The last snapshot start that was read. */
  private long lastSnapshot;

  /** The checksum with which the sender is opened next, or null. */
  private RunningChecksum startChecksum;

  private LogContinuity continuity;
  private Lookback lookback;

  /** Why the partition is no longer read, or null. */
  private String anotherLog;

  private volatile MetricRegistration linkMetrics = MetricRegistration.NONE;
  private volatile Sender sender;
  private volatile boolean stopped;
  private volatile boolean hasEnded;
  private boolean mayReadAgain = true;

  /** Called by the worker. */
  public PicsouSinkTask() {
    this(Sender::open, System::nanoTime);
  }

  PicsouSinkTask(Sender.Opener opener, LongSupplier nanoTime) {
    this(opener, nanoTime, /* sharesConnector= */ false);
  }

  PicsouSinkTask(Sender.Opener opener, LongSupplier nanoTime, boolean sharesConnector) {
    super(nanoTime);
    this.sharesConnector = sharesConnector;
    this.opener = opener;
  }

  @Override
  public void start(Map<String, String> props) {
    AbstractConfig config = PicsouSinkConnector.SETTINGS.parse(props);
    link = PicsouSinkConnector.link(config);
    quorum = PicsouSinkConnector.ackQuorum(config);
    stallTimeout = PicsouSinkConnector.stallTimeout(config);
    isEmbedded = TaskHost.isEmbedded(props);
    startReading(props, link.link().sending().id());
  }

  @Override
  public boolean isProgressing() {
    Sender current = sender;
    return current != null && current.isProgressing();
  }

  @Override
  public String logRefusal() {
    Sender current = sender;
    return current == null ? null : current.logRefusal();
  }

  @Override
  public void identifyLog(String fingerprint) {
    continuity.identify(LogFingerprint.parse(fingerprint));
  }

  @Override
  public void continueChecksum(String checksum) {
    startChecksum = RunningChecksum.parse(checksum);
  }

  @Override
  public long acknowledged() {
    Sender current = sender;
    return current == null ? 0 : current.quacked();
  }

  @Override
  public void forgoReadingAgain() {
    mayReadAgain = false;
  }

  @Override
  public void declareEnd(boolean hasEnded) {
    this.hasEnded = hasEnded;
    Sender current = sender;
    if (current != null) {
      current.declareEnd(hasEnded);
    }
  }

  @Override
  public String unconfirmedEnd() {
    Sender current = sender;
    return current == null
        ? "the sender does not know where its log ends"
        : current.unconfirmedEnd();
  }

  @Override
  void reset() {
    log = new TopicLog(link.options().batching().batchBytes());
    stall = new StallMonitor(link.link(), stallTimeout);
    head = null;
    knownSequence = -1;
    passed = null;
    lastSnapshot = 0;
    gapTimer.reset();
    replay = null;
    startChecksum = null;
    continuity = new LogContinuity();
    lookback = new Lookback(LogContinuity.LOOKBACK_RECORDS, nanoTime);
    anotherLog = null;
  }

  @Override
  void process(Collection<SinkRecord> records) throws InterruptedException {
    try {
      if (replay != null && replay.ownsBatch()) {
        replay(records);
      } else if (anotherLog == null) {
        enqueue(records);
      }
      Sender current = sender;
      if (anotherLog != null) {
        finishOldLog(current);
      } else if (current != null) {
        drain(current);
        supervise(current);
      } else if (head == null && knownSequence > 0) {
        log.startAfter(knownSequence, knownSequence - 1);
        consumer.onEntry(knownSequence, knownSequence - 1);
        begin(knownSequence);
      } else if (head == null && knownSequence == 0 && hasEnded) {
        begin(0); // Receivers must learn that the log is empty.
      } else {
        taskMetrics.idle();
        if (lookback.hasBegun()) {
          lookback.checkTimeout(consumer);
          context.timeout(POLL_TIMEOUT.toMillis());
        } else {
          consumer.rewindIdle(0);
        }
      }
    } catch (IllegalStateException e) {
      if (!stopped) {
        throw endpointFailure(e.getCause() == null ? e : e.getCause());
      }
    }
  }

  private void enqueue(Collection<SinkRecord> records) throws InterruptedException {
    RunningChecksum latest = null;
    for (SinkRecord record : records) {
      long offset = record.originalKafkaOffset();
      if (head == null && needsLookback(record) && lookback.seeksAt(offset, consumer)) {
        return;
      }
      if (head == null && lookback.isEarlier(offset)) {
        addEarlier(record);
        continue;
      }
      Frame frame = decoder.toFrame(record);
      RunningChecksum before = checksumBefore(record);
      Optional<String> difference = continuity.add(frame, fingerprint(record), before);
      if (difference.isPresent()) {
        onAnotherLog(record, difference.get());
        break;
      }
      if (head == null || isFirstAfterGap(frame)) {
        startChecksum = before;
      }
      if (head == null) {
        begin(TopicLog.precedingSequence(frame, record));
      }
      if (frame.first() <= log.last()) {
        replay.onRepeat(frame);
      }
      if (head.readAcrossGaps(frame, record)) {
        latest = frame.last() > log.last() ? before : latest;
        log.append(frame, record);
      }
      if (frame.isStart()) {
        lastSnapshot = Math.max(lastSnapshot, frame.first());
      }
    }
    log.endFrame();
    addChecksum(latest); // The records may have got checksums, or ones of another origin.
    if (head != null) {
      taskMetrics.recordsRead(records, log.next() - 1, consumer.highest());
      head.endBatch();
    }
  }

  /** The sender is opened again at such a record, unless the gap is filled. */
  private boolean isFirstAfterGap(Frame frame) {
    return frame.first() > log.last() + 1
        && (startChecksum == null || startChecksum.last() <= log.last());
  }

  private void addChecksum(RunningChecksum checksum) {
    Sender current = sender;
    if (checksum != null && current != null) {
      current.addChecksum(checksum);
    }
  }

  /**
   * Only the records before the first one of a log file show whether it continues the same log. In
   * {@code picsou run}, those would come from the new file too.
   */
  private boolean needsLookback(SinkRecord record) {
    return lookback.hasBegun() || (!isEmbedded && fingerprint(record).length() > 0);
  }

  private void addEarlier(SinkRecord record) {
    try {
      continuity.addEarlier(decoder.toFrame(record), fingerprint(record), checksumBefore(record));
    } catch (ConnectException e) {
      LOG.debug("Ignoring an invalid record that the committed offset has already passed", e);
    }
  }

  private void onAnotherLog(SinkRecord record, String difference) {
    anotherLog =
        ("%s belongs to another log than the records before it: the logs differ %s. Either a source"
                + " without an offset has read a rotated or replaced file, or two sources write to the"
                + " topic. Sender %s of link %s sends nothing of that log. See"
                + " docs/troubleshooting.md#another-log")
            .formatted(
                RecordDecoder.describe(record), difference, link.replica(), link.link().id());
    LOG.error("{}", anotherLog);
  }

  /**
   * Sends the entries that were read before the other log began, and then fails. A task of several
   * replicas only reports a stall, because its partition would otherwise move to each other task,
   * and stop them all.
   */
  private void finishOldLog(Sender current) throws InterruptedException {
    context.timeout(POLL_TIMEOUT.toMillis());
    if (current != null) {
      drain(current);
    }
    setPaused(true);
    taskMetrics.setStallReason(anotherLog);
    boolean isDone = current == null || current.quacked() >= log.last();
    if (isDone && !(sharesConnector && link.link().sending().size() > 1)) {
      throw new ConnectException(anotherLog);
    }
  }

  private void begin(long after) throws InterruptedException {
    head = new PartitionCursor(consumer, after + 1, 0);
    connect(after);
  }

  private void connect(long after) throws InterruptedException {
    LOG.info("link {}: sending entries after sequence {}", link.link().id(), after);
    log.startAfter(after);

    Sender opened = opener.open(link, quorum, after, continuity.fingerprint(), startChecksum);
    startChecksum = null;
    boolean byzantineSenders = link.link().sending().thresholds().r() > 0;
    replay =
        new HistoryReplay(
            opened, log, consumer, head, byzantineSenders, isEmbedded, nanoTime.getAsLong());
    linkMetrics = WorkerMetrics.register(SinkTaskContext.class, context, opened.metrics());
    sender = opened;
    if (stopped) {
      closeDestination();
    } else if (!mayReadAgain) {
      opened.forgoReadingAgain();
    }
  }

  private void replay(Collection<SinkRecord> records) throws InterruptedException {
    // With it, the comparison of a copy that is far behind need not read all later entries.
    records.stream().findFirst().ifPresent(record -> addChecksum(checksumBefore(record)));
    for (SinkRecord record : records) {
      Sender current = sender;
      if (isEmbedded && current != null) {
        // The source has not identified the log if it could not read it when it started.
        continuity.identify(fingerprint(record));
        current.identifyLog(continuity.fingerprint());
      }
      if (!replay.accept(decoder.toFrame(record), record, nanoTime.getAsLong())) {
        break;
      }
    }
    replay.endBatch(nanoTime.getAsLong());
  }

  /** Offers the queued frames until the send window is full. */
  private void drain(Sender current) throws InterruptedException {
    current.identifyLog(continuity.fingerprint());
    Duration offerWait = sharesConnector ? SHARED_OFFER_WAIT : OFFER_WAIT;
    // The window may stay full until the replay has ended, so waiting would only slow that down.
    long deadline = nanoTime.getAsLong() + (replay.isActive() ? 0 : offerWait.toNanos());
    Frame frame = log.peek();
    while (frame != null) {
      long left = Math.max(0, deadline - nanoTime.getAsLong());
      if (!current.offer(frame, Duration.ofNanos(left))) {
        break;
      }
      log.remove();
      frame = log.peek();
    }
    if (!replay.isActive()) {
      setPaused(frame != null);
    }
    // If frames are queued, the worker should call again immediately. The offer does the waiting.
    boolean replaySoon = replay.isBusy(nanoTime.getAsLong());
    Duration pollTimeout = replaySoon ? HistoryReplay.MIN_BACKOFF : POLL_TIMEOUT;
    context.timeout(frame == null ? pollTimeout.toMillis() : 1);
  }

  private void supervise(Sender current) throws InterruptedException {
    Throwable cause = current.failure();
    if (cause != null) {
      throw endpointFailure(cause);
    }
    long now = nanoTime.getAsLong();
    if (passed != null && current.quacked() >= passed.end()) {
      passed = null;
    }
    taskMetrics.acknowledged(
        passed == null ? current.quacked() : passed.first() - 1, consumer.highest());
    stall.check(current, log.last(), now);
    Optional<Gap> blocking = replay.gap().filter(each -> replay.awaitsFirstQuack()).or(head::gap);
    String reason = blocking.map(Gap::describe).orElse(stall.reason(current, now));
    taskMetrics.setStallReason(reason == null ? dropped.problem() : reason);
    if (!replay.isActive()) {
      blocking.ifPresent(gap -> failIfNothingHeals(gap, current, now));
      if (crossesGaps() && head.suspectedGap().isPresent() && current.quacked() >= log.last()) {
        reopenAfter(head.suspectedGap().get());
        return;
      }
    }
    replay.startIfRequested(now);
    if (replay.isActive()) {
      setPaused(false);
    }
  }

  /** The other strategies have no way to report a missing entry to the receivers. */
  private boolean crossesGaps() {
    return link.options().strategy() == Strategy.PICSOU;
  }

  /** The entries in memory must be QUACKed first, because the topic may have lost them too. */
  private void reopenAfter(Gap gap) throws InterruptedException {
    LOG.warn(
        "{} continues with entry {} instead of {}. The receivers need the entries in between from another replica",
        gap.partition(),
        gap.end(),
        gap.first());
    passed = gap;
    closeDestination();
    head.advanceTo(gap.end());
    head.endBatch();
    connect(gap.end() - 1);
  }

  private void failIfNothingHeals(Gap gap, Sender current, long nowNanos) {
    if (current.connectivityProblem() != null && crossesGaps()) {
      gapTimer.reset();
    }
    Duration waited = gapTimer.waited(gap, nowNanos);
    boolean isLost =
        crossesGaps()
            ? passed != null
                && gap.first() >= passed.first()
                && lastSnapshot < gap.first()
                && replay.isLost()
            : head.hasSeenEnd();
    if (isLost && givesUp(link.link().sending().size() > 1, waited)) {
      throw new ConnectException(FailureCode.MISSING_ENTRIES.addTo(gap.describe()));
    }
  }

  @Override
  PositionMetrics.Role role() {
    return PositionMetrics.Role.SENDER;
  }

  /** Without a record, a sender cannot know what the receivers have. */
  @Override
  double position() {
    return sender == null ? Double.NaN : taskMetrics.durable();
  }

  @Override
  boolean belongsToPair() {
    return GeneratedLinkId.isManaged(link.link().id());
  }

  private ConnectException endpointFailure(Throwable cause) {
    return TaskErrors.endpoint("sending", "picsou.send.window.bytes", link.link().id(), cause);
  }

  @Override
  void onKnownPosition(KnownPosition known) {
    knownSequence = known.sequence();
  }

  @Override
  OptionalLong durable() {
    Sender current = sender;
    if (current == null) {
      context.timeout(1); // The position lets the next call look for a record.
    }
    // After a seek backwards, the worker would reject the offset, because it is ahead of the
    // consumer.
    if (current == null || replay.isActive() || head.isSearching()) {
      return OptionalLong.empty();
    }
    long quacked = current.quacked();
    return continuity.mayCommit(quacked) ? OptionalLong.of(quacked) : OptionalLong.empty();
  }

  @Override
  public void stop() {
    stopped = true;
    super.stop();
  }

  @Override
  void closeDestination() {
    Sender current = sender;
    sender = null;
    if (current != null) {
      linkMetrics.close();
      current.close();
      LOG.info("link {}: stopped sending\n{}", link.link().id(), current.status());
    }
  }
}
