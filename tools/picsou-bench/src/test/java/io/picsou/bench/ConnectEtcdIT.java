package io.picsou.bench;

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
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String options = "--members=1 --loads=50 --seconds=2 --rounds=1 --warm-up=0 --out=" + raw;

    int exitCode =
        Picsou.commandLine()
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(("bench connect --etcd " + options + " --data=" + directory).split(" "));

    assertThat(exitCode).as("%s%s", out, err).isZero();
    for (String system : List.of("PICSOU", "MIRRORMAKER", "MAKE_MIRROR")) {
      assertThat(out.toString())
          .containsPattern("(?m)^" + system + " +50( +[0-9.]+){4}$")
          .containsPattern(system + ": paused [0-9.]+ s after a crash; the copy equals the source");
    }
    assertThat(out.toString())
        .contains("broker", "etcd-A0", "etcd-B0", "etcdctl", "worker-A", "worker-B");
    assertThat(raw).content().contains("pause", "equalAfter").doesNotContain(directory.toString());
    assertThat(directory).isEmptyDirectory();
  }
}
