package io.picsou.rsm.file;

import io.picsou.log.LockFile;
import io.picsou.log.LockedLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Names the lock files of a log, which are beside it or in its directory. */
final class LogLocks {
  private LogLocks() {}

  /**
   * Acquires the writer's lock without waiting.
   *
   * @throws LockedLogException if the log has another writer
   */
  static LockFile acquire(Path log) throws IOException {
    return LockFile.acquire(
        file(log),
        holder ->
            new LockedLogException(
                "%s is being written by %s; a log has one writer: stop the other or choose another file.path"
                    .formatted(log, holder)));
  }

  static Path file(Path log) throws IOException {
    return Files.isDirectory(log)
        ? log.toRealPath().resolve(Segments.LOCK)
        : log.toAbsolutePath().getParent().toRealPath().resolve(log.getFileName() + ".lock");
  }

  /**
   * Acquires a separate lock, which keeps out other trims but not the writer.
   *
   * @return null if the disk has no room even for an empty file. Two trims then still delete in the
   *     same order, but one of them may fail
   */
  static LockFile acquireForTrim(Path log) throws IOException {
    Path lockFile = log.toRealPath().resolve("trim.lock");
    try {
      return LockFile.acquire(
          lockFile,
          holder ->
              new LockedLogException(
                  "%s is being trimmed by %s; try again later".formatted(log, holder)));
    } catch (IOException e) {
      if (Files.exists(lockFile) || !Files.isWritable(log)) {
        throw e;
      }
      return null;
    }
  }
}
