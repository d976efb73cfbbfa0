package io.picsou.connect.source;
import io.picsou.connect.source.internal.records.OffsetFormat;
import io.picsou.connect.source.internal.records.RecordEncoder;
import io.picsou.connect.source.internal.monitor.SourceTaskMetrics;
import io.picsou.connect.source.internal.monitor.ProducerWatchdog;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.PluginVersion;
import io.picsou.connect.config.RecordSettings;
import io.picsou.connect.config.ReplicaTasks;
import io.picsou.connect.config.RsmSettings;
import io.picsou.connect.config.SourceHealth;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** Reads a committed log from where the stored offset says, and makes its entries records. */
abstract class LogSourceTask extends SourceTask implements SourceHealth {
  /** The longest that {@link #poll} keeps the worker's thread. */
  static final Duration POLL_WAIT = Duration.ofSeconds(1);

  private final ConnectorSettings settings;
  private final OffsetFormat offsets;
  private final SourceTaskMetrics watch = new SourceTaskMetrics();
  private volatile CommittedLogReader reader;
  private RecordEncoder records;
  private int maxBytes;
  private int maxRecords;
  private Frame rest;
  private int replica;
  private volatile ProducerWatchdog watchdog;

  /** The sequence of the last entry that became a record. */
  private long last;

  LogSourceTask(ConnectorSettings settings, OffsetFormat offsets) {
    this.settings = settings;
    this.offsets = offsets;
  }

  /** Opens the log behind the entry of a stored offset. */
  abstract CommittedLogReader open(AbstractConfig config, Map<String, Object> offset);

  /** Which of the connector's replicas this task is. */
  final int replica() {
    return replica;
  }

  /** Told of every run that was read, before its entries' offsets are asked for. */
  void onRead(Frame run) {}

  /** What else the source shows of itself; any thread may ask the suppliers. */
  List<Supplier<? extends Record>> figures() {
    return List.of();
  }

  /**
   * The source offset of a record, asked for once each, in order.
   *
   * @param last the sequence of its last entry
   * @param bytes the encoded size of its entries
   */
  abstract Map<String, Object> offset(long last, long bytes);

  @Override
  public final String version() {
    return PluginVersion.current();
  }

  @Override
  public final void start(Map<String, String> props) {
    AbstractConfig config = settings.parse(props);
    String rsm = config.getString(RsmSettings.ID);
    replica = ReplicaTasks.replica(props);
    records = new RecordEncoder(config, rsm, replica);
    maxBytes = config.getInt(RecordSettings.MAX_BYTES);
    maxRecords = config.getInt(RecordSettings.MAX_RECORDS);
    Map<String, Object> offset = offsets.stored(context, rsm, replica);
    last = OffsetFormat.sequence(offset);
    try {
      reader = open(config, offset);
    } catch (RsmException e) {
      throw SourceErrors.of(e);
    }
    watchdog = ProducerWatchdog.start(context, props, replica);
    watch.start(context, props, replica, last, figures());
  }

  @Override
  public final List<SourceRecord> poll() throws InterruptedException {
    return watchdog.poll(this::nextRecords);
  }

  private List<SourceRecord> nextRecords() throws InterruptedException {
    CommittedLogReader open = reader;
    Frame run = open == null ? null : next(open);
    if (run == null) {
      return null;
    }
    List<SourceRecord> batch = records.of(run, last, this::offset);
    last = run.last();
    return batch;
  }

  @Override
  public final void commitRecord(SourceRecord record, RecordMetadata metadata) {
    watchdog.acknowledged();
  }

  @Override
  public final String outage() {
    CommittedLogReader open = reader;
    return open == null ? null : open.outage();
  }

  /** The next run, of {@code maxRecords} at most. */
  private Frame next(CommittedLogReader open) throws InterruptedException {
    Frame run = rest == null ? read(open) : rest;
    if (run == null || run.count() <= maxRecords) {
      rest = null;
      return run;
    }
    rest = run.slice(run.first() + maxRecords, run.last());
    return run.slice(run.first(), run.first() + maxRecords - 1);
  }

  private Frame read(CommittedLogReader open) throws InterruptedException {
    try {
      Frame run = open.read(maxBytes, POLL_WAIT);
      if (run != null) {
        onRead(run);
        watch.succeeded(run.last());
      } else if (open.outage() == null) {
        watch.succeeded(watch.last());
      }
      return run;
    } catch (RsmException e) {
      throw SourceErrors.of(e);
    }
  }

  @Override
  public final void stop() {
    CommittedLogReader open = reader;
    reader = null;
    if (watchdog != null) {
      watchdog.close();
    }
    watch.close();
    if (open != null) {
      open.close();
    }
  }
}
