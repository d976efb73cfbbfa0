package io.picsou.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ensures that an offsets file has one user across all processes. It locks a file beside it,
 * because each save replaces the offsets file itself. The operating system releases the lock when
 * the process ends.
 */
final class OffsetsLock implements AutoCloseable {
  /**
   * The locks that this process holds. They are checked first, because opening and closing a locked
   * file again would release its POSIX lock.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path lockFile;
  private final FileChannel channel;

  private OffsetsLock(Path lockFile, FileChannel channel) {
    this.lockFile = lockFile;
    this.channel = channel;
  }

  /**
   * Acquires the lock without waiting.
   *
   * @throws InvalidConfigurationException if another pipeline holds it, or the file cannot be
   *     locked
   */
  static OffsetsLock acquire(Path offsets) {
    Path lockFile = offsets.resolveSibling(offsets.getFileName() + ".lock");
    if (!HELD.add(lockFile)) {
      throw inUse(offsets);
    }
    try {
      return new OffsetsLock(lockFile, lock(offsets, lockFile));
    } catch (IOException e) {
      HELD.remove(lockFile);
      throw new InvalidConfigurationException(
          List.of(lockFile + ": cannot be locked; name another file with --offsets: " + e));
    } catch (RuntimeException e) {
      HELD.remove(lockFile);
      throw e;
    }
  }

  private static FileChannel lock(Path offsets, Path lockFile) throws IOException {
    FileChannel channel =
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (channel.tryLock() == null) {
      channel.close();
      throw inUse(offsets);
    }
    return channel;
  }

  private static InvalidConfigurationException inUse(Path offsets) {
    return new InvalidConfigurationException(
        List.of(offsets + ": the offsets are in use by another run; name another with --offsets"));
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      HELD.remove(lockFile);
    }
  }
}
