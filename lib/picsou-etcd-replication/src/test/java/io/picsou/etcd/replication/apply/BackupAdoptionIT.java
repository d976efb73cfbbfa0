package io.picsou.etcd.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.replication.LogCopy;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A target that was restored from a backup of the source follows from the backup's revision. */
class BackupAdoptionIT {
  @TempDir Path directory;
  private EtcdCluster original;
  private EtcdCluster restored;
  private String base;

  @BeforeEach
  void restoreBackup() {
    original = EtcdCluster.start(directory.resolve("original"), 1);
    restored = EtcdCluster.start(directory.resolve("restored"), 1);
    try (EtcdClient client = original.client(0)) {
      client.put("k/changed", "old");
      client.put("k/deleted", "old");
      base = Long.toString(client.put("k/deleted-later", "old"));
      Etcdctl.save(original, directory.resolve("backup"));
      restored.restore(directory.resolve("backup"), false);
      client.put("k/changed", "new");
      client.delete("k/deleted");
    }
  }

  @AfterEach
  void stop() {
    original.close();
    restored.close();
  }

  @Test
  void followsAndLaterSnapshotsDeleteAdoptedKeys() {
    try (EtcdClient source = original.client(0);
        EtcdClient target = restored.client(0);
        LogCopy copy = new LogCopy(original, 0, restored, EtcdConfig.BASE_REVISION, base).start()) {
      await().untilAsserted(() -> assertThat(target.content("k/")).isEqualTo(source.content("k/")));
      copy.close();
      source.delete("k/deleted-later");
      source.compact(source.put("k/changed", "newest"));
      copy.start();
      await()
          .untilAsserted(
              () -> assertThat(target.content("k/")).isEqualTo(Map.of("k/changed", "newest")));
    }
  }

  @Tag("slow")
  @Test
  void protectsTheOriginalIfTheClustersAreSwapped() {
    try (EtcdClient source = restored.client(0);
        EtcdClient target = original.client(0)) {
      source.put("k/deleted-later", "wrong");
      LogCopy copy = new LogCopy(restored, 0, original, EtcdConfig.BASE_REVISION, base).start();
      await().until(() -> copy.failure() != null);
      assertThat(copy.failure()).hasMessageContaining("k/deleted-later");
      assertThat(target.content("k/")).containsEntry("k/deleted-later", "old");
    }
  }
}
