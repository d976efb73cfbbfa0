package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Brings a log file into a state in which it can be appended to. */
final class LogRecovery {
  private LogRecovery() {}

  /**
   * Where a log ends.
   *
   * @param last the sequence of its last intact entry, 0 if it has none
   * @param offset where the next record goes, in bytes
   * @param tail what was cut off behind it, or null
   * @param hasGaps whether its header allows gaps
   */
  record End(long last, long offset, TornTail tail, boolean hasGaps) {}

  /**
   * Writes the header of a new file; finds the end of an old one and cuts a torn tail off. The
   * channel's position is at the end afterwards, and every entry up to there is on the disk.
   *
   * <p>After a failed sync the system may hold pages that the disk lacks, and call them clean: to
   * read them proves nothing, and the next sync skips them. So all that lies behind the last
   * checkpoint, which a sync had confirmed, is written again.
   */
  static End recover(Path path, FileChannel channel, Disk disk) throws IOException {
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
    LogScanner scanner = new LogScanner(path, channel, synced.offset(), synced.sequence() + 1);
    writeAgain(scanner, channel);
    channel.truncate(scanner.offset());
    channel.force(true);
    channel.position(scanner.offset());
    forceDirectory(path, disk);
    boolean hasGaps = version == LogHeader.VERSION_WITH_GAPS;
    return new End(scanner.nextSequence() - 1, scanner.offset(), scanner.tail(), hasGaps);
  }

  private static void writeAgain(LogScanner scanner, FileChannel channel) throws IOException {
    long at = scanner.offset();
    Frame frame = scanner.next(LogScanner.BLOCK_BYTES);
    while (frame != null) {
      FileBytes.write(channel, frame.bytes(), at);
      at = scanner.offset();
      frame = scanner.next(LogScanner.BLOCK_BYTES);
    }
  }

  /** Makes a new file's name durable; only POSIX systems let a directory be opened for that. */
  private static void forceDirectory(Path path, Disk disk) throws IOException {
    if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel directory = disk.open(path.toRealPath().getParent())) {
        directory.force(true);
      }
    }
  }
}
