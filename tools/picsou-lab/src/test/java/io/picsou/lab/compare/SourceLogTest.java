package io.picsou.lab.compare;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SourceLogTest {
  @TempDir private Path directory;

  private SourceLog create(String... arguments) throws IOException {
    CompareOptions options = CommandLine.populateCommand(new CompareOptions(), arguments);
    return SourceLog.create(directory.resolve("log"), options);
  }

  private String own(String text) throws IOException {
    return Files.writeString(directory.resolve("own"), text, ISO_8859_1).toString();
  }

  @Test
  void generatedLinesAreJsonOfTheGivenSize() throws IOException {
    SourceLog log = create("--lines=50", "--bytes=80");

    assertThat(log).isEqualTo(new SourceLog(log.file(), 50, 4000, 80));
    List<String> lines = Files.readAllLines(log.file());
    assertThat(new ObjectMapper().readTree(lines.get(49)).get("order").asInt()).isEqualTo(50);
  }

  /** The lines are empty, or longer than the buffer, or have carriage returns and no encoding. */
  @Test
  void everyByteOfTheUsersLogIsKept() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      StringBuilder text = new StringBuilder();
      int lines = 1 + random.nextInt(8);
      for (int line = 0; line < lines; line++) {
        int size = List.of(0, 1, 100, 65_535, 70_000).get(random.nextInt(5));
        text.append(String.valueOf("a\r\tÿ".charAt(random.nextInt(4))).repeat(size)).append('\n');
      }

      SourceLog log = create(own(text.toString()));

      assertThat(log.lines()).isEqualTo(lines);
      assertThat(log.file()).hasBinaryContent(text.toString().getBytes(ISO_8859_1));
    }
  }

  @Test
  void theLoadOfLargeLinesIsLimited() {
    CompareOptions options = new CompareOptions();

    assertThat(new SourceLog(directory, 1000, 200_000, 200).load(options)).isEqualTo(100);
    assertThat(new SourceLog(directory, 200, 200_000_000, 1_000_000).load(options)).isEqualTo(5);
    assertThat(new SourceLog(directory, 2, 30_000_000, 15_000_000).load(options)).isEqualTo(1);
  }

  @Test
  void aLastLineGetsItsLineFeed() throws IOException {
    assertThat(Files.readString(create(own("a\r\nb")).file())).isEqualTo("a\r\nb\n");
  }

  @Test
  void aResetLeavesOnlyTheBacklog() throws IOException {
    SourceLog log = create(own("a\nb\nc\n"), "--lines=2");
    Files.writeString(log.file(), "load\n", APPEND);

    log.reset();

    assertThat(Files.readString(log.file())).isEqualTo("a\nb\n");
  }

  @Test
  void whatIsNoTextLogIsRefused() {
    assertThatThrownBy(() -> create(own("\037\213\010\0"))).hasMessageContaining("compressed");
    assertThatThrownBy(() -> create(own(""))).hasMessageEndingWith("own is empty");
    assertThatThrownBy(() -> create(own("a\n" + "b".repeat(SourceLog.MAX_LINE_BYTES))))
        .hasMessageStartingWith("Line 2 of");
  }
}
