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

    for (String system : List.of("PICSOU", "MIRRORMAKER", "MAKE_MIRROR")) {
      assertThat(out)
          .containsPattern("(?m)^" + system + " +50( +[0-9.]+){4}$")
          .containsPattern(system + ": paused [0-9.]+ s after a crash; the copy equals the source");
    }
    assertThat(out).contains("broker", "etcd-A0", "etcd-B0", "etcdctl", "worker-A", "worker-B");
    assertThat(out).containsPattern("(?m)^CPU s .* compilers ");
    assertThat(raw).content().contains("pause", "equalAfter").doesNotContain(directory.toString());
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
            "MIRRORMAKER: paused (over 25 s .* a worker|[0-9.]+ s .* Connect's leader) with 1 of 1")
        .containsPattern("PICSOU: paused [0-9.]+ s .* 1 of 1 active appliers; the copy equals");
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
