package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Applies entries to a log file. The file's last entry is the checkpoint. The same entries give
 * byte-identical files, however often the applier was restarted in between. An entry that it has
 * already must have the same content.
 */
public final class FileApplier implements EntryApplier {
  private final FileLogAppender log;
  private long applied;

  FileApplier(FileLogAppender log) {
    this.log = log;
    this.applied = log.last();
  }

  /**
   * Opens a log, creating it if necessary, and truncates any torn tail.
   *
   * @throws CorruptLogException if it is corrupt before its end
   * @throws io.picsou.rsm.RsmException if it has another writer, is not a log file, or cannot be
   *     written
   */
  public static FileApplier open(Path path) {
    return new FileApplier(FileLogAppender.open(path));
  }

  /** The torn tail that was cut off when the log was opened. */
  public Optional<TornTail> cutTail() {
    return log.cutTail();
  }

  @Override
  public long applied() {
    return applied;
  }

  @Override
  public void apply(Frame run) {
    log.requireSameLog(run);
    if (run.last() > log.last()) {
      log.append(run.slice(Math.max(run.first(), log.last() + 1), run.last()));
    }
  }

  @Override
  public void flush() {
    if (applied < log.last()) {
      log.force();
      applied = log.last();
    }
  }

  @Override
  public void keepUp() {
    flush();
    log.requireUntouched();
  }

  @Override
  public void close() {
    log.close();
  }
}
