package io.picsou.connect.source.inspection;

import java.util.Map;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Schema;

/**
 * A schema of optional bytes that records which of its methods a converter calls, in order to
 * recognize the kind of converter.
 *
 * <p>A converter that passes bytes through only checks the type. StringConverter ignores the
 * schema, and converters for JSON, Avro and Protobuf read further properties.
 */
final class WitnessSchema extends ConnectSchema {
  private boolean typeChecked;
  private boolean propertiesRead;

  WitnessSchema() {
    super(Schema.Type.BYTES, true, null, null, null, null);
  }

  /** Returns true if the calls so far are those of a converter that passes bytes through. */
  boolean indicatesPassThrough() {
    return typeChecked && !propertiesRead;
  }

  @Override
  public Schema.Type type() {
    typeChecked = true;
    return super.type();
  }

  @Override
  public boolean isOptional() {
    propertiesRead = true;
    return super.isOptional();
  }

  @Override
  public Object defaultValue() {
    propertiesRead = true;
    return super.defaultValue();
  }

  @Override
  public String name() {
    propertiesRead = true;
    return super.name();
  }

  @Override
  public Integer version() {
    propertiesRead = true;
    return super.version();
  }

  @Override
  public Map<String, String> parameters() {
    propertiesRead = true;
    return super.parameters();
  }

  /**
   * Equals the standard schema of optional bytes, because converters compare with that constant.
   */
  @Override
  public boolean equals(Object other) {
    typeChecked = true;
    return other instanceof WitnessSchema || Schema.OPTIONAL_BYTES_SCHEMA.equals(other);
  }

  /**
   * A converter that hashes schemas caches a translation of them, so it does not pass bytes
   * through.
   */
  @Override
  public int hashCode() {
    propertiesRead = true;
    return Schema.OPTIONAL_BYTES_SCHEMA.hashCode();
  }
}
