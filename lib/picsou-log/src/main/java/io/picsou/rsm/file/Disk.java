package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.picsou.log.FileBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/** The operations that change a log's files. Tests replace it to inject disk errors. */
interface Disk {
  Disk LOCAL = FileChannel::open;

  FileChannel open(Path file, OpenOption... options) throws IOException;

  /** Returns the type of a file's file system, such as ext4 or nfs4. */
  default String fileSystemType(Path file) throws IOException {
    return Files.getFileStore(file).type();
  }

  /** Prepares the existing files of a log, once its writer holds the lock. */
  default void adopt(Path log) throws IOException {}

  default void delete(Path file) throws IOException {
    Files.deleteIfExists(file);
  }

  /** Replaces a small file. A crash at any moment leaves the old content or the new one. */
  default void replace(Path file, String text) throws IOException {
    Path written = file.resolveSibling(file.getFileName() + ".new");
    try (FileChannel channel = open(written, CREATE, TRUNCATE_EXISTING, WRITE)) {
      FileBytes.write(channel, ByteBuffer.wrap(text.getBytes(ISO_8859_1)), 0);
      channel.force(false);
    } catch (IOException e) {
      Files.deleteIfExists(written);
      throw e;
    }
    Files.move(written, file, ATOMIC_MOVE);
  }

  /** Makes the names in a directory durable; only POSIX systems let it be opened for that. */
  default void forceDirectory(Path directory) throws IOException {
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel channel = open(directory)) {
        channel.force(true);
      }
    }
  }
}
