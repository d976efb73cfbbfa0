package io.picsou.connect.source.inspection;

import io.picsou.common.connect.ConverterSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Fails the task before a converter's output is sent, if that converter does not pass bytes
 * through. It watches each converter until that has passed one record. Only the worker's thread
 * uses this class.
 */
public final class ConverterWitness {
  /** Whether the converter of each setting has yet to pass a record. */
  private final Map<String, Boolean> watched = new HashMap<>();

  public ConverterWitness(boolean watchesKeys, boolean watchesValues) {
    watched.put(ConverterSettings.KEY, watchesKeys);
    watched.put(ConverterSettings.VALUE, watchesValues);
  }

  /** Returns the record itself, unless it has a key or a value whose converter is watched. */
  public SourceRecord watch(SourceRecord record, long sequence) {
    return (watched.get(ConverterSettings.KEY) && record.key() != null)
            || (watched.get(ConverterSettings.VALUE) && record.value() != null)
        ? new WitnessRecord(record, observer(sequence))
        : record;
  }

  @SuppressWarnings("ReferenceEquality") // The worker passes the schema on as it is.
  private WitnessRecord.Observer observer(long sequence) {
    Map<String, WitnessSchema> received = new TreeMap<>();
    return new WitnessRecord.Observer() {
      @Override
      public Schema schema(String setting, Schema schema, Object data) {
        // A transformation may have turned the bytes into text.
        boolean isBytes = schema == Schema.OPTIONAL_BYTES_SCHEMA && data instanceof byte[];
        if (!isBytes || !watched.get(setting)) {
          return schema;
        }
        received.put(setting, new WitnessSchema());
        return received.get(setting);
      }

      @Override
      public void verify(String topic) {
        Map<String, WitnessSchema> converted = new TreeMap<>(received);
        received.clear();
        converted.forEach((setting, schema) -> requireBytes(sequence, topic, schema, setting));
        converted.keySet().forEach(setting -> watched.put(setting, false));
      }
    };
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
