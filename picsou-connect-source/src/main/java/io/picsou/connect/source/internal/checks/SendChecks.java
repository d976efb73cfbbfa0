package io.picsou.connect.source.internal.checks;

import io.picsou.connect.config.ConverterSettings;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Checks records before the worker sends them: that their converters keep bytes, and that Kafka
 * takes messages of their size. Used by the worker's thread alone.
 */
public final class SendChecks {
  private final MessageLimit limit;
  private boolean keyConverterIsGood;
  private boolean valueConverterIsGood;

  /**
   * @param keyConverterIsGood whether keys need no check
   * @param valueConverterIsGood whether values need no check
   */
  public SendChecks(boolean keyConverterIsGood, boolean valueConverterIsGood, MessageLimit limit) {
    this.keyConverterIsGood = keyConverterIsGood;
    this.valueConverterIsGood = valueConverterIsGood;
    this.limit = limit;
  }

  /** Whether a record with a key and a value must be a {@link CheckedRecord}. */
  public boolean concern(byte[] key, byte[] value) {
    return (key != null && !keyConverterIsGood)
        || (value != null && !valueConverterIsGood)
        || limit.concerns(MessageLimit.bytes(key, value));
  }

  boolean watchesKeys() {
    return !keyConverterIsGood;
  }

  boolean watchesValues() {
    return !valueConverterIsGood;
  }

  /**
   * Checks a record that was converted.
   *
   * @param key what the key's converter was given as schema, or null if that was not watched
   * @param value the same of the value's converter
   * @throws ConnectException if the record must not go into the topic, or cannot
   */
  void beforeSending(CheckedRecord record, WitnessSchema key, WitnessSchema value) {
    if (key != null) {
      requireBytes(record, key, ConverterSettings.KEY);
      keyConverterIsGood = true;
    }
    if (value != null) {
      requireBytes(record, value, ConverterSettings.VALUE);
      valueConverterIsGood = true;
    }
    limit.check(record);
  }

  private static void requireBytes(CheckedRecord record, WitnessSchema schema, String setting) {
    if (!schema.standsForBytes()) {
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
