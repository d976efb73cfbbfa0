package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import java.util.Locale;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;

/**
 * How etcd's keys or values, which are bytes, appear in Connect's data.
 *
 * @param setting {@link #KEY} or {@link #VALUE}
 * @param text whether they are strings instead of bytes
 */
public record DataFormat(String setting, boolean text) {
  public static final String KEY = "key.format";
  public static final String VALUE = "value.format";

  private static final String STRING = "string";

  /** Adds both settings. */
  public static ConfigDef define(ConfigDef def) {
    return define(define(def, KEY, "keys"), VALUE, "values");
  }

  private static ConfigDef define(ConfigDef def, String setting, String what) {
    return def.define(
        setting,
        ConfigDef.Type.STRING,
        STRING,
        ConfigDef.CaseInsensitiveValidString.in(STRING, "bytes"),
        ConfigDef.Importance.MEDIUM,
        "The type of etcd's %s in records. With string, invalid UTF-8 is an error."
            .formatted(what));
  }

  public static DataFormat of(AbstractConfig config, String setting) {
    return new DataFormat(
        setting, config.getString(setting).toLowerCase(Locale.ROOT).equals(STRING));
  }

  public Schema schema() {
    return text ? Schema.STRING_SCHEMA : Schema.BYTES_SCHEMA;
  }

  public Schema optionalSchema() {
    return text ? Schema.OPTIONAL_STRING_SCHEMA : Schema.OPTIONAL_BYTES_SCHEMA;
  }

  /**
   * Converts a key or a value.
   *
   * @param key the key to name in an error
   * @throws DataException if the format is string, and the bytes are not valid UTF-8
   */
  public Object convert(ByteString bytes, ByteString key) {
    if (!text) {
      return bytes.toByteArray();
    }
    if (!bytes.isValidUtf8()) {
      throw new DataException(
          "The %setcd key %s is not valid UTF-8. Set %s=bytes"
              .formatted(setting.equals(VALUE) ? "value of the " : "", KeyList.show(key), setting));
    }
    return bytes.toStringUtf8();
  }
}
