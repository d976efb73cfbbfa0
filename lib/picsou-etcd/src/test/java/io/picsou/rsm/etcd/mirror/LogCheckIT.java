package io.picsou.rsm.etcd.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.LogCopy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
