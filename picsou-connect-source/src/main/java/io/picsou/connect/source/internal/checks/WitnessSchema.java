package io.picsou.connect.source.internal.checks;

import java.util.Map;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Schema;

/**
 * The schema of optional bytes, which remembers what a converter asks of it. One that keeps bytes
 * only makes sure that they are bytes. Connect's StringConverter does not ask, and those that write
 * JSON, Avro or Protobuf want to know more.
 */
final class WitnessSchema extends ConnectSchema {
  private boolean compared;
  private boolean described;

  WitnessSchema() {
    super(Schema.Type.BYTES, true, null, null, null, null);
  }

  /** Whether whoever asked treats bytes as bytes. */
  boolean standsForBytes() {
    return compared && !described;
  }

  @Override
  public Schema.Type type() {
    compared = true;
    return super.type();
  }

  @Override
  public boolean isOptional() {
    described = true;
    return super.isOptional();
  }

  @Override
  public Object defaultValue() {
    described = true;
    return super.defaultValue();
  }

  @Override
  public String name() {
    described = true;
    return super.name();
  }

  @Override
  public Integer version() {
    described = true;
    return super.version();
  }

  @Override
  public Map<String, String> parameters() {
    described = true;
    return super.parameters();
  }

  /** As for any schema of optional bytes: converters have constants to compare with. */
  @Override
  public boolean equals(Object other) {
    compared = true;
    return other instanceof WitnessSchema || Schema.OPTIONAL_BYTES_SCHEMA.equals(other);
  }

  /** Somebody keeps what it has made of schemas. */
  @Override
  public int hashCode() {
    described = true;
    return Schema.OPTIONAL_BYTES_SCHEMA.hashCode();
  }
}
