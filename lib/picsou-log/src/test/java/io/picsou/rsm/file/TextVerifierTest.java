package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.log.FileBytes;
import io.picsou.rsm.EntryApplier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies copies that the sink's appliers have written. */
class TextVerifierTest {
  /** Each line has 12 bytes with its line feed. */
  private static final List<String> LINES =
      IntStream.range(100_001, 110_001).mapToObj(n -> "line " + n).toList();

  @TempDir private Path directory;
  private Path copy;

  @BeforeEach
  void nameCopy() {
    copy = directory.resolve("copy");
  }

  private static void write(EntryApplier applier, List<String> lines) throws InterruptedException {
    try (applier) {
      applier.apply(
          Frame.of(
              IntStream.range(0, lines.size())
                  .mapToObj(i -> Entry.of(i + 1L, lines.get(i).getBytes(UTF_8)))
                  .toList()));
      applier.flush();
    }
  }

  /** Writes segments with the bases 1, 4001 and 8001. */
  private void writeSegments() throws InterruptedException {
    write(LineSegments.open(copy, 48_000, Disk.LOCAL), LINES);
  }

  private String problemAfter(Path file, UnaryOperator<String> change) throws IOException {
    String original = Files.readString(file);
    Files.writeString(file, change.apply(original));
    Optional<String> problem = LogFiles.verifyText(copy).problem();
    Files.writeString(file, original);
    return problem.orElse("none");
  }

  private static String sha256(String text) {
    return HexFormat.of().formatHex(LogFiles.sha256().digest(text.getBytes(UTF_8)));
  }

  @Test
  void measuresLinesThatAreLongerThanABlock() throws Exception {
    int length = 2 * FileBytes.PIECE_BYTES + 5;
    write(LineApplier.open(copy, Disk.LOCAL), List.of("a\r", "x".repeat(length), "", "end"));
    String digest = sha256(Files.readString(copy));

    assertThat(LogFiles.isTextCopy(copy)).isTrue();
    assertThat(LogFiles.verifyText(copy))
        .isEqualTo(
            new TextReport(
                4, 1, 4, length + 9L, 1, length + 1L, digest, true, 0, Optional.empty()));
  }

  @Test
  void findsWhatContradictsTheCheckpoint() throws Exception {
    write(LineApplier.open(copy, Disk.LOCAL), LINES);

    assertThat(problemAfter(copy, text -> text.replace("line 105000\n", "")))
        .contains("line 10000 ends at byte 120000: it has only 119988 bytes");
    assertThat(problemAfter(copy, text -> text.replace("line 105000", "line\n105000")))
        .contains("is line 10001");
    assertThat(problemAfter(copy, text -> text.replace("line 105000\n", "line 105000\nextra\n")))
        .contains("does not match its checkpoint");
    assertThat(problemAfter(copy, text -> text.replace("line 100002", "LINE 100002")))
        .contains("checksum");
    assertThat(problemAfter(copy, text -> text.replace("line 109999", "LINE 109999")))
        .contains("checksum");
    assertThat(problemAfter(copy, text -> text.replace("line 105000", "LINE 105000")))
        .as("no checksum covers the middle")
        .isEqualTo("none");
  }

  @Test
  void bytesAfterTheCheckpointAreOnlyCounted() throws Exception {
    write(LineApplier.open(copy, Disk.LOCAL), List.of("one"));
    Files.writeString(copy, "two\nthr", APPEND);

    assertThat(LogFiles.verifyText(copy))
        .isEqualTo(new TextReport(1, 1, 1, 4, 4, 4, sha256("one\n"), true, 7, Optional.empty()));
  }

  @Test
  void anEmptyCopyMatchesItsCheckpoint() throws Exception {
    LineApplier.open(copy, Disk.LOCAL).close();

    assertThat(LogFiles.verifyText(copy))
        .isEqualTo(new TextReport(0, 0, 0, 0, 0, 0, sha256(""), true, 0, Optional.empty()));
  }

  @Test
  void segmentsGiveTheReportOfOneFileUntilTheyAreTrimmed() throws Exception {
    Path single = directory.resolve("single");
    write(LineApplier.open(single, Disk.LOCAL), LINES);
    writeSegments();

    assertThat(LogFiles.isTextCopy(copy)).isTrue();
    assertThat(LogFiles.verifyText(copy)).isEqualTo(LogFiles.verifyText(single));
    LogFiles.trim(copy, 5_000, 0);
    assertThat(LogFiles.verifyText(copy))
        .extracting(TextReport::first, TextReport::last, TextReport::problem)
        .containsExactly(4_001L, 10_000L, Optional.empty());
    assertThat(LogFiles.verifyText(Segments.file(copy, 8_001)))
        .extracting(TextReport::first, TextReport::last, TextReport::problem)
        .containsExactly(8_001L, 10_000L, Optional.empty());
  }

  @Test
  void eachSegmentMustLeadUpToTheNext() throws Exception {
    writeSegments();
    Path middle = Segments.file(copy, 4_001);

    assertThat(problemAfter(middle, text -> text.replace("line 105000\n", "")))
        .startsWith(middle + " ends at line 7999, but the next segment starts at line 8001");
    assertThat(problemAfter(middle, text -> text + "more")).contains("ends within line 8001");
    Files.delete(middle);
    assertThat(LogFiles.verifyText(copy).problem().orElseThrow())
        .contains("ends at line 4000, but the next segment starts at line 8001");
  }

  @Test
  void aNewSegmentMayLackItsCheckpoint() throws Exception {
    writeSegments();
    Files.createFile(Segments.file(copy, 10_001));

    assertThat(LogFiles.isTextCopy(copy)).isTrue();
    assertThat(LogFiles.verifyText(copy))
        .extracting(TextReport::last, TextReport::hasCheckpoint, TextReport::problem)
        .containsExactly(10_000L, true, Optional.empty());
  }

  @Test
  void onlyALogOfRecordsIsToBeRestoredForItsHeader() throws Exception {
    write(LineApplier.open(copy, Disk.LOCAL), LINES);
    assertThatThrownBy(() -> LogFiles.verify(copy)).hasMessageContaining("is a copy of text");

    Files.delete(LogCheckpoint.file(copy));
    assertThat(LogFiles.isTextCopy(copy)).isFalse();
    assertThatThrownBy(() -> LogFiles.verify(copy))
        .isInstanceOf(UnknownFormatException.class)
        .hasMessageNotContaining("restore");

    LogCheckpoint.START.save(copy, Disk.LOCAL);
    assertThat(LogFiles.isTextCopy(copy)).isFalse();
    assertThatThrownBy(() -> LogFiles.verify(copy)).hasMessageContaining("restore the file");
  }
}
