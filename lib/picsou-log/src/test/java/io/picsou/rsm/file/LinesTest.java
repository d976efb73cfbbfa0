package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.log.FileBytes;
import io.picsou.log.FileOffset;
import io.picsou.rsm.SetBackException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class LinesTest {
  @TempDir Path directory;
  private Path text;
  private Path copy;

  @BeforeEach
  void nameFiles() {
    text = directory.resolve("text");
    copy = directory.resolve("copy.log");
  }

  private LogFollower reader(FileOffset after) {
    return new LogFollower(
        text, FileFormat.LINES, after, FileReaderOptions.plain(FileLogReader.IfMissing.WAIT));
  }

  private static Frame line(long sequence, String payload) {
    return Frame.of(List.of(Entry.of(sequence, payload.getBytes(ISO_8859_1))));
  }

  static IntStream seeds() {
    return IntStream.range(0, 20);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("seeds")
  void theCopyIsIdenticalAcrossCrashes(int seed) throws Exception {
    Random random = new Random(seed);
    List<String> pieces =
        List.of("\n", "\n", "\r\n", "\r", "\0", "\377\300", "{}", "x".repeat(5000));
    StringBuilder content = new StringBuilder("\357\273\277");
    random.ints(80, 0, pieces.size()).forEach(i -> content.append(pieces.get(i)));
    Files.writeString(text, content + "\n", ISO_8859_1);
    CrashingDisk disk = new CrashingDisk();
    FileOffset committed = FileOffset.after(0);
    while (committed.position() < Files.size(text)) {
      disk.operationsLeft = random.nextInt(30);
      try (LogFollower reader = reader(committed);
          LineApplier applier = LineApplier.open(copy, disk)) {
        while (committed.position() < Files.size(text)) {
          Frame frame = reader.read(random.nextInt(9000), Logs.NOW);
          applier.apply(frame);
          applier.flush();
          committed = reader.offsetAfter(frame.first());
          disk.forceDirectory(directory); // A crash here resumes in the middle of the frame.
          committed = reader.offsetAfter(frame.last());
        }
      } catch (CrashingDisk.Crash e) {
        if (random.nextBoolean()) {
          disk.cutPower(random);
        }
      }
    }

    assertThat(copy).hasSameBinaryContentAs(text);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, LogScanner.BLOCK_BYTES - 1, LogScanner.BLOCK_BYTES, 700_000})
  void aLineIsReadOnlyWhenItsLineFeedArrives(int bytes) throws Exception {
    Files.writeString(text, "first\n" + "x".repeat(bytes));
    try (LogFollower reader = reader(FileOffset.after(1))) {
      assertThat(reader.read(100, Logs.NOW)).isNull();
      assertThat(reader.tail().bytes()).isEqualTo(bytes);
      Files.writeString(text, "\n", APPEND);

      Logs.assertSame(Logs.readAll(reader, 100), line(2, "x".repeat(bytes)).entries());
    }
  }

  @Test
  void findsALineFeedAtEveryPositionAmongAllOtherBytes() {
    byte[] bytes = new byte[27];
    for (int other = '\n' + 1; other < '\n' + 256; other++) {
      for (int at = 0; at < bytes.length; at++) {
        Arrays.fill(bytes, (byte) other);
        bytes[at] = '\n';

        assertThat(FileBytes.lineEnd(bytes, 0, bytes.length)).isEqualTo(at);
        assertThat(FileBytes.lineEnd(bytes, at + 1, bytes.length)).isEqualTo(bytes.length);
        assertThat(FileBytes.lineEnd(bytes, 0, at / 2)).isEqualTo(at / 2);
      }
    }
  }

  @Test
  void aLineAboveTheLimitFailsAfterTheEarlierOnes() throws Exception {
    try (RandomAccessFile file = new RandomAccessFile(text.toFile(), "rw");
        LogFollower reader = reader(FileOffset.after(0))) {
      file.writeBytes("a\n");
      file.setLength(LineScanner.MAX_LINE_BYTES + 3L);

      assertThat(reader.read(100, Logs.NOW).last()).isEqualTo(1);
      assertThatThrownBy(() -> reader.read(100, Logs.NOW)).hasMessageContaining("line 2 at byte 2");
    }
  }

  @Test
  void theWrongFormatNamesTheSetting() throws IOException {
    Logs.write(text, line(1, "a").entries());
    Files.writeString(copy, "{}\n");
    try (LogFollower lines = reader(FileOffset.after(0));
        FileLogReader records = FileLogReader.open(copy, 0)) {
      assertThatThrownBy(() -> lines.read(1, Logs.NOW)).hasMessageContaining("file.format=records");
      assertThatThrownBy(() -> records.read(1, Logs.NOW)).hasMessageContaining("file.format=lines");
    }
  }

  @Test
  void theSinkOverwritesNothingAndRefusesWhatIsNoLine() throws IOException {
    Files.writeString(copy, "same\nmine\n");
    try (LineApplier applier = LineApplier.open(copy, Disk.LOCAL)) {
      applier.apply(line(1, "same"));

      assertThatThrownBy(() -> applier.apply(line(2, "else"))).hasMessageContaining("line 2");
      assertThatThrownBy(() -> applier.apply(line(2, "a\nb"))).hasMessageContaining("line feed");
      assertThatThrownBy(() -> applier.apply(line(3, "a"))).hasMessageContaining("gap");
      assertThat(copy).hasContent("same\nmine\n");
      Files.writeString(copy, "");
      assertThatThrownBy(applier::keepUp).isInstanceOf(SetBackException.class);
    }
  }
}
