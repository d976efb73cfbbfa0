package io.picsou.rsm.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;

/**
 * The local disk, on which the files of a copy are private, unless they have chosen permissions.
 */
final class PermissionsDisk implements Disk {
  static final String SETTING = "file.permissions";

  private static final String MODE = "unix:mode";

  /** New files stay private, and existing ones keep their mode. */
  private static final int UNCHANGED = -1;

  private final int mode;

  private PermissionsDisk(int mode) {
    this.mode = mode;
  }

  /**
   * Returns the disk for a value of the setting.
   *
   * @throws ConfigException if the value is invalid
   */
  static Disk of(String value) {
    boolean isPosix = FileSystems.getDefault().supportedFileAttributeViews().contains("unix");
    if (value == null || value.isEmpty()) {
      return isPosix ? new PermissionsDisk(UNCHANGED) : LOCAL;
    }
    if (!isPosix) {
      throw new ConfigException(SETTING, value, "this system has no POSIX permissions");
    }
    if (value.matches("0?[67][0-7]{2}")) {
      return new PermissionsDisk(Integer.parseInt(value, 8));
    }
    if (value.matches("rw[x-]([r-][w-][x-]){2}")) {
      return new PermissionsDisk(
          Integer.parseInt(value.replaceAll("[rwx]", "1").replace('-', '0'), 2));
    }
    throw new ConfigException(
        SETTING,
        value,
        "must be a mode such as 640 or rw-r-----, with which the owner can read and write");
  }

  @Override
  public FileChannel open(Path file, OpenOption... options) throws IOException {
    if (!List.of(options).contains(StandardOpenOption.CREATE)) {
      return FileChannel.open(file, options);
    }
    // Nobody else may open a new file before it has its permissions.
    FileChannel channel =
        FileChannel.open(
            file,
            Set.of(options),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try {
      change(file, mode);
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public void adopt(Path log) throws IOException {
    change(LogLocks.file(log), mode);
    if (Files.isDirectory(log)) {
      // Whoever may read the segments may enter their directory.
      change(log, mode | ((mode & 0444) >> 2));
      for (long base : Segments.bases(log)) {
        change(Segments.file(log, base), mode);
      }
    }
  }

  /** Keeps the special bits, such as the one by which files inherit the group of a directory. */
  private static void change(Path path, int permissions) throws IOException {
    if (permissions == UNCHANGED) {
      return;
    }
    try {
      int old = (Integer) Files.getAttribute(path, MODE);
      if ((old & 0777) != permissions) {
        Files.setAttribute(path, MODE, (old & 07000) | permissions);
      }
    } catch (NoSuchFileException e) {
      // A trim has deleted it.
    } catch (IOException e) {
      throw new IOException("cannot apply " + SETTING + ": " + e.getMessage(), e);
    }
  }
}
