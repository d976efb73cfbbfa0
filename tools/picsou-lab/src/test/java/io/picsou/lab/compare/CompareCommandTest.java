package io.picsou.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The command's input and its verification. No process is started. */
class CompareCommandTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "missing.log, missing.log is not a readable file",
    "src, src is not a readable file",
    "pom.xml --bytes=100, --bytes does not apply",
    "--bytes=79, --bytes must be 80 to",
    "--lines=0, --lines must be at least 1",
    "--load=0, --load must be 1 to",
    "--rounds=0, --rounds must be at least 1",
    "--replication-factor=2, must be 1 or 3",
    "--topic-prefix=a/b, --topic-prefix must have",
    "--page=missing/page.html, in an existing directory",
    "--out=src, in an existing directory",
    "--command-config=missing.properties, missing.properties"
  })
  void invalidOptionsAreRefusedAtOnce(String arguments, String error) {
    StringWriter err = new StringWriter();

    int exitCode =
        Picsou.commandLine()
            .setErr(new PrintWriter(err, true))
            .execute(("compare " + arguments).split(" "));

    assertThat(exitCode).isEqualTo(2);
    assertThat(err.toString()).contains(error);
  }

  @Test
  void onlyTheConnectionOfAClientsFileIsUsed() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("client.properties"),
            "\uFEFFbootstrap.servers=b:9093\r\nsecurity.protocol=sasl_ssl \r\nsasl.jaas.config=secret\r\nacks=1\r\n");

    ClientSettings client =
        ClientSettings.of(
            CommandLine.populateCommand(new CompareOptions(), "--command-config=" + file));

    assertThat(client.bootstrap()).isEqualTo("b:9093");
    assertThat(client.connection())
        .isEqualTo(Map.of("security.protocol", "sasl_ssl", "sasl.jaas.config", "secret"));
    assertThat(client.usesTls()).isTrue();
    assertThat(client.toString()).doesNotContain("secret");
  }

  @Test
  void aChangedAndALongerCopyAreFound() throws IOException {
    Path log = Files.writeString(directory.resolve("log"), "a\nb\n");
    List<Path> files =
        List.of(
            Files.writeString(directory.resolve("0"), "a\nb\n"),
            Files.writeString(directory.resolve("1"), "a\nc\n"),
            Files.writeString(directory.resolve("2"), "a\nb\nb\n"));

    assertThat(new Copies(files, () -> {}, () -> "").differences(log))
        .containsExactly(
            "the copy of receiver 1 differs at byte 2", "the copy of receiver 2 differs at byte 4");
  }
}
