package io.picsou.connect.source.internal.checks;

import io.picsou.connect.config.ConverterSettings;
import io.picsou.connect.source.internal.inspection.WitnessSchema;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Checks records before the worker sends them: the converters must pass bytes through unchanged,
 * and the size must be within Kafka's limit. Only the worker's thread uses this class.
 */
public final class SendChecks {
  private final MessageLimit limit;
  private boolean keyConverterVerified;
  private boolean valueConverterVerified;

  /**
   * @param keyConverterVerified whether the key converter is already known to preserve bytes
   * @param valueConverterVerified the same for the value converter
   */
  public SendChecks(
      boolean keyConverterVerified, boolean valueConverterVerified, MessageLimit limit) {
    this.keyConverterVerified = keyConverterVerified;
    this.valueConverterVerified = valueConverterVerified;
    this.limit = limit;
  }

  /**
   * Returns true if a record with this key and value must be wrapped in a {@link CheckedRecord}.
   */
  public boolean needsCheck(byte[] key, byte[] value) {
    return (key != null && !keyConverterVerified)
        || (value != null && !valueConverterVerified)
        || limit.needsCheck(MessageLimit.bytes(key, value));
  }

  boolean watchesKeys() {
    return !keyConverterVerified;
  }

  boolean watchesValues() {
    return !valueConverterVerified;
  }

  /**
   * Checks a record that the worker has converted.
   *
   * @param key the schema that the key converter received, or null if it was not watched
   * @param value the same for the value converter
   * @throws ConnectException if the record is corrupted or too large
   */
  void beforeSending(CheckedRecord record, WitnessSchema key, WitnessSchema value) {
    if (key != null) {
      requireBytes(record, key, ConverterSettings.KEY);
      keyConverterVerified = true;
    }
    if (value != null) {
      requireBytes(record, value, ConverterSettings.VALUE);
      valueConverterVerified = true;
    }
    limit.check(record);
  }

  private static void requireBytes(CheckedRecord record, WitnessSchema schema, String setting) {
    if (!schema.indicatesPassThrough()) {
      throw new ConnectException(
          ("Entry %d was not sent to topic %s: the %s in force would not keep its"
                  + " bytes, as StringConverter and JsonConverter do not. Set %s=%s in this"
                  + " connector's configuration.")
              .formatted(
                  record.sequence(),
                  record.topic(),
                  setting,
                  setting,
                  ConverterSettings.BYTE_ARRAY));
    }
  }
}
