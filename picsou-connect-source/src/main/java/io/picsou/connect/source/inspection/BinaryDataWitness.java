package io.picsou.connect.source.inspection;

import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Fails the task before a record is sent whose converter has printed binary data with {@code
 * toString}, as StringConverter does. Such a converter reads neither the type of bytes nor the
 * fields of a struct. Only the worker's thread uses this class.
 */
public final class BinaryDataWitness implements WitnessRecord.Observer {
  /** The settings whose converters have not passed a record yet. */
  private final Set<String> unverified;

  /** The settings whose converters have received binary data, and have not examined it. */
  private final Set<String> unread = new HashSet<>();

  public BinaryDataWitness(Set<String> converterSettings) {
    this.unverified = new HashSet<>(converterSettings);
  }

  /** Returns the record itself once all converters have passed. */
  public SourceRecord watch(SourceRecord record) {
    return unverified.isEmpty() ? record : new WitnessRecord(record, this);
  }

  private static boolean hasBytes(Schema schema) {
    return schema.type() == Schema.Type.BYTES
        || (schema.type() == Schema.Type.STRUCT
            && schema.fields().stream().map(Field::schema).anyMatch(BinaryDataWitness::hasBytes));
  }

  private void pass(String setting) {
    unread.remove(setting);
    unverified.remove(setting);
  }

  @Override
  public Schema schema(String setting, Schema schema, Object data) {
    if (!unverified.contains(setting) || schema == null || schema.type() != Schema.Type.BYTES) {
      return schema;
    }
    unread.add(setting);
    return new ConnectSchema(
        schema.type(),
        schema.isOptional(),
        schema.defaultValue(),
        schema.name(),
        schema.version(),
        schema.doc(),
        schema.parameters(),
        null,
        null,
        null) {
      @Override
      public Schema.Type type() {
        pass(setting);
        return super.type();
      }
    };
  }

  @Override
  public Object data(String setting, Object data) {
    if (!unverified.contains(setting)
        || !(data instanceof Struct struct)
        || !hasBytes(struct.schema())) {
      return data;
    }
    Struct copy =
        new Struct(struct.schema()) {
          @Override
          public Object get(Field field) {
            pass(setting);
            return super.get(field);
          }

          @Override
          public Object getWithoutDefault(String field) {
            pass(setting);
            return super.getWithoutDefault(field);
          }
        };
    struct.schema().fields().forEach(field -> copy.put(field, struct.get(field)));
    unread.add(setting);
    return copy;
  }

  @Override
  public void verify(String topic) {
    if (!unread.isEmpty()) {
      throw new ConnectException(
          ("A record was not sent to topic %s, because the %s in force would replace its"
                  + " binary data with text such as [B@4a8273e3. Name a converter that supports"
                  + " bytes, such as JsonConverter, in this connector's configuration.")
              .formatted(topic, String.join(" and ", unread)));
    }
  }
}
