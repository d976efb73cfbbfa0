package io.picsou.connect.source;

import java.util.Optional;

/**
 * What a log has after the last entry that its task has read.
 *
 * @param isReadable whether the next read is known to find data
 * @param canWait whether the log has so little that the task may sleep until a poll is due
 * @param awaited describes entries that are known to exist, but cannot be read yet. They keep
 *     {@code picsou run} from taking a wait for the end of the log
 */
record UnreadEntries(boolean isReadable, boolean canWait, Optional<String> awaited) {
  /** The answer for a log that can only be read, and not inspected. */
  static final UnreadEntries UNKNOWN = new UnreadEntries(false, false, Optional.empty());
}
