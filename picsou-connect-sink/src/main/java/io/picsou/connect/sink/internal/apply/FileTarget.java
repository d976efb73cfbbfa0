package io.picsou.connect.sink.internal.apply;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.file.FileApplier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * A log file that somebody may delete, or exchange for an older one, while it is written to. An
 * open file can still be written to then, but nobody finds the entries. Not thread-safe.
 */
public final class FileTarget implements EntryApplier {
  private final Path path;
  private final FileApplier log;
  private BasicFileAttributes known;

  private FileTarget(Path path, FileApplier log) {
    this.path = path;
    this.log = log;
  }

  public static FileTarget open(Path path) {
    FileTarget target = new FileTarget(path, FileApplier.open(path));
    try {
      target.known = target.attributes();
      return target;
    } catch (RsmException e) {
      target.close();
      throw e;
    }
  }

  @Override
  public long applied() {
    return log.applied();
  }

  @Override
  public void apply(Frame run) {
    log.apply(run);
  }

  @Override
  public void flush() {
    log.flush();
  }

  @Override
  public void keepUp() {
    log.flush();
    BasicFileAttributes now = attributes();
    if (!Objects.equals(now.fileKey(), known.fileKey()) || now.size() < known.size()) {
      throw setBack("exchanged or cut");
    }
    known = now;
  }

  private BasicFileAttributes attributes() {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class);
    } catch (NoSuchFileException e) {
      throw setBack("deleted");
    } catch (IOException e) {
      throw new RsmException("cannot look at log " + path + ": " + e, true, e);
    }
  }

  private SetBackException setBack(String how) {
    return new SetBackException(
        "log %s was %s while entries up to %d were in it; restart the task to resume from what is there"
            .formatted(path, how, log.applied()));
  }

  @Override
  public void close() {
    log.close();
  }
}
