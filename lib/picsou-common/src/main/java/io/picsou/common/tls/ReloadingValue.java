package io.picsou.common.tls;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is read from TLS files, and reloaded when they change. If the changed files are
 * unusable, such as a new certificate whose key has not been replaced yet, the old value stays in
 * use until they change again. Thread-safe.
 */
public class ReloadingValue<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingValue.class);

  private final List<PemFile> files;
  private final Supplier<T> reader;
  private List<ByteBuffer> lastContents;
  private T value;

  /**
   * Reads the files for the first time.
   *
   * @param files the files that the reader uses; null elements stand for settings that are not set
   * @throws ConfigException that names the setting whose file cannot be used
   */
  public ReloadingValue(List<PemFile> files, Supplier<T> reader) {
    this.files = files.stream().filter(Objects::nonNull).toList();
    this.reader = reader;
    this.lastContents = contents();
    this.value = reader.get();
  }

  private List<ByteBuffer> contents() {
    return files.stream().map(PemFile::content).toList();
  }

  /**
   * Returns the value, reloading it if the files have changed. Otherwise it returns the same
   * instance as before.
   */
  @Override
  public synchronized T get() {
    List<ByteBuffer> contents = contents();
    if (!contents.equals(lastContents)) {
      lastContents = contents;
      try {
        value = reader.get();
        LOG.info(
            "new connections use the new content of {}",
            files.stream().map(PemFile::path).toList());
      } catch (ConfigException e) {
        LOG.warn(
            "new files for TLS cannot be used; connections keep the old ones until the files"
                + " change again: {}",
            e.getMessage());
      }
    }
    return value;
  }
}
