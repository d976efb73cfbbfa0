package io.picsou.rsm.file;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * Detects that another program has deleted, replaced or resized a file that is being written.
 * Writes to the open file would still succeed then, but no reader would see the entries.
 */
record WrittenFile(Path path, Object fileKey) {
  static WrittenFile of(Path path) throws IOException {
    return new WrittenFile(path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
  }

  /** Throws a {@link SetBackException} unless the path names the same file, with the given size. */
  void require(long size, long applied) {
    String how;
    try {
      BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
      if (Objects.equals(found.fileKey(), fileKey) && found.size() == size) {
        return;
      }
      how = found.size() > size ? "replaced or extended" : "replaced or truncated";
    } catch (NoSuchFileException e) {
      how = "deleted";
    } catch (IOException e) {
      throw new RsmException("cannot read the attributes of log " + path + ": " + e, true, e);
    }
    throw new SetBackException(
        "log %s was %s while entries up to %s were in it; restart the task to resume from what is there"
            .formatted(path, how, applied));
  }
}
