package io.picsou.log;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Ensures that a log or an offsets file has one user across all processes, by locking another file.
 *
 * <p>The protected file itself cannot be locked, because it may be replaced, and because a process
 * loses a POSIX lock as soon as any of its readers closes the file. For the same reason, a second
 * user in this process must be rejected before it opens the lock file. The lock file is never
 * deleted, because that would race with the next user. The operating system releases the lock when
 * the process ends.
 */
public final class LockFile implements AutoCloseable {
  /**
   * The prefix of a system property that marks a lock file as held. A static field would not do,
   * because each version of a plugin has its own class loader.
   */
  private static final String HELD = "io.picsou.locked.";

  private final Path file;
  private final FileChannel channel;

  private LockFile(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /**
   * Acquires the lock without waiting.
   *
   * @param refusal returns the exception for a lock that is held by "this process" or by "another
   *     process"
   */
  public static LockFile acquire(Path file, Function<String, RuntimeException> refusal)
      throws IOException {
    if (System.getProperties().putIfAbsent(HELD + file, "true") != null) {
      throw refusal.apply("this process");
    }
    try {
      return new LockFile(file, lock(file, refusal));
    } catch (IOException | RuntimeException e) {
      System.getProperties().remove(HELD + file);
      throw e;
    }
  }

  private static FileChannel lock(Path file, Function<String, RuntimeException> refusal)
      throws IOException {
    FileChannel channel = FileChannel.open(file, CREATE, WRITE);
    try {
      if (channel.tryLock() == null) {
        throw refusal.apply("another process");
      }
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      System.getProperties().remove(HELD + file);
    }
  }
}
