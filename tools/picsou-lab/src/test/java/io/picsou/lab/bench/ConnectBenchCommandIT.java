package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each system replicates a few entries through real Connect workers. */
@Tag("slow")
@Timeout(300)
class ConnectBenchCommandIT {
  @TempDir private Path directory;
  @TempDir private Path profile;

  private String run(String... more) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        Picsou.commandLine()
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(
                ("bench connect --data " + directory + " " + String.join(" ", more)).split(" "));
    assertThat(exitCode).as("%s%s", out, err).isZero();
    assertThat(err.toString())
        .contains("round 1 of 1: PACKED", "profiled round 1 of 1: MIRRORMAKER");
    assertThat(directory).isEmptyDirectory();
    return out.toString();
  }

  @Test
  void everySystemCarriesTheTopic() throws IOException {
    // More than fit into one packed record of the target topic.
    String entries = "--entries=20000";
    assertThat(
            run(
                    entries,
                    "--systems=PACKED,PICSOU,MIRRORMAKER",
                    "--rounds=1",
                    "--warm-up=0",
                    "--out=" + profile.resolve("raw.json"),
                    "--profile=" + profile)
                .lines())
        .anyMatch(line -> line.matches("median \\(range\\) +PACKED +PICSOU +MIRRORMAKER"))
        .anyMatch(line -> line.matches("entries/s( +[0-9,]+){3}"))
        .anyMatch(line -> line.matches("times MIRRORMAKER( +[0-9.]+){2} +1.0"));
    assertThat(profile.resolve("raw.json"))
        .content()
        .contains("--entries", "PACKED", "entries/s")
        .doesNotContain(directory.toString(), profile.toString());
    assertThat(RecordingFile.readAllEvents(profile.resolve("packed-sending.jfr"))).isNotEmpty();
    assertThat(profile.resolve("mirrormaker-receiving.jfr")).isNotEmptyFile();
  }
}
