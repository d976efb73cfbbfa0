package io.picsou.transport.settings;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What was read from files that may be replaced at any time. Files that cannot be used, such as a
 * new certificate whose key is still to come, change nothing until they have changed again.
 * Thread-safe.
 */
public final class Renewed<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Renewed.class);

  private final List<PemFile> files;
  private final Supplier<T> reader;
  private List<ByteBuffer> seen;
  private T last;

  /**
   * Reads the files.
   *
   * @param files that the reader reads; null stands for one that is not set
   * @throws ConfigException that names the setting whose file cannot be used
   */
  public Renewed(List<PemFile> files, Supplier<T> reader) {
    this.files = files.stream().filter(Objects::nonNull).toList();
    this.reader = reader;
    this.seen = contents();
    this.last = reader.get();
  }

  private List<ByteBuffer> contents() {
    return files.stream().map(PemFile::content).toList();
  }

  /**
   * Reads the files again if they have changed. Returns the same object as long as they have not.
   */
  @Override
  public synchronized T get() {
    List<ByteBuffer> contents = contents();
    if (!contents.equals(seen)) {
      seen = contents;
      try {
        last = reader.get();
        LOG.info("new connections use the new content of {}", files);
      } catch (ConfigException e) {
        LOG.warn(
            "new files for TLS cannot be used; connections keep the old ones until the files"
                + " change again: {}",
            e.getMessage());
      }
    }
    return last;
  }
}
