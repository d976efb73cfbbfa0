package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.Etcdctl;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the scripts of examples/production with setups that differ from that of the guide. */
@Tag("slow")
@Tag("newer-etcd")
class ProductionScriptsIT {
  private static final long BUMP = 1_000_000_000_000L;

  @TempDir private Path directory;
  private ProductionScripts scripts;

  @BeforeEach
  void createScripts() {
    scripts = new ProductionScripts(directory);
  }

  @Test
  @Tag("ci")
  void aBumpReplacesASeparateLogAndTheClusterId() throws Exception {
    String wal = directory.resolve("wal").toString();
    Path snapshot = directory.resolve("standby.db");
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1, "--wal-dir=" + wal)) {
      PairFixture.put(cluster, "app/order", "paid");
      Etcdctl.save(cluster, snapshot);
      PairFixture.put(cluster, "app/only-in-the-old-log", "1");
      ResponseHeader before = header(cluster);
      assertThatThrownBy(() -> scripts.bumpMember(cluster, 0, snapshot, BUMP, wal))
          .hasMessageContaining("Stop all members");
      cluster.kill(0);
      assertThatThrownBy(() -> scripts.bumpMember(cluster, 0, snapshot, BUMP, "none"))
          .hasMessageContaining("Pass the --wal-dir");
      Path damaged = Files.writeString(directory.resolve("damaged.db"), "text");
      assertThatThrownBy(() -> scripts.bumpMember(cluster, 0, damaged, BUMP, wal))
          .hasMessageContaining("the member is unchanged");
      Path leftover = Files.createDirectory(directory.resolve("m0/bump-1.tmp"));
      assertThatThrownBy(() -> scripts.bumpMember(cluster, 0, snapshot, BUMP, wal))
          .hasMessageContaining("was interrupted");
      Files.delete(leftover);

      scripts.bumpMember(cluster, 0, snapshot, BUMP, wal);

      assertThatThrownBy(() -> scripts.bumpMember(cluster, 0, snapshot, BUMP, wal))
          .hasMessageContaining("already run");
      cluster.restart(0);
      assertThat(PairFixture.content(cluster)).isEqualTo(Map.of("app/order", "paid"));
      assertThat(header(cluster).getRevision()).isGreaterThan(BUMP);
      assertThat(header(cluster).getClusterId()).isNotEqualTo(before.getClusterId());
    }
  }

  private static ResponseHeader header(EtcdCluster cluster) {
    try (EtcdClient client = cluster.client(0)) {
      return client
          .member()
          .kv()
          .range(RangeRequest.newBuilder().setKey(EtcdClient.bytes("any")).build())
          .getHeader();
    }
  }

  @Test
  void theUserGetsAWholePassphrase() throws Exception {
    Path file =
        Files.writeString(directory.resolve("secrets"), "etcd.password = seven grüne lanterns\r\n");
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient client =
            new EtcdClient(
                cluster.endpoint(0),
                Map.of("etcd.user", "picsou", "etcd.password", "seven grüne lanterns"))) {
      scripts.run("create-etcd-user.sh", file.toString(), "--endpoints=" + cluster.endpoint(0));
      Etcdctl.enableAuthentication(cluster);

      assertThat(client.put("key", "value")).isPositive();
    }
  }

  @Test
  void secretsAreReadAsJavaReadsThem() throws Exception {
    List<String> pieces =
        List.of(
            "\na.b=",
            "\r a.b : ",
            "\r\na.b\t",
            "\naxb=",
            "\n#a.b=",
            "\n",
            "\\\n ",
            "\\",
            " ",
            "=",
            "#",
            "\"",
            "$x",
            "*",
            "ü",
            "word");
    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      String text =
          random
              .ints(8, 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining("", "a.b=", ""));
      String file = Files.writeString(directory.resolve("secrets"), text).toString();
      Properties settings = new Properties();
      settings.load(new StringReader(text));
      String expected = settings.getProperty("a.b").trim();
      if (expected.isEmpty()) {
        assertThatThrownBy(() -> scripts.run("read-secret.sh", file, "a.b"), "%s", text)
            .hasMessageContaining("has no a.b");
      } else {
        assertThat(scripts.run("read-secret.sh", file, "a.b")).as(text).isEqualTo(expected + "\n");
      }
    }
  }
}
