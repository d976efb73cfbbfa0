package io.picsou.connect.source.internal.inspection;

import io.picsou.connect.config.ConverterSettings;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Fails the task before a converter's output is sent, if that converter does not pass bytes
 * through. It watches each converter until that has passed one record. Only the worker's thread
 * uses this class.
 */
public final class ConverterWitness {
  private boolean watchesKeys;
  private boolean watchesValues;

  public ConverterWitness(boolean watchesKeys, boolean watchesValues) {
    this.watchesKeys = watchesKeys;
    this.watchesValues = watchesValues;
  }

  /** Returns the record itself, unless it has a key or a value whose converter is watched. */
  public SourceRecord watch(SourceRecord record, long sequence) {
    return (watchesKeys && record.key() != null) || (watchesValues && record.value() != null)
        ? new WitnessRecord(record, sequence, this)
        : record;
  }

  boolean watchesKeys() {
    return watchesKeys;
  }

  boolean watchesValues() {
    return watchesValues;
  }

  /**
   * Checks how the converters have read the schemas of a record.
   *
   * @param key the schema that the key converter received, or null if it was not watched
   * @param value the same for the value converter
   */
  void verify(long sequence, String topic, WitnessSchema key, WitnessSchema value) {
    if (key != null) {
      requireBytes(sequence, topic, key, ConverterSettings.KEY);
      watchesKeys = false;
    }
    if (value != null) {
      requireBytes(sequence, topic, value, ConverterSettings.VALUE);
      watchesValues = false;
    }
  }

  private static void requireBytes(
      long sequence, String topic, WitnessSchema schema, String setting) {
    if (!schema.indicatesPassThrough()) {
      throw new ConnectException(
          ("Entry %d was not sent to topic %s: the %s in force would not keep its"
                  + " bytes, as StringConverter and JsonConverter do not. Set %s=%s in this"
                  + " connector's configuration.")
              .formatted(sequence, topic, setting, setting, ConverterSettings.BYTE_ARRAY));
    }
  }
}
