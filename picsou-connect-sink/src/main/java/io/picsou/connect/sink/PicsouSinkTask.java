package io.picsou.connect.sink;

import io.picsou.connect.config.PluginVersion;
import io.picsou.connect.sink.internal.link.HistoryReplay;
import io.picsou.connect.sink.internal.link.IdlePartitionRewinder;
import io.picsou.connect.sink.internal.link.Sender;
import io.picsou.connect.sink.internal.link.SnapshotStartSearch;
import io.picsou.connect.sink.internal.link.StallMonitor;
import io.picsou.connect.sink.internal.metrics.SinkTaskMetrics;
import io.picsou.connect.sink.internal.topic.RecordDecoder;
import io.picsou.connect.sink.internal.topic.RecordFilter;
import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.transport.LinkConfig;
import io.picsou.transport.metrics.Shown;
import io.picsou.transport.metrics.WorkerMetrics;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers the log in a topic to the sending end of a link, and lets offsets be committed up to the
 * contiguous QUACK. When the link's window is full, what is left of the batch waits here and the
 * partition is paused.
 */
public final class PicsouSinkTask extends SinkTask {
  /** The longest that one {@link #put} waits for room in the window. */
  static final Duration OFFER_WAIT = Duration.ofMillis(500);

  /** The same for one of several partitions, which must not hold up the others for long. */
  static final Duration SHARED_OFFER_WAIT = Duration.ofMillis(100);

  /** How often the worker is to call {@link #put} when it has no records. */
  static final Duration TICK = Duration.ofMillis(250);

  private static final Logger LOG = LoggerFactory.getLogger(PicsouSinkTask.class);

  private final Sender.Opener opener;
  private final LongSupplier nanoTime;
  private final Duration offerWait;
  private final SinkTaskMetrics health;
  private LinkConfig link;
  private Duration stallTimeout;
  private RecordDecoder entries;
  private RecordFilter strays;
  private TopicLog log;
  private HistoryReplay replay;
  private StallMonitor stall;
  private IdlePartitionRewinder priming;
  private boolean paused;
  private volatile Shown shown = Shown.NOTHING;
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
    this.offerWait = offerWait;
    this.opener = opener;
    this.nanoTime = nanoTime;
    this.health = new SinkTaskMetrics(nanoTime);
  }

  @Override
  public String version() {
    return PluginVersion.current();
  }

  @Override
  public void start(Map<String, String> props) {
    AbstractConfig config = PicsouSinkConnector.SETTINGS.parse(props);
    link = PicsouSinkConnector.link(config);
    stallTimeout = PicsouSinkConnector.stallTimeout(config);
    entries = new RecordDecoder(link.link().sending().id());
    strays = new RecordFilter(context, props);
    reset();
    health.start(context, props);
  }

  private void reset() {
    log = new TopicLog(link.options().batching().batchBytes());
    stall = new StallMonitor(link.link().id(), stallTimeout);
    priming = new IdlePartitionRewinder();
    replay = null;
  }

  /** The worker remembers a pause while the partition was away. */
  @Override
  public void open(Collection<TopicPartition> partitions) {
    log.assign(partitions);
    pause(false);
    partitions.forEach(health::open);
    context.requestCommit();
  }

  @Override
  public void put(Collection<SinkRecord> given) {
    Collection<SinkRecord> records = strays.without(given);
    try {
      if (replay != null && replay.ownsBatch()) {
        replay(records);
      } else {
        take(records);
      }
      Sender open = sender;
      if (open != null) {
        drain(open);
        supervise(open);
      } else {
        health.idle();
        priming.rewind(context);
      }
    } catch (IllegalStateException e) {
      if (!stopped) {
        throw SinkErrors.endpoint(link.link().id(), e.getCause() == null ? e : e.getCause());
      }
    } catch (InterruptedException e) {
      throw SinkErrors.interrupted(e);
    }
  }

  private void take(Collection<SinkRecord> records) {
    for (SinkRecord record : records) {
      Frame run = entries.run(record);
      if (log.isNew()) {
        connect(TopicLog.before(run, record));
      }
      log.take(run, record);
      replay.saw(run, record);
    }
    log.endRun();
    health.read(records, log.next() - 1, log.last());
  }

  private void connect(long after) {
    LOG.info("link {}: sending entries after sequence {}", link.link().id(), after);
    Sender opened = opener.open(link, after);
    boolean liars = link.link().sending().thresholds().r() > 0;
    SnapshotStartSearch starts = new SnapshotStartSearch(liars);
    replay = new HistoryReplay(opened, log, starts, this::seek, nanoTime.getAsLong());
    shown = WorkerMetrics.show(SinkTaskContext.class, context, opened.figures());
    sender = opened;
    if (stopped) {
      disconnect();
    }
  }

  private void seek(long offset) {
    context.offset(log.partition(), Math.max(offset, strays.linkStart()));
    pause(false);
  }

  private void replay(Collection<SinkRecord> records) throws InterruptedException {
    for (SinkRecord record : records) {
      if (!replay.take(entries.run(record), record, nanoTime.getAsLong())) {
        break;
      }
    }
    replay.endBatch(nanoTime.getAsLong());
  }

  /** Offers what waits, as far as the window allows. */
  private void drain(Sender open) throws InterruptedException {
    long deadline = nanoTime.getAsLong() + offerWait.toNanos();
    Frame run = log.peek();
    while (run != null) {
      long left = Math.max(0, deadline - nanoTime.getAsLong());
      if (!open.offer(run, Duration.ofNanos(left))) {
        break;
      }
      log.remove();
      run = log.peek();
    }
    if (!replay.isAway()) {
      pause(run != null);
    }
    // With something waiting the next call shall come at once: it is the offer that waits.
    boolean soon = replay.isBusy(nanoTime.getAsLong());
    Duration tick = soon ? HistoryReplay.SHORTEST_PAUSE : TICK;
    context.timeout(run == null ? tick.toMillis() : 1);
  }

  private void pause(boolean wanted) {
    if (wanted != paused) {
      paused = wanted;
      if (wanted) {
        context.pause(log.partition());
      } else {
        context.resume(log.partition());
      }
    }
  }

  private void supervise(Sender open) throws InterruptedException {
    Throwable cause = open.failure();
    if (cause != null) {
      throw SinkErrors.endpoint(link.link().id(), cause);
    }
    long now = nanoTime.getAsLong();
    health.confirmed(open.quacked(), log.last());
    stall.check(open, log.last(), now);
    health.stalled(stall.reason(now));
    replay.leaveIfWanted(now);
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> currentOffsets) {
    Sender open = sender;
    if (open == null) {
      priming.at(currentOffsets);
      context.timeout(1);
      return Map.of();
    }
    // While the worker reads old entries it takes any newer offset for a mistake.
    return replay.isAway() ? Map.of() : priming.onlyNew(log.safe(open.quacked()));
  }

  /** The partition goes elsewhere; if it comes back, it starts from what was committed. */
  @Override
  public void close(Collection<TopicPartition> partitions) {
    health.close();
    disconnect();
    reset();
  }

  /** May be called by any thread. */
  @Override
  public void stop() {
    stopped = true;
    health.close();
    disconnect();
  }

  private void disconnect() {
    Sender open = sender;
    sender = null;
    if (open != null) {
      shown.close();
      open.close();
      LOG.info("link {}: stopped sending\n{}", link.link().id(), open.status());
    }
  }
}
