package io.picsou.cli;

import static io.picsou.cli.CommandRun.picsou;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads edited rescue files into a real cluster. */
class RescueCommandIT {
  @TempDir private Path directory;

  private Path file(String entries) throws IOException {
    String text = "picsou rescue file v2\n" + entries;
    return Files.writeString(
        directory.resolve("rescue.txt"), text.replace("\n", "\r\n"), StandardCharsets.UTF_16);
  }

  @Test
  void loadsTheLastWritesOfACompleteFile() throws IOException {
    try (EtcdCluster cluster = EtcdCluster.start(directory.resolve("a"), 1, "--max-txn-ops=3");
        EtcdClient client = cluster.client(0)) {
      String entries =
          """
          diverged put /order ordered
          diverged put /gone 1
          # diverged put /unwanted 1
          diverged put /city Zürich  # corrected
          diverged put /order cancelled
          diverged delete /gone
          diverged put /empty
          """;
      assertThat(picsou(2, "rescue", file(entries), cluster.endpoints())).contains("cut short");
      assertThat(client.content()).isEmpty();
      assertThat(picsou(0, "rescue", file(entries + "end"), cluster.endpoints()))
          .isEqualToIgnoringNewLines("Loaded 4 of 6 entries. Conflicts: 0. Skipped: 2.");
      assertThat(client.content())
          .isEqualTo(Map.of("/order", "cancelled", "/city", "Zürich", "/empty", ""));
    }
  }

  @Test
  void warnsOnlyIfAKeyGoesToAStandby() throws IOException {
    try (EtcdCluster primary = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster standby = EtcdCluster.start(directory.resolve("b"), 1);
        EtcdClient client = standby.client(0)) {
      String a = primary.endpoints();
      String b = standby.endpoints();
      picsou(0, "mirror", a, b, "--prefix=/app/", "--until-synced");
      Path file = file("diverged put /app/k 1\ndiverged put /app/l 2\nend\n");
      assertThat(picsou(0, "rescue", file, a)).doesNotContain("warning");
      assertThat(picsou(0, "rescue", file, b, "--to-prefix=/review")).doesNotContain("warning");
      assertThat(picsou(0, "rescue", file, b)).containsOnlyOnce("is a standby");
      client.deletePrefix("picsou/mirror/picsou/role/");
      assertThat(picsou(0, "rescue", file, b)).containsOnlyOnce("is a standby");
    }
  }
}
