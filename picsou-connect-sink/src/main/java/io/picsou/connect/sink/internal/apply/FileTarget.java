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
 * Appends to a log file, and detects when the file is deleted, truncated or replaced. Writes to the
 * open file would still succeed then, but no reader would see the entries. Not thread-safe.
 */
public final class FileTarget implements EntryApplier {
  private final Path path;
  private final FileApplier log;
  private BasicFileAttributes lastSeen;

  private FileTarget(Path path, FileApplier log) {
    this.path = path;
    this.log = log;
  }

  public static FileTarget open(Path path) {
    FileTarget target = new FileTarget(path, FileApplier.open(path));
    try {
      target.lastSeen = target.attributes();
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
  public void apply(Frame frame) {
    log.apply(frame);
  }

  @Override
  public void flush() {
    log.flush();
  }

  @Override
  public void keepUp() {
    log.flush();
    BasicFileAttributes current = attributes();
    if (!Objects.equals(current.fileKey(), lastSeen.fileKey())
        || current.size() < lastSeen.size()) {
      throw setBack("replaced or truncated");
    }
    lastSeen = current;
  }

  private BasicFileAttributes attributes() {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class);
    } catch (NoSuchFileException e) {
      throw setBack("deleted");
    } catch (IOException e) {
      throw new RsmException("cannot read the attributes of log " + path + ": " + e, true, e);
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
