package io.picsou.connect.source.checks;

import io.picsou.common.connect.ConverterSettings;
import io.picsou.common.connect.RecordSettings;
import io.picsou.connect.source.inspection.ConverterWitness;
import io.picsou.connect.source.records.OffsetFormat;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails a task whose record is too large for the producer, or whose converters change bytes. A
 * converter that validation could not verify is left to a {@link ConverterWitness}. Without worker
 * inspection, it is judged by the size of what Kafka has stored.
 *
 * <p>Sizes prove nothing if the connector has transformations, which may change or drop a record.
 * Any thread may call {@link #acknowledged}, and only the worker's thread the other methods.
 */
public final class SendChecks {
  private static final Logger LOG = LoggerFactory.getLogger(SendChecks.class);

  private final MessageLimit limit;
  private final ConverterWitness witness;
  private final boolean dropsOnlyErrors;
  private final boolean comparesKeys;
  private final boolean comparesValues;
  private volatile String failure;

  public SendChecks(AbstractConfig config) {
    boolean inspection = config.getBoolean(RecordSettings.WORKER_INSPECTION);
    boolean transforms = !RecordSettings.text(config, "transforms").isBlank();
    boolean unverifiedKeys = !ConverterSettings.keepsBytes(config, ConverterSettings.KEY);
    boolean unverifiedValues = !ConverterSettings.keepsBytes(config, ConverterSettings.VALUE);
    limit = transforms ? new MessageLimit(Long.MAX_VALUE) : MessageLimit.of(config);
    witness = new ConverterWitness(inspection && unverifiedKeys, inspection && unverifiedValues);
    dropsOnlyErrors = !transforms && RecordSettings.toleratesErrors(config.originalsStrings());
    comparesKeys = !inspection && !transforms && unverifiedKeys;
    comparesValues = !inspection && !transforms && unverifiedValues;
    if (RecordSettings.text(config, ConverterSettings.VALUE).isBlank()) {
      LOG.warn(
          "This connector uses the worker's default converter, which cannot be validated. Set"
              + " key.converter and value.converter to {} in its configuration.",
          ConverterSettings.BYTE_ARRAY);
    }
  }

  /** Throws if an earlier record has failed a check. Call it at the start of every poll. */
  public void throwFailure() {
    if (failure != null) {
      throw new ConnectException(failure);
    }
  }

  /** Returns the records to hand to the worker, which are those before any that is too large. */
  public List<SourceRecord> beforeSending(List<SourceRecord> records) {
    List<SourceRecord> accepted = new ArrayList<>(records.size());
    try {
      for (SourceRecord record : records) {
        long sequence = OffsetFormat.sequence(record.sourceOffset());
        if (limit.needsCheck(MessageLimit.bytes(record.key(), record.value()))) {
          limit.check(new CheckedRecord(sequence, record.topic(), record.key(), record.value()));
        }
        accepted.add(witness.watch(record, sequence));
      }
    } catch (ConnectException e) {
      failure = e.getMessage();
    }
    return accepted;
  }

  /** Whether a record's metadata proves that the worker has skipped it after an error. */
  public boolean isSkipped(RecordMetadata stored) {
    return stored == null && dropsOnlyErrors;
  }

  /** Compares a record with what Kafka has stored. The metadata of a dropped record is null. */
  public void acknowledged(SourceRecord record, RecordMetadata stored) {
    if (isSkipped(stored) && failure == null) {
      failure =
          ("Entry %d is missing from topic %s, because errors.tolerance=all has skipped it. Remove that setting,"
                  + " and move this connector's offset back before the entry.")
              .formatted(OffsetFormat.sequence(record.sourceOffset()), record.topic());
    }
    if (stored != null && comparesKeys) {
      compare(record, ConverterSettings.KEY, record.key(), stored.serializedKeySize());
    }
    if (stored != null && comparesValues) {
      compare(record, ConverterSettings.VALUE, record.value(), stored.serializedValueSize());
    }
  }

  private void compare(SourceRecord record, String setting, Object sent, int storedBytes) {
    if (failure == null && sent instanceof byte[] bytes && bytes.length != storedBytes) {
      failure =
          ("Entry %d is damaged in topic %s: the %s in force has not kept its bytes. Set %s=%s in"
                  + " this connector's configuration, and rewrite the topic.")
              .formatted(
                  OffsetFormat.sequence(record.sourceOffset()),
                  record.topic(),
                  setting,
                  setting,
                  ConverterSettings.BYTE_ARRAY);
    }
  }
}
