package io.picsou.cli;

import static io.picsou.cli.CommandRun.picsou;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands for etcd, with both clusters behind {@code etcd grpc-proxy}. */
@Tag("slow")
class GrpcProxyCommandsIT {
  private static final String FROM = "--user=mirror:secret";
  private static final String TO = "--dest-user=mirror:secret";
  private static final Map<String, String> ROOT =
      Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret");

  @TempDir private Path directory;

  @Test
  @Timeout(300)
  void aPairFailsOverAndBackWithLimitedUsers() throws IOException {
    try (EtcdCluster clusterA = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster clusterB = EtcdCluster.start(directory.resolve("b"), 1);
        EtcdClient clientA = new EtcdClient(clusterA.endpoint(0), ROOT);
        EtcdClient clientB = new EtcdClient(clusterB.endpoint(0), ROOT)) {
      String a = clusterA.startProxy();
      String b = clusterB.startProxy();
      for (EtcdCluster each : List.of(clusterA, clusterB)) {
        Etcdctl.addUser(each, "mirror", List.of("/app/", "picsou/mirror/"), List.of());
        Etcdctl.enableAuthentication(each);
      }
      assertThat(picsou(1, "mirror", a, b, FROM, TO, "--until-synced"))
          .contains("permission denied");
      clientA.put("/app/lock", "held", clientA.grant(600));
      mirror(0, a, b, "--until-synced");
      assertThat(mirror(0, a, b, "--check")).contains("0 of 1 keys differ");
      clientA.put("/app/order", "paid");

      picsou(0, "promote", "--lost", b, "--dest-user=root:secret");
      assertThat(clientB.get("/app/lock").getLease()).isNotZero();
      mirror(1, b, a, "--until-synced");
      mirror(0, b, a, "--until-synced", "--replace");
      try (Stream<Path> files = Files.list(directory.resolve("rescue"))) {
        picsou(0, "rescue", files.findFirst().orElseThrow(), b, FROM);
      }
      picsou(0, "promote", a, "--source", b, FROM, "--dest-user=root:secret");
      assertThat(clientA.content("/app/"))
          .isEqualTo(Map.of("/app/lock", "held", "/app/order", "paid"));
    }
  }

  private String mirror(int exitCode, String from, String to, String... more) {
    String rescue = "--rescue-dir=" + directory.resolve("rescue");
    Stream<String> common = Stream.of("mirror", from, to, FROM, TO, "--prefix=/app/", rescue);
    return picsou(exitCode, Stream.concat(common, Stream.of(more)).toArray());
  }
}
