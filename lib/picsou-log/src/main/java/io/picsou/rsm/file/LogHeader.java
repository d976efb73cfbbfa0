package io.picsou.rsm.file;

import io.picsou.log.FileBytes;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The fixed header of every log file: a magic string, the format version and four zero bytes. It
 * has no timestamp or writer ID, so that equal entries give equal files. Version 2 marks logs with
 * gaps.
 */
final class LogHeader {
  static final int BYTES = 16;
  static final int VERSION = 1;
  static final int VERSION_WITH_GAPS = 2;

  private static final byte[] MAGIC = "PICSOULG".getBytes(StandardCharsets.US_ASCII);

  private LogHeader() {}

  static ByteBuffer encode() {
    return encode(VERSION);
  }

  static ByteBuffer encode(int version) {
    return ByteBuffer.allocate(BYTES).put(MAGIC).putInt(version).putInt(0).flip();
  }

  /** The version of a file whose header {@link #isComplete}. */
  static int version(FileChannel channel) throws IOException {
    ByteBuffer found = ByteBuffer.allocate(BYTES);
    FileBytes.read(channel, found, 0);
    return found.getInt(MAGIC.length);
  }

  /**
   * Checks the start of a file.
   *
   * @return false if the header is not completely written yet: the log is empty
   * @throws RsmException if it is not a log file of this version
   */
  static boolean isComplete(FileChannel channel, Path path) throws IOException {
    long size = channel.size(); // Taken first, because a writer may fill the file after the read.
    ByteBuffer found = ByteBuffer.allocate(BYTES);
    FileBytes.read(channel, found, 0);
    found.flip();
    if (found.equals(encode()) || found.equals(encode(VERSION_WITH_GAPS))) {
      return true;
    }
    if (isUnfinished(found, size)) {
      return false;
    }
    if (found.limit() == BYTES && found.slice(0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC))) {
      throw RsmException.fatal(
          "%s: log format version %s, this program reads versions up to %s; use the program that wrote it"
              .formatted(path, found.getInt(MAGIC.length), VERSION_WITH_GAPS));
    }
    throw noHeader(path);
  }

  /** Only the checkpoint tells a log with a damaged header from a file of another format. */
  private static RsmException noHeader(Path path) throws IOException {
    Path log = Segments.logOf(path);
    Optional<NewestCheckpoint> checkpoint = NewestCheckpoint.of(log);
    if (checkpoint.isEmpty()) {
      return new UnknownFormatException(path);
    }
    if (!checkpoint.get().isText()) {
      return RsmException.fatal(
          path
              + " is not a Picsou log file (wrong bytes at its start); check file.path, or restore the file");
    }
    return RsmException.fatal(
        log.equals(path)
            ? "%s is a copy of text, not of records. Print it with cat, and give a connector file.format=lines"
                .formatted(log)
            : "%s has segments of text, not of records. Print them with cat %s/*.log, and give a FileSink file.format=lines"
                .formatted(log, log));
  }

  /**
   * Returns whether the file is what a crash during its creation leaves: a partial header, or
   * zeros.
   */
  private static boolean isUnfinished(ByteBuffer found, long fileSize) {
    boolean zeros = found.equals(ByteBuffer.allocate(found.limit()));
    boolean part = found.equals(encode().limit(found.limit()));
    return fileSize <= BYTES && (zeros || part);
  }
}
