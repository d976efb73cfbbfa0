package io.picsou.rsm.etcd.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.Etcdctl;
import io.picsou.rsm.etcd.LogCopy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares two clusters that connectors replicate through a log. */
@Tag("slow")
class LogCheckIT {
  @TempDir Path directory;

  @Test
  void findsTheKeysThatDiffer() throws InterruptedException {
    try (EtcdCluster from = EtcdCluster.start(directory.resolve("from"), 1);
        EtcdCluster to = EtcdCluster.start(directory.resolve("to"), 1);
        EtcdClient source = new EtcdClient(from.endpoint(0));
        EtcdClient target = new EtcdClient(to.endpoint(0));
        LogCopy copy = new LogCopy(from, 0, to).start()) {
      source.put("k/a", "1");
      source.put("k/b", "1");
      awaitEqual(source, target);
      assertThat(differences(from, to)).isEmpty();

      copy.close();
      source.put("k/b", "2");
      assertThat(differences(from, to)).as("the target shows an older state").isEmpty();

      source.compact(source.revision());
      copy.start();
      awaitEqual(source, target);
      Awaitility.await().untilAsserted(() -> assertThat(differences(from, to)).isEmpty());
      copy.close();
      target.delete("k/a");
      target.put("k/c", "1");
      assertThat(differences(from, to))
          .containsExactly("k/a is missing in the target", "k/c is in the target only");
    }
  }

  @ParameterizedTest(name = "leases: {0}, from a backup: {1}")
  @CsvSource({"auto,true", "false,true", "auto,false", "false,false"})
  void aSeededTargetIsComparedAfterItsBaseRevision(String leases, boolean fromBackup)
      throws InterruptedException {
    try (EtcdCluster from = EtcdCluster.start(directory.resolve("from"), 1);
        EtcdCluster to = EtcdCluster.start(directory.resolve("to"), 1);
        EtcdClient source = from.client(0)) {
      for (int i = 0; i < 20; i++) {
        source.put("k/a", "v" + i);
      }
      if (fromBackup) {
        Etcdctl.save(from, directory.resolve("backup"));
        to.restore(directory.resolve("backup"), false);
      }
      String[] settings = {
        EtcdConfig.BASE_REVISION, "" + source.revision(), EtcdConfig.LEASES, leases
      };
      source.put("k/a", "later");
      try (EtcdClient target = to.client(0);
          LogCopy copy = new LogCopy(from, 0, to, settings).start()) {
        awaitEqual(source, target);
        copy.close();
        assertThat(differences(from, to)).isEmpty();
        target.delete("k/a");
        assertThat(differences(from, to)).containsExactly("k/a is missing in the target");
      }
    }
  }

  private static void awaitEqual(EtcdClient source, EtcdClient target) {
    Awaitility.await()
        .untilAsserted(
            () ->
                assertThat(TwoClusters.data(target, "k/"))
                    .isEqualTo(TwoClusters.data(source, "k/")));
  }

  private static List<String> differences(EtcdCluster from, EtcdCluster to)
      throws InterruptedException {
    MirrorSettings settings = new MirrorSettings(end(from), end(to), "", "", false);
    List<Difference> found = new ArrayList<>();
    try (MirrorCheck check = new MirrorCheck(settings, () -> false)) {
      check.run(found::add);
    }
    return found.stream().map(Difference::toString).toList();
  }

  private static MirrorEnd end(EtcdCluster cluster) {
    return new MirrorEnd(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints()), Map.of());
  }
}
