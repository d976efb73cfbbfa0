package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ConnectBenchCommandTest {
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
    "--load=1 --seconds=9, must give at least 10 entries",
    "--out=missing/raw.json, --out must name a file in an existing directory",
    "--entries=9, --entries must be at least 10",
    "--loss-percent=11, loss-percent: 11 is not between 0 and 10",
    "--loss-percent=-0.1, loss-percent: -0.1 is not between",
    "--loss-percent=NaN, loss-percent: NaN is not between",
    "--congestion-control=B-R, is not a name such as cubic or bbr",
    "--etcd --loss-percent=1, --loss-percent does not apply to --etcd",
    "--etcd --workers=0, --workers must be 1 to 99",
    "--etcd --runs=0, --runs must be at least 1",
    "--etcd --rebalance-delay-ms=-1, --rebalance-delay-ms must not be negative",
    "--exactly-once, --exactly-once needs --etcd"
  })
  void rejectsInvalidArgumentsBeforeItStartsAnything(String arguments, String message) {
    StringWriter err = new StringWriter();

    int exitCode =
        new CommandLine(new ConnectBenchCommand())
            .setErr(new PrintWriter(err, true))
            .execute(arguments.split(" "));

    assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).contains(message);
  }
}
