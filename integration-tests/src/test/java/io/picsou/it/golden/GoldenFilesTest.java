package io.picsou.it.golden;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.file.FileApplier;
import io.picsou.rsm.file.FileConfig;
import io.picsou.rsm.file.FileLogReader;
import io.picsou.standby.failover.RescueFile;
import io.picsou.standby.failover.RescueFile.Kind;
import io.picsou.standby.failover.RescueReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The local files of all releases: log files with their checkpoints, and rescue files. */
class GoldenFilesTest {
  private static final List<Integer> LOG_VERSIONS = List.of(1, 2);

  @TempDir private Path directory;

  private static String log(int version) {
    return "version-" + version + ".log";
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void logFilesAreRead(Path release) throws InterruptedException {
    for (int version : LOG_VERSIONS) {
      List<Entry> entries = new ArrayList<>();
      try (FileLogReader reader = FileLogReader.open(release.resolve(log(version)), 0)) {
        while (reader.offset() < release.resolve(log(version)).toFile().length()) {
          entries.addAll(reader.read(1 << 20, Duration.ofSeconds(10)).entries());
        }
      }

      assertThat(entries).usingRecursiveComparison().isEqualTo(Samples.entries(version));
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void aWriterResumesAfterTheLastEntry(Path release) throws IOException {
    for (int version : LOG_VERSIONS) {
      for (String name : List.of(log(version), log(version) + ".checkpoint")) {
        Files.copy(release.resolve(name), directory.resolve(name));
      }
      try (FileApplier writer = FileApplier.open(directory.resolve(log(version)))) {
        assertThat(writer.applied()).isEqualTo(Samples.entries(version).get(3).sequence());
        assertThat(writer.cutTail()).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void theSameEntriesMakeTheSameLogFiles(Path release) {
    for (int version : LOG_VERSIONS) {
      Samples.writeLogFile(directory.resolve(log(version)), version);

      for (String name : List.of(log(version), log(version) + ".checkpoint")) {
        assertThat(directory.resolve(name)).hasSameBinaryContentAs(release.resolve(name));
      }
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void rescueFilesAreRead(Path release) throws IOException {
    List<RescueFile.Entry> entries = new ArrayList<>();
    Path file = release.resolve("rescue.txt");
    try (RescueReader reader = new RescueReader(file.toString(), Files.newInputStream(file))) {
      for (RescueFile.Entry entry = reader.next(); entry != null; entry = reader.next()) {
        entries.add(entry);
      }
    }

    assertThat(entries)
        .containsExactlyInAnyOrder(
            new RescueFile.Entry(Kind.DIVERGED, bytes("/shop/a"), null),
            new RescueFile.Entry(Kind.DIVERGED, bytes("/shop/late key"), bytes("100% é")),
            new RescueFile.Entry(Kind.LEASED, bytes("/shop/session"), bytes("open")));
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_2_0)
  void trimmedSegmentsAreReadAndWrittenAlike(Path release) throws Exception {
    Path segments = release.resolve("segments");
    List<Entry> entries = new ArrayList<>();
    try (FileLogReader reader = FileLogReader.open(segments, 2)) {
      while (entries.size() < 2) {
        entries.addAll(reader.read(1 << 20, Duration.ofSeconds(10)).entries());
      }
    }
    Samples.writeTrimmedSegments(directory);

    assertThat(entries).usingRecursiveComparison().isEqualTo(Samples.entries(1).subList(2, 4));
    assertThat(segments).isDirectoryContaining("glob:**.previous");
    for (Path file : Golden.dataFiles(segments)) {
      assertThat(directory.resolve(file.getFileName())).hasSameBinaryContentAs(file);
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_2_0)
  void aTextCopyResumesAtItsCheckpoint(Path release) throws IOException {
    Golden.copy(release.resolve("text"), directory);
    Map<String, String> settings =
        Map.of("file.path", directory.resolve("copy.txt").toString(), "file.format", "lines");
    FileConfig config = new FileConfig(new AbstractConfig(FileConfig.applierSettings(), settings));

    try (EntryApplier writer = config.openApplier()) {
      assertThat(writer.applied()).isEqualTo(3);
    }
  }
}
