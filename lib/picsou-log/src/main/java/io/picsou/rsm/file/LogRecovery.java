package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.log.FileBytes;
import io.picsou.rsm.SetBackException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Brings a log file into a state in which it can be appended to.
 *
 * <p>A power failure can look like corruption, if the disk wrote later pages and lost earlier ones.
 * A disk fault in the last record looks like a torn tail. The next append reveals it, because the
 * writer rejects an entry after a gap.
 */
final class LogRecovery {
  private LogRecovery() {}

  /**
   * The end of a recovered log.
   *
   * @param last the sequence number of its last intact entry, or 0 if it has none
   * @param offset the byte offset for the next record
   * @param tail the torn tail that was truncated, or null
   * @param hasGaps whether the header allows gaps
   */
  record End(long last, long offset, TornTail tail, boolean hasGaps) {}

  /**
   * Writes the header of a new file, or finds the end of an existing one and truncates any torn
   * tail. Afterwards the channel is positioned at the end, and all entries are on disk.
   *
   * <p>After a failed fsync, the page cache may hold pages that are marked clean but never reached
   * the disk. Reading them proves nothing, and the next fsync skips them. Everything after the last
   * checkpoint is therefore written again.
   *
   * @param base the sequence number that is expected first in the file
   */
  static End recover(Path path, long base, FileChannel channel, Disk disk) throws IOException {
    LogCheckpoint synced = LogCheckpoint.START;
    int version = LogHeader.VERSION;
    if (LogHeader.isComplete(channel, path)) {
      synced = LogCheckpoint.load(path, channel);
      version = LogHeader.version(channel);
    } else {
      channel.truncate(0);
    }
    if (synced.equals(LogCheckpoint.START)) {
      FileBytes.write(channel, LogHeader.encode(version), 0);
    }
    long size = channel.size();
    LogScanner scanner =
        new LogScanner(path, channel, synced.offset(), Math.max(base, synced.sequence() + 1));
    rewrite(scanner, channel);
    // The end of a file that an operator is replacing only looks like a torn tail.
    if (channel.size() != size) {
      throw new SetBackException(
          "another program is writing to log " + path + "; open it again when that has finished");
    }
    TornTail tail = scanner.tail();
    if (tail != null) {
      channel.truncate(scanner.offset());
    }
    channel.force(true);
    channel.position(scanner.offset());
    disk.forceDirectory(path.toRealPath().getParent());
    boolean hasGaps = version == LogHeader.VERSION_WITH_GAPS;
    return new End(scanner.nextSequence() - 1, scanner.offset(), tail, hasGaps);
  }

  private static void rewrite(LogScanner scanner, FileChannel channel) throws IOException {
    long at = scanner.offset();
    Frame frame = scanner.next(LogScanner.BLOCK_BYTES);
    while (frame != null) {
      FileBytes.write(channel, frame.bytes(), at);
      at = scanner.offset();
      frame = scanner.next(LogScanner.BLOCK_BYTES);
    }
  }
}
