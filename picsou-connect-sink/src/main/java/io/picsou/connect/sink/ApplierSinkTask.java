package io.picsou.connect.sink;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.PluginVersion;
import io.picsou.connect.config.RsmSettings;
import io.picsou.connect.sink.internal.apply.FailureThrottle;
import io.picsou.connect.sink.internal.apply.ResumeOffsetSearch;
import io.picsou.connect.sink.internal.metrics.SinkTaskMetrics;
import io.picsou.connect.sink.internal.topic.RecordDecoder;
import io.picsou.connect.sink.internal.topic.RecordFilter;
import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the log in a topic to a target, exactly once: the target remembers what was applied, and
 * decides where in the topic to go on. Only what it has is committed. While it is away, a batch
 * waits here, the partition is paused, and no call holds up the worker for long.
 */
abstract class ApplierSinkTask extends SinkTask {
  /** How often the worker is to call {@link #put} when it has no records. */
  static final Duration TICK = Duration.ofSeconds(1);

  /** The longest that a target that is away holds up one {@link #put}. */
  static final Duration PATIENCE = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(ApplierSinkTask.class);
  private static final int RUN_BYTES = 1 << 20;

  private final ConnectorSettings settings;
  private final LongSupplier nanoTime;
  private final FailureThrottle outage = new FailureThrottle();
  private final SinkTaskMetrics health;
  private AbstractConfig config;
  private RecordDecoder entries;
  private RecordFilter strays;
  private TopicLog log;
  private ResumeOffsetSearch search;

  /** The worker's position when it was last told without a record having come; 0 if not. */
  private long position;

  /** Whether the log goes on where the target is. */
  private boolean aligned;

  /** Why no entry can be applied before a snapshot starts; null if that is not so. */
  private ConnectException missing;

  /** Whether the partition is paused. */
  private boolean held;

  /** Whose entries the target was opened for. */
  private String openedFor = "";

  private volatile EntryApplier applier;

  ApplierSinkTask(ConnectorSettings settings) {
    this(settings, System::nanoTime);
  }

  ApplierSinkTask(ConnectorSettings settings, LongSupplier nanoTime) {
    this.settings = settings;
    this.nanoTime = nanoTime;
    this.health = new SinkTaskMetrics(nanoTime);
  }

  /**
   * Opens the target, without waiting for a server: its first answer is waited for later.
   *
   * @param rsm whose entries come; empty while that is not known, and nothing is applied yet
   */
  abstract EntryApplier open(AbstractConfig parsed, String rsm) throws InterruptedException;

  /** Further metrics of this kind of sink; any thread may call the suppliers. */
  List<Supplier<? extends Record>> metrics() {
    return List.of();
  }

  @Override
  public final String version() {
    return PluginVersion.current();
  }

  @Override
  public final void start(Map<String, String> props) {
    config = settings.parse(props);
    entries = new RecordDecoder(config.getString(RsmSettings.ID));
    strays = new RecordFilter(context, props);
    context.timeout(TICK.toMillis());
    reset();
    health.add(metrics());
    health.start(context, props);
  }

  private void reset() {
    log = new TopicLog(RUN_BYTES);
    search = new ResumeOffsetSearch();
    position = 0;
    aligned = false;
    missing = null;
  }

  /** Asks for a commit because that tells the worker's position, with or without records. */
  @Override
  public final void open(Collection<TopicPartition> partitions) {
    log.assign(partitions);
    partitions.forEach(health::open);
    hold(false);
    context.requestCommit();
  }

  @Override
  public final void put(Collection<SinkRecord> given) {
    Collection<SinkRecord> records = strays.without(given);
    context.timeout(TICK.toMillis());
    try {
      take(records);
      health.read(records, log.next() - 1, log.last());
      serve(search.isAtEnd(held || !records.isEmpty(), nanoTime.getAsLong()));
      if (applier == null) {
        health.idle();
      } else {
        health.succeeded(applier.applied());
      }
      outage.ended();
      health.stalled(null);
      hold(false);
    } catch (SetBackException e) {
      LOG.warn("{}. The task does that automatically", e.getMessage());
      closeTarget();
      context.timeout(1);
    } catch (UnansweredException e) {
      LOG.debug("{}", e.getMessage());
      health.failed(e.getMessage());
      hold(waitsForTarget());
    } catch (RsmException e) {
      if (!e.retriable()) {
        throw SinkErrors.of(e);
      }
      health.failed(e.getMessage());
      hold(waitsForTarget());
      if (outage.tells(nanoTime.getAsLong())) {
        throw SinkErrors.of(e);
      }
    } catch (InterruptedException e) {
      throw SinkErrors.interrupted(e);
    }
  }

