package io.picsou.it.golden;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Locates the golden files. */
final class Golden {
  /** The argument source of a test that runs once for the directory of each release. */
  static final String RELEASES = "io.picsou.it.golden.Golden#releases";

  static final String SINCE_1_2_0 = "io.picsou.it.golden.Golden#releasesSince120";

  static final String SINCE_1_3_0 = "io.picsou.it.golden.Golden#releasesSince130";
  static final String SINCE_1_4_0 = "io.picsou.it.golden.Golden#releasesSince140";
  static final String SINCE_1_5_0 = "io.picsou.it.golden.Golden#releasesSince150";
  static final String SINCE_1_6_0 = "io.picsou.it.golden.Golden#releasesSince160";

  static final Path ROOT = Path.of("src", "test", "resources", "golden");

  private Golden() {}

  static List<Path> releases() throws IOException {
    try (Stream<Path> files = Files.list(ROOT)) {
      return files.filter(Files::isDirectory).sorted().toList();
    }
  }

  static List<Path> releasesSince120() throws IOException {
    return releases().stream()
        .filter(release -> !release.endsWith("1.0.0") && !release.endsWith("1.1.0"))
        .toList();
  }

  static List<Path> releasesSince130() throws IOException {
    return releasesSince120().stream().filter(release -> !release.endsWith("1.2.0")).toList();
  }

  static List<Path> releasesSince140() throws IOException {
    return releasesSince130().stream().filter(release -> !release.endsWith("1.3.0")).toList();
  }

  static List<Path> releasesSince150() throws IOException {
    return releasesSince140().stream().filter(release -> !release.endsWith("1.4.0")).toList();
  }

  static List<Path> releasesSince160() throws IOException {
    return releasesSince150().stream().filter(release -> !release.endsWith("1.5.0")).toList();
  }

  /**
   * Returns the first of the releases that have the same recording.
   *
   * @param recording a file, or a directory of files
   */
  static List<Path> distinct(List<Path> releases, String recording) throws IOException {
    Map<String, Path> byContent = new LinkedHashMap<>();
    for (Path release : releases) {
      Path path = release.resolve(recording);
      StringBuilder content = new StringBuilder();
      for (Path file : Files.isDirectory(path) ? dataFiles(path) : List.of(path)) {
        content.append(file.getFileName()).append(Files.readString(file, ISO_8859_1));
      }
      byContent.putIfAbsent(content.toString(), release);
    }
    return List.copyOf(byContent.values());
  }

  /** Returns the files of a directory by name, without locks and settings. */
  static List<Path> dataFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> !file.toString().matches(".*\\.(lock|properties)"))
          .sorted()
          .toList();
    }
  }

  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    for (Path file : dataFiles(from)) {
      if (Files.isDirectory(file)) {
        copy(file, to.resolve(file.getFileName()));
      } else {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }

  /** Returns a file that not every release has, from those that have it. */
  static List<Path> filesNamed(String name) throws IOException {
    return releases().stream().map(each -> each.resolve(name)).filter(Files::exists).toList();
  }
}
