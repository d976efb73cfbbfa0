package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each system replicates a short load from one real etcd to another. */
@Tag("slow")
@Timeout(600)
class ConnectEtcdIT {
  @TempDir private Path directory;

  @Test
  void everySystemSurvivesTheCrashAndEndsWithAnEqualCopy(@TempDir Path results) {
    Path raw = results.resolve("raw.json");
    String out = run("--members=1 --exactly-once --give-up=180 --seconds=2 --out=" + raw);

    assertThat(out).containsPattern("(?m)^median \\(range\\) +PICSOU +MIRRORMAKER +MAKE_MIRROR$");
    for (String metric : List.of("writes/s", "median age s", "max age s", "equal after s")) {
      assertThat(out).containsPattern("(?m)^load 50: " + metric + "( +[0-9.]+){3}$");
    }
    assertThat(out).containsPattern("(?m)^pause s( +[0-9.]+){3}$").doesNotContain("run ended");
    assertThat(out).contains("broker", "etcd-A0", "etcd-B0", "etcdctl", "worker-A", "worker-B");
    assertThat(out).contains("CPU s of compilers");
    assertThat(raw)
        .content()
        .contains("pause s", "equal after s")
        .doesNotContain(directory.toString());
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void onlyPicsouResumesBeforeConnectReassignsTheTasksOfALostWorker() {
    String out =
        run(
            "--systems=MIRRORMAKER,PICSOU --workers=3 --rebalance-delay-ms=300000 --give-up=25"
                + " --seconds=5 --java=-XX:TieredStopAtLevel=1");

    assertThat(out)
        .containsPattern(
            "MIRRORMAKER in round 1: (It paused for over 25 s|It lost Connect's leader with 1 of 1)")
        .containsPattern("PICSOU in round 1: It lost .* 1 of 1 active appliers")
        .containsPattern("(?m)^pause s +\\S+ +[0-9.]+$")
        .doesNotContainPattern("PICSOU .* the run ended there");
  }

  private String run(String options) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String command = "bench connect --etcd --loads=50 --rounds=1 --warm-up=0 --data=" + directory;
    int exitCode =
        Picsou.commandLine()
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute((command + " " + options).split(" "));
    assertThat(exitCode).as("%s%s", out, err).isZero();
    return out.toString();
  }
}