  private void take(Collection<SinkRecord> records) {
    for (SinkRecord record : records) {
      Frame run = entries.run(record);
      if (entries.rsm().isEmpty()) {
        throw new ConnectException(
            "%s has no header that names its log. Name the log in the setting %s."
                .formatted(RecordDecoder.place(record), RsmSettings.ID));
      }
      log.take(run, record);
      search.saw(run, record);
    }
    log.endRun();
  }

  private void serve(boolean atEnd) throws InterruptedException {
    if (log.isNew() && position == 0 && applier == null) {
      return;
    }
    EntryApplier open = target();
    open.keepUp();
    if (log.isNew()) {
      lookBack(open.applied());
    } else if (missing != null && !log.dropToStart()) {
      if (atEnd) {
        closeTarget();
        throw missing;
      }
    } else if (aligned || align(open)) {
      missing = null;
      apply(open);
    }
  }

  /** The open target. It is opened anew when the first record tells whose entries come. */
  private EntryApplier target() throws InterruptedException {
    String rsm = entries.rsm();
    if (!rsm.equals(openedFor)) {
      closeTarget();
    }
    if (applier == null) {
      applier = open(config, rsm);
      openedFor = rsm;
    }
    return applier;
  }

  /**
   * Has old records read again while none has come: without one, nobody would notice that a target
   * was set up anew. A target with as many entries as the topic has offsets seems to lack nothing.
   * Where records pack entries, or sequences are times, the next record tells whether that is so.
   */
  private void lookBack(long applied) {
    long now = nanoTime.getAsLong();
    if (position > applied) {
      long offset = search.lookBack(position, now);
      if (offset != ResumeOffsetSearch.NOWHERE) {
        context.offset(log.partition(), Math.max(offset, strays.linkStart()));
      }
    }
    position = 0;
    if (search.inVain(applied, now)) {
      throw new RsmException(
          "The target needs entry %d next, but no record comes when %s is read again from there."
                  .formatted(applied + 1, log.partition())
              + " If they are gone from the topic, restore a newer state of the target; or reset the"
              + " offsets of the source connector that writes the topic, so that all entries come"
              + " again.",
          true,
          null);
    }
  }

  /** Whether the log goes on where the target is; if not, the worker goes back in the topic. */
  private boolean align(EntryApplier open) {
    long wanted = open.applied() + 1;
    aligned = log.continues(open.applied());
    if (aligned) {
      search.found();
      return true;
    }
    long offset;
    try {
      offset = search.before(wanted, log.partition().topic(), nanoTime.getAsLong());
    } catch (ConnectException e) {
      // A snapshot may follow.
      missing = e;
      aligned = log.dropToStart();
      return aligned;
    }
    LOG.info(
        "The target needs entry {} next, and {} is at entry {}: reading it again from offset {}",
        wanted,
        log.partition(),
        log.next(),
        offset);
    TopicPartition partition = log.partition();
    log = new TopicLog(RUN_BYTES);
    log.assign(Set.of(partition));
    context.offset(partition, Math.max(offset, strays.linkStart()));
    return false;
  }

  /** Applies what waits. What fails stays here, and is tried again. */
  private void apply(EntryApplier open) throws InterruptedException {
    for (Frame run = log.peek(); run != null; run = log.peek()) {
      open.apply(run);
      log.remove();
    }
    open.keepUp();
  }

  /** A task that has applied all its records reads one more batch, or it could not show a lag. */
  private boolean waitsForTarget() {
    return aligned ? log.peek() != null : !log.isNew();
  }

  /** Keeps the worker from reading on while something waits here. */
  private void hold(boolean wanted) {
    if (wanted == held) {
      return;
    }
    held = wanted;
    if (wanted) {
      context.pause(log.partition());
    } else {
      context.resume(log.partition());
    }
  }

  @Override
  public final Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> currentOffsets) {
    if (log.isNew()) {
      currentOffsets.values().forEach(each -> position = each.offset());
    }
    EntryApplier open = applier;
    return open == null || !aligned ? Map.of() : log.safe(open.applied());
  }

  /** The partition goes elsewhere; if it comes back, it starts from what was committed. */
  @Override
  public final void close(Collection<TopicPartition> partitions) {
    health.close();
    closeTarget();
    reset();
  }

  /** May be called by any thread. */
  @Override
  public final void stop() {
    health.close();
    closeTarget();
  }

  private void closeTarget() {
    EntryApplier open = applier;
    applier = null;
    aligned = false;
    if (open != null) {
      open.close();
    }
  }
}
