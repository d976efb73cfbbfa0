package io.picsou.common.connect;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.storage.Converter;

/** Runs a converter on sample bytes, to find out whether it passes them through unchanged. */
final class ConverterProbe {
  /** These bytes are not valid text or JSON, and do not start any other known format. */
  private static final byte[] SAMPLE = {0, '"', (byte) 0xff, 1, '\n', (byte) 0x80, 0};

  private ConverterProbe() {}

  enum Result {
    KEEPS_BYTES,
    CHANGES_BYTES,

    /**
     * The converter cannot be loaded or configured here. If that is an error, Connect reports it.
     */
    UNKNOWN
  }

  /**
   * @param key the setting that names the class
   */
  static Result of(AbstractConfig config, String key) {
    boolean isKey = key.equals(ConverterSettings.KEY);
    Converter converter;
    try {
      converter = create(RecordSettings.text(config, key).trim());
      converter.configure(config.originalsWithPrefix(key + "."), isKey);
    } catch (ReflectiveOperationException | LinkageError | RuntimeException e) {
      return Result.UNKNOWN;
    }
    try {
      return keepsBytes(converter) ? Result.KEEPS_BYTES : Result.CHANGES_BYTES;
    } catch (RuntimeException e) {
      return Result.CHANGES_BYTES;
    }
  }

  /** Connect's class loaders can find the converters of all plugins. */
  private static Converter create(String name) throws ReflectiveOperationException {
    return Class.forName(name, true, Thread.currentThread().getContextClassLoader())
        .asSubclass(Converter.class)
        .getDeclaredConstructor()
        .newInstance();
  }

  private static boolean keepsBytes(Converter converter) {
    byte[] sent = converter.fromConnectData("picsou", Schema.OPTIONAL_BYTES_SCHEMA, SAMPLE.clone());
    Object received = converter.toConnectData("picsou", SAMPLE.clone()).value();
    return Arrays.equals(sent, SAMPLE)
        && ByteBuffer.wrap(SAMPLE)
            .equals(received instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : received);
  }
}
