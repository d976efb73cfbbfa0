package io.picsou.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands whose standard output is a full device, or a pipe that its reader has closed. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class LostOutputIT {
  @TempDir static Path directory;

  private static ProcessBuilder picsou(String arguments) {
    return new ProcessBuilder(PicsouProcess.command(List.of(arguments.split(" ", -1))))
        .directory(directory.toFile());
  }

  private static String errors(Process process) throws IOException {
    return new String(process.getErrorStream().readAllBytes(), UTF_8);
  }

  @BeforeAll
  static void writeLog() throws Exception {
    Path lines = directory.resolve("lines.txt");
    Files.write(lines, IntStream.range(0, 50_000).mapToObj(i -> "line " + i).toList());
    assertThat(picsou("log append a.log").redirectInput(lines.toFile()).start().waitFor()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"log cat a.log", "log stat a.log", "--version"})
  void aFullDiskFailsTheCommand(String arguments) throws Exception {
    Process process = picsou(arguments).redirectOutput(new File("/dev/full")).start();

    assertThat(errors(process)).containsOnlyOnce("The standard output is incomplete: ");
    assertThat(process.waitFor()).isOne();
  }

  @Test
  void aClosedPipeIsNoFailure() throws Exception {
    Process process = picsou("log cat a.log").start();
    process.getInputStream().close();

    assertThat(errors(process)).doesNotContain("incomplete", "Exception");
    assertThat(process.waitFor()).isZero();
  }
}
