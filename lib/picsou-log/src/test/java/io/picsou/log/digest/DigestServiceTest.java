package io.picsou.log.digest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.connect.WorkerMessage;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.log.FileOffset;
import io.picsou.log.ResumableFileReader;
import io.picsou.log.digest.LogIndex.Extent;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.file.FileConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.config.AbstractConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Asks about real files, as the command does. */
@Timeout(60)
class DigestServiceTest {
  private static final long KEY = 42;

  @TempDir private Path directory;

  @Test
  void aRotatedLogIsNumberedFromItsReadersOffsetUpToAHole() throws Exception {
    Files.writeString(file("app.log.5"), lines(1, 10));
    gzip(file("app.log.3.gz"), lines(21, 30));
    gzip(file("app.log.2.gz"), lines(31, 40));
    Files.writeString(file("app.log.1"), lines(41, 50));
    Files.writeString(file("app.log"), lines(51, 60));
    FileConfig log =
        config(
            "app.log",
            Map.of(
                "file.rotated.pattern",
                file("app.log*").toString(),
                "file.rotated.names",
                "{file}.{down:1}"));
    FileOffset offset;
    Map<String, Object> fields;
    try (ResumableFileReader reader =
        log.openReader(FileOffset.after(44), Map.of("file", "app.log.1", "line", 5))) {
      offset = reader.offsetAfter(reader.read(1 << 20, Duration.ofSeconds(30)).first());
      fields = reader.offsetFields();
    }
    Files.writeString(file("copy"), lines(1, 60));

    DigestReport rotated = ask(() -> log.snapshot(offset, fields), 20, 35, 60);
    DigestReport copy = ask(config("copy", Map.of()), 20, 35, 60);

    assertThat(rotated.extent()).isEqualTo(new Extent(21, 60, 0));
    assertThat(range(rotated, 20, 35)).isEqualTo(range(copy, 20, 35));
    assertThat(range(rotated, 35, 60)).isEqualTo(range(copy, 35, 60));
  }

  @Test
  void segmentsOfTextMayBeTrimmedAndCompressed() throws Exception {
    Files.createDirectory(file("copy"));
    gzip(file("copy/00000000000000000001.log.gz"), lines(1, 5));
    Files.createFile(file("copy/00000000000000000011.log.previous"));
    gzip(file("copy/00000000000000000011.log.gz"), lines(11, 20));
    Files.writeString(file("copy/00000000000000000021.log"), lines(21, 25) + "26");
    Files.writeString(file("log"), lines(1, 30));

    DigestReport copy = ask(config("copy", Map.of()), 10, 25);

    assertThat(copy.extent()).isEqualTo(new Extent(11, 25, 2));
    assertThat(range(copy, 10, 25)).isEqualTo(range(ask(config("log", Map.of()), 10, 25), 10, 25));
  }

  @Test
  void recordsEndAtTheFirstDamagedOne() throws Exception {
    FileConfig whole = records("whole", "0");
    FileConfig segments = records("segments", "200");
    assertThat(range(ask(segments, 0, 30), 0, 30)).isEqualTo(range(ask(whole, 0, 30), 0, 30));

    byte[] bytes = Files.readAllBytes(file("whole"));
    bytes[16 + 7 * (24 + 4) + 25] ^= 1;
    Files.write(file("whole"), bytes);

    assertThat(ask(whole).extent().last()).isEqualTo(7);
  }

  @Test
  void onlyTheFilesOfARunningTaskAreRead() throws Exception {
    FileConfig log = config("log", Map.of());
    DigestService.Files files = () -> log.snapshot(FileOffset.after(0), Map.of());
    try (DigestService unused = DigestService.open(Map.of("name", "other"), 0, files, () -> 0)) {
      assertThat(DigestService.answer(request(List.of(0L)))).isEmpty();
    }
    DigestService.open(Map.of("name", "reader"), 0, files, () -> 0).close();
    assertThat(DigestService.answer(request(List.of(0L)))).isEmpty();
    try (DigestService unused = DigestService.open(Map.of("name", "reader"), 0, files, () -> 0)) {
      assertThat(DigestService.answer(request(List.of()))).as("a task that has moved").isEmpty();
    }
  }

  private FileConfig records(String name, String segmentBytes) throws InterruptedException {
    FileConfig config =
        config(name, Map.of(FileConfig.FORMAT, "records", FileConfig.SEGMENT_BYTES, segmentBytes));
    try (EntryApplier log = config.openApplier()) {
      log.apply(
          Frame.of(
              LongStream.rangeClosed(1, 30)
                  .mapToObj(number -> Entry.of(number, new byte[] {1, 2, 3, (byte) number}))
                  .toList()));
      log.flush();
    }
    return config;
  }

  private static DigestReport ask(FileConfig file, long... entries) {
    return ask(() -> file.snapshot(FileOffset.after(0), Map.of()), entries);
  }

  private static DigestReport ask(DigestService.Files files, long... entries) {
    try (DigestService unused = DigestService.open(Map.of("name", "reader"), 0, files, () -> 0)) {
      while (true) {
        for (DigestReport sent : DigestService.answer(request(List.of(0L), entries))) {
          DigestReport report = DigestReport.of(WorkerMessage.parse(sent.toMessage().toString()));
          assertThat(report.error()).isEmpty();
          if (report.extent() != null && report.hashes().size() == entries.length) {
            return report;
          }
        }
      }
    }
  }

  private static DigestRequest request(List<Long> replicas, long... entries) {
    TreeSet<Long> wanted = new TreeSet<>(LongStream.of(entries).boxed().toList());
    return DigestRequest.of(
        new DigestRequest("reader", KEY, new TreeSet<>(replicas), wanted, false).toMessage());
  }

  private static long range(DigestReport report, long before, long last) {
    return new PrefixHash(KEY)
        .ofRange(report.hashes().get(before), report.hashes().get(last), last - before);
  }

  private FileConfig config(String name, Map<String, String> more) {
    Map<String, String> settings =
        new HashMap<>(Map.of(FileConfig.PATH, file(name).toString(), FileConfig.FORMAT, "lines"));
    settings.putAll(more);
    boolean isWritten = more.containsKey(FileConfig.SEGMENT_BYTES);
    return new FileConfig(
        new AbstractConfig(
            isWritten ? FileConfig.applierSettings() : FileConfig.readerSettings(),
            settings,
            false));
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private static String lines(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(number -> "line " + number + "\n")
        .collect(Collectors.joining());
  }

  private static void gzip(Path file, String text) throws IOException {
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(text.getBytes(UTF_8));
    }
  }
}
