package io.picsou.connect.source.resilientdb;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of a replica's log files. Its name contains the time at which it was started or finished, and
 * its range of sequence numbers.
 *
 * @param last the last sequence number in it; -1 while it is being written, or if it has no
 *     messages
 */
record LogFile(Path path, long time, long last) {
  /** NAME_TIME_MIN_MAX_CHECKPOINT.log. */
  private static final Pattern NAME =
      Pattern.compile(".*_(\\d{1,18})_-?\\d+_(-?\\d+)_-?\\d+\\.+log");

  /** Only one file is written to at a time, and it is the last one. */
  private static final Comparator<LogFile> ORDER =
      Comparator.comparingLong(LogFile::time)
          .thenComparing(file -> file.last() < 0)
          .thenComparing(LogFile::path);

  /**
   * Returns the log files in a directory, in the order in which they were written. Returns none if
   * a file is renamed during the listing, because that file could be missed.
   */
  static List<LogFile> in(Path directory) throws IOException {
    List<LogFile> files = list(directory);
    return files.equals(list(directory)) ? files : List.of();
  }

  private static List<LogFile> list(Path directory) throws IOException {
    List<LogFile> files = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, "*.log")) {
      for (Path path : all) {
        Matcher name = NAME.matcher(path.getFileName().toString());
        if (name.matches()) {
          files.add(new LogFile(path, Long.parseLong(name.group(1)), lastSequence(name.group(2))));
        }
      }
    }
    files.sort(ORDER);
    return files;
  }

  /** Rejected messages count toward a file's range, so it can end at any number. */
  private static long lastSequence(String digits) {
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      return Long.MAX_VALUE;
    }
  }
}
