package io.picsou.rsm.file;

import io.picsou.rsm.RsmException;
import java.nio.file.Path;

/** Thrown if a log file is corrupt before its end. Retrying does not help. */
public final class CorruptLogException extends RsmException {
  private static final long serialVersionUID = 1L;

  private final long offset;
  private final long sequence;

  CorruptLogException(Path path, long sequence, long offset, String what) {
    super(
        "%s is damaged: record %s at byte %s: %s. Entries up to %s are intact. Restore the file from a backup or from another replica of the same log. Write the replacement under another name and rename it, then start again"
            .formatted(path, sequence, offset, what, sequence - 1),
        false,
        null);
    this.offset = offset;
    this.sequence = sequence;
  }

  /** The file position of the bad record, in bytes. */
  public long offset() {
    return offset;
  }

  /**
   * The sequence number that the corrupt record should have. In a log without gaps, it is also the
   * record's number in the file.
   */
  public long sequence() {
    return sequence;
  }
}
