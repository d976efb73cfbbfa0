package io.picsou.connect.sink;

import io.picsou.connect.config.TaskErrors;
import io.picsou.connect.sink.internal.link.HistoryReplay;
import io.picsou.connect.sink.internal.link.IdlePartitionRewinder;
import io.picsou.connect.sink.internal.link.Sender;
import io.picsou.connect.sink.internal.link.SnapshotStartSearch;
import io.picsou.connect.sink.internal.link.StallMonitor;
import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.internal.AckQuorum;
import io.picsou.transport.endpoint.LinkConfig;
import io.picsou.transport.internal.metrics.MetricRegistration;
import io.picsou.transport.internal.metrics.WorkerMetrics;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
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
 */
public final class PicsouSinkTask extends ReplicaSinkTask {
  /** How long one {@link #put} waits for space in the send window. */
  static final Duration OFFER_WAIT = Duration.ofMillis(500);

  /** A shorter wait for a task that shares the worker's thread with other partitions. */
  static final Duration SHARED_OFFER_WAIT = Duration.ofMillis(100);

  /** How long the worker may poll before it calls {@link #put} without records. */
  static final Duration POLL_TIMEOUT = Duration.ofMillis(250);

  private static final Logger LOG = LoggerFactory.getLogger(PicsouSinkTask.class);

  private final Sender.Opener opener;
  private final Duration offerWait;
  private LinkConfig link;
  private AckQuorum quorum;
  private Duration stallTimeout;
  private HistoryReplay replay;
  private StallMonitor stall;
  private IdlePartitionRewinder rewinder;
  private volatile MetricRegistration linkMetrics = MetricRegistration.NONE;
  private volatile Sender sender;
  private volatile boolean stopped;

  /** Called by the worker. */
  public PicsouSinkTask() {
    this(OFFER_WAIT);
  }

  PicsouSinkTask(Duration offerWait) {
    this(Sender::open, System::nanoTime, offerWait);
  }

  PicsouSinkTask(Sender.Opener opener, LongSupplier nanoTime) {
    this(opener, nanoTime, OFFER_WAIT);
  }

  private PicsouSinkTask(Sender.Opener opener, LongSupplier nanoTime, Duration offerWait) {
    super(nanoTime);
    this.offerWait = offerWait;
    this.opener = opener;
  }

  @Override
  public void start(Map<String, String> props) {
    AbstractConfig config = PicsouSinkConnector.SETTINGS.parse(props);
    link = PicsouSinkConnector.link(config);
    quorum = PicsouSinkConnector.ackQuorum(config);
    stallTimeout = PicsouSinkConnector.stallTimeout(config);
    startReading(props, link.link().sending().id());
  }

  @Override
  void reset() {
    log = new TopicLog(link.options().batching().batchBytes());
    stall = new StallMonitor(link.link().id(), stallTimeout);
    rewinder = new IdlePartitionRewinder();
    replay = null;
  }

  @Override
  void process(Collection<SinkRecord> records) throws InterruptedException {
    try {
      if (replay != null && replay.ownsBatch()) {
        replay(records);
      } else {
        enqueue(records);
      }
      Sender current = sender;
      if (current != null) {
        drain(current);
        supervise(current);
      } else if (rewinder.knownSequence() > 0) {
        connectWithoutRecord(rewinder.knownSequence());
      } else {
        taskMetrics.idle();
        rewinder.rewind(context);
      }
    } catch (IllegalStateException e) {
      if (!stopped) {
        throw endpointFailure(e.getCause() == null ? e : e.getCause());
      }
    }
  }

  private void enqueue(Collection<SinkRecord> records) {
    for (SinkRecord record : records) {
      Frame frame = decoder.toFrame(record);
      if (log.isUninitialized()) {
        connect(TopicLog.precedingSequence(frame, record));
      }
      log.append(frame, record);
      replay.observe(frame, record);
    }
    log.endFrame();
    taskMetrics.recordsRead(records, log.next() - 1, log.last());
  }

  private void connectWithoutRecord(long after) {
    log.startAfter(after, after - 1);
    connect(after);
    replay.observe(after, after - 1);
  }

  private void connect(long after) {
    LOG.info("link {}: sending entries after sequence {}", link.link().id(), after);
    Sender opened = opener.open(link, quorum, after);
    boolean byzantineSenders = link.link().sending().thresholds().r() > 0;
    SnapshotStartSearch snapshots = new SnapshotStartSearch(byzantineSenders);
    replay = new HistoryReplay(opened, log, snapshots, this::replayFrom, nanoTime.getAsLong());
    linkMetrics = WorkerMetrics.register(SinkTaskContext.class, context, opened.metrics());
    sender = opened;
    if (stopped) {
      closeDestination();
    }
  }

  private void replayFrom(long offset) {
    seek(offset);
    setPaused(false);
  }

  private void replay(Collection<SinkRecord> records) throws InterruptedException {
    for (SinkRecord record : records) {
      if (!replay.accept(decoder.toFrame(record), record, nanoTime.getAsLong())) {
        break;
      }
    }
    replay.endBatch(nanoTime.getAsLong());
  }

  /** Offers the queued frames until the send window is full. */
  private void drain(Sender current) throws InterruptedException {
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
    taskMetrics.acknowledged(current.quacked(), log.last());
    stall.check(current, log.last(), now);
    String reason = stall.reason(current, now);
    taskMetrics.setStallReason(reason == null ? dropped.problem() : reason);
    replay.startIfRequested(now);
  }

  private ConnectException endpointFailure(Throwable cause) {
    return TaskErrors.endpoint("sending", "picsou.send.window.bytes", link.link().id(), cause);
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> currentOffsets) {
    dropped.onPreCommit(currentOffsets);
    Sender current = sender;
    if (current == null) {
      rewinder.setPositions(currentOffsets);
      context.timeout(1);
      return Map.of();
    }
    // During a replay, the worker would reject the offset, because it is ahead of the consumer.
    return replay.isActive()
        ? Map.of()
        : rewinder.withoutCommitted(log.offsetsToCommit(current.quacked()));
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
