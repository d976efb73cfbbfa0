package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.READ;

import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs a log on behalf of a reader, which cannot know what the writer has synced. That needs no
 * permission to write. Not thread-safe.
 */
final class ReaderSync {
  private static final Logger LOG = LoggerFactory.getLogger(ReaderSync.class);

  /** The errors of a file system without fsync. Java reports only their text. */
  private static final Pattern UNSUPPORTED =
      Pattern.compile("Invalid argument|Bad file descriptor|[Nn]ot (supported|implemented)");

  /**
   * The errors of a failed disk: EIO in the words of glibc and of musl, and EROFS. ext4 returns the
   * latter after a fault has made it read-only, but not on a healthy read-only mount.
   */
  private static final Pattern DISK_FAULT =
      Pattern.compile("Input/output error|I/O error|Read-only file system");

  private final Path log;
  private final Disk disk;
  private boolean hasWarned;
  private RsmException failure;

  ReaderSync(Path log, Disk disk) {
    this.log = log;
    this.disk = disk;
  }

  /** Opens a file of the log for reading, and makes its name durable. */
  FileChannel open(Path file) throws IOException {
    forceName(file);
    return disk.open(file, READ);
  }

  /** Makes the name of a file durable, where that is possible. */
  void forceName(Path file) throws IOException {
    try {
      disk.forceDirectory(file.toRealPath().getParent());
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      // A reader may lack the permission to list the directory.
      LOG.debug("The directory of {} cannot be synced", file, e);
    }
  }

  /**
   * Makes everything durable that was read from a file.
   *
   * @param first the first entry that waits for this sync
   */
  void force(FileChannel channel, long first) throws IOException {
    try {
      channel.force(false);
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      if (!isUnsupported(e)) {
        failure =
            new RsmException(
                ("cannot sync %s: %s. Entries from %s on may not be durable, so they are not sent."
                        + " Repair the disk, restart the log's writer, and then restart the task")
                    .formatted(log, e, first),
                false,
                e);
        throw failure;
      }
      if (!hasWarned) {
        hasWarned = true;
        LOG.warn(
            "{} is read without fsync, which its file system does not support: {}",
            log,
            e.getMessage());
      }
    }
  }

  /** Repeats the failure of an earlier sync, because a second one would not repeat its work. */
  void throwFailure() {
    if (failure != null) {
      throw failure;
    }
  }

  static boolean isDiskFault(String text) {
    return DISK_FAULT.matcher(text).find();
  }

  /** The text may be translated, so a read-only mount excuses any error but a known disk fault. */
  private boolean isUnsupported(IOException e) {
    String text = String.valueOf(e.getMessage());
    try {
      return UNSUPPORTED.matcher(text).find()
          || (!isDiskFault(text) && Files.getFileStore(log).isReadOnly());
    } catch (IOException unknownMount) {
      return false;
    }
  }
}
