package io.picsou.it;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.picsou.rsm.etcd.internal.failover.RescueFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads the rescue files that commands have written to a directory. */
public final class RescueFiles {
  private RescueFiles() {}

  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(each -> each.toString().contains("picsou-rescue-")).toList();
    }
  }

  public static List<RescueFile.Entry> read(Path directory) throws IOException {
    List<RescueFile.Entry> entries = new ArrayList<>();
    for (Path file : list(directory)) {
      // A killed command may leave half a line. It has overwritten nothing then.
      String text = Files.readString(file, US_ASCII);
      text.substring(0, text.lastIndexOf('\n') + 1)
          .lines()
          .skip(1)
          .filter(line -> !line.equals(RescueFile.END))
          .map(RescueFile.Entry::parse)
          .forEach(entries::add);
    }
    return entries;
  }
}
