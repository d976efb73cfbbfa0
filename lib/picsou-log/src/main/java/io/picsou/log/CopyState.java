package io.picsou.log;

import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Objects;

/**
 * What a copy of a log looks like from outside. A writer changes only the described file.
 *
 * @param file the copy itself, or its last segment
 * @param fileKey identifies that file across renames, or is null if the system cannot
 * @param checkpointBytes the size that the file had at its checkpoint, or 0
 * @param isTorn whether the file ends inside an entry
 * @param isInstalled whether the checkpoint was put in place after the last write to the file
 */
public record CopyState(
    Path file,
    Object fileKey,
    long bytes,
    FileTime modified,
    long checkpointBytes,
    boolean isTorn,
    boolean isInstalled) {

  /** Returns whether nothing has written or replaced the file since an earlier state. */
  public boolean isUnchangedSince(CopyState earlier) {
    return file.equals(earlier.file)
        && Objects.equals(fileKey, earlier.fileKey)
        && bytes == earlier.bytes
        && modified.equals(earlier.modified);
  }
}
