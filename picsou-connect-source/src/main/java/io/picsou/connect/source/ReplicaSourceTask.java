package io.picsou.connect.source;

import io.picsou.connect.config.PluginVersion;
import io.picsou.connect.config.RecordSettings;
import io.picsou.connect.config.SourceHealth;
import io.picsou.connect.source.internal.checks.MessageLimit;
import io.picsou.connect.source.internal.checks.SendChecks;
import io.picsou.connect.source.internal.monitor.ProducerWatchdog;
import io.picsou.connect.source.internal.records.RecordEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** Writes one replica's copy of a log to its partition, and checks that the records arrive. */
abstract class ReplicaSourceTask extends SourceTask implements SourceHealth {
  /** How long {@link #poll} waits for entries. */
  static final Duration POLL_WAIT = Duration.ofSeconds(1);

  RecordEncoder encoder;
  int maxBytes;
  int maxRecords;

  /** Both are null outside a Connect worker, where there are no converters and no producer. */
  private volatile SendChecks checks;

  private volatile ProducerWatchdog watchdog;

  /** Returns the next records, or none after {@link #POLL_WAIT}. */
  abstract List<SourceRecord> nextRecords() throws InterruptedException;

  /** Prepares the writing of records. A subclass calls it when it starts. */
  final void startWriting(
      AbstractConfig config, Map<String, String> props, String rsm, int replica) {
    int packedBytes = MessageLimit.of(config).capValueBytes(RecordEncoder.PACKED_BYTES);
    encoder = new RecordEncoder(config, rsm, replica, packedBytes);
    maxBytes = config.getInt(RecordSettings.MAX_BYTES);
    maxRecords = config.getInt(RecordSettings.MAX_RECORDS);
    if (context.getClass().getName().startsWith("org.apache.kafka.connect.runtime.")) {
      checks = new SendChecks(config);
      boolean inspection = config.getBoolean(RecordSettings.WORKER_INSPECTION);
      watchdog = ProducerWatchdog.start(context, props, replica, inspection);
    }
  }

  @Override
  public final String version() {
    return PluginVersion.current();
  }

  @Override
  public final List<SourceRecord> poll() throws InterruptedException {
    List<SourceRecord> records =
        watchdog == null ? nextRecords() : watchdog.poll(this::nextCheckedRecords);
    return records.isEmpty() ? null : records;
  }

  private List<SourceRecord> nextCheckedRecords() throws InterruptedException {
    checks.throwFailure();
    return checks.beforeSending(nextRecords());
  }

  /**
   * The worker calls this from any thread and in any order. The metadata of a dropped record is
   * null.
   */
  @Override
  public void commitRecord(SourceRecord record, RecordMetadata metadata) {
    if (watchdog != null) {
      watchdog.acknowledged();
      checks.acknowledged(record, metadata);
    }
  }

  @Override
  public void stop() {
    if (watchdog != null) {
      watchdog.close();
    }
  }
}
