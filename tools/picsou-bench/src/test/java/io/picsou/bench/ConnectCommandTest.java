package io.picsou.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ConnectCommandTest {
  @ParameterizedTest
  @CsvSource({
    "--workers=0, --workers must be 1 to 99",
    "--pair-mbit=-1, pair-mbit: -1 is not between",
    "--rtt-ms=5000, rtt-ms: 5000 is not between",
    "--line-mbit=0.01, line-mbit: 0.01 is not between 0.1 and",
    "--source=etcd, --source must be generator or history",
    "--source=history --bytes=5, --bytes does not apply",
    "--linger-ms=-1, --linger-ms must not be negative",
    "--bytes=0, --bytes must be 1 to",
    "--members=3, --members needs --etcd",
    "--systems=MAKE_MIRROR, MAKE_MIRROR needs --etcd",
    "--etcd --rtt-ms=60, --rtt-ms does not apply to --etcd",
    "--etcd --systems=PACKED, --systems must be among",
    "--etcd --members=0, --members must be 1 to 9",
    "--etcd --bytes=7, --bytes must be 8 to",
    "--etcd --loads=-1, --loads must be",
    "--etcd --seconds=0, --seconds must be at least 1",
    "--etcd --give-up=0, --give-up must be at least 1",
    "--entries=9, --entries must be at least 10",
    "--rtt-ms=60 --profile=out, --profile cannot reach workers on a shaped network"
  })
  void rejectsInvalidArgumentsBeforeItStartsAnything(String arguments, String message) {
    StringWriter err = new StringWriter();

    int exitCode =
        new CommandLine(new ConnectCommand())
            .setErr(new PrintWriter(err, true))
            .execute(arguments.split(" "));

    assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).contains(message);
  }
}
