package io.picsou.connect.source.monitor;

import io.picsou.common.connect.ConverterSettings;
import io.picsou.common.connect.RecordSettings;
import io.picsou.connect.source.records.OffsetFormat;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Fails a task before a record that is too large for the producer, or whose converter would change
 * its bytes.
 *
 * <p>Sizes prove nothing if the connector has transformations, which may change or drop a record.
 * Any thread may call {@link #acknowledged}, and only the worker's thread the other methods.
 */
public final class SendChecks {
  private final MessageLimit limit;
  private final boolean dropsOnlyErrors;
  private final boolean keepsKeys;
  private final boolean keepsValues;
  private volatile String failure;

  public SendChecks(AbstractConfig config) {
    boolean transforms = !RecordSettings.text(config, "transforms").isBlank();
    limit = transforms ? new MessageLimit(Long.MAX_VALUE) : MessageLimit.of(config);
    dropsOnlyErrors = !transforms && RecordSettings.toleratesErrors(config.originalsStrings());
    keepsKeys = ConverterSettings.keepsBytes(config, ConverterSettings.KEY);
    keepsValues = ConverterSettings.keepsBytes(config, ConverterSettings.VALUE);
  }

  /** Throws if an earlier record has failed a check. Call it at the start of every poll. */
  public void throwFailure() {
    if (failure != null) {
      throw new ConnectException(failure);
    }
  }

  /** Returns the records to hand to the worker, which are those before any that fails a check. */
  public List<SourceRecord> beforeSending(List<SourceRecord> records) {
    List<SourceRecord> accepted = new ArrayList<>(records.size());
    try {
      for (SourceRecord record : records) {
        long sequence = OffsetFormat.sequence(record.sourceOffset());
        if (limit.needsCheck(MessageLimit.bytes(record.key(), record.value()))) {
          limit.check(new CheckedRecord(sequence, record.topic(), record.key(), record.value()));
        }
        if (!keepsValues || (!keepsKeys && record.key() != null)) {
          String setting = keepsValues ? ConverterSettings.KEY : ConverterSettings.VALUE;
          throw new ConnectException(
              "Entry %s was not sent to topic %s, because its %s is not known to keep bytes. Set %s=%s"
                  .formatted(
                      sequence, record.topic(), setting, setting, ConverterSettings.BYTE_ARRAY));
        }
        accepted.add(record);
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

  /** Checks that Kafka has stored a record. The metadata of a dropped record is null. */
  public void acknowledged(SourceRecord record, RecordMetadata stored) {
    if (isSkipped(stored) && failure == null) {
      failure =
          ("Entry %s is missing from topic %s, because errors.tolerance=all has skipped it. Remove that setting,"
                  + " and move this connector's offset back before the entry.")
              .formatted(OffsetFormat.sequence(record.sourceOffset()), record.topic());
    }
  }
}
