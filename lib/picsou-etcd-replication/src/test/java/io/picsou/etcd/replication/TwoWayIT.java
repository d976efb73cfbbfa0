package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.SettingValues;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Two real clusters replicate to each other, and clients change the same keys on both sides. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class TwoWayIT {
  @TempDir Path directory;
  private EtcdCluster a;
  private EtcdCluster b;
  private EtcdClient atA;
  private EtcdClient atB;
  private LogCopy fromA;
  private LogCopy fromB;

  @BeforeEach
  void start() {
    a = EtcdCluster.start(directory.resolve("a"), 1);
    b = EtcdCluster.start(directory.resolve("b"), 1);
    atA = new EtcdClient(a.endpoint(0));
    atB = new EtcdClient(b.endpoint(0));
    fromA = new LogCopy("a", a, 0, b, EtcdConfig.FORWARD_APPLIED, "false");
    fromB = new LogCopy("b", b, 0, a, EtcdConfig.FORWARD_APPLIED, "false");
  }

  @AfterEach
  void stop() {
    fromA.close();
    fromB.close();
    atA.close();
    atB.close();
    a.close();
    b.close();
  }

  /** Waits until all changes have arrived everywhere, and then both have to be equal. */
  private Map<String, String> settled(String what) {
    Awaitility.await(what)
        .atMost(Duration.ofSeconds(60))
        .failFast(() -> {
          assertThat(fromA.failure()).as(what).isNull();
          assertThat(fromB.failure()).as(what).isNull();
        })
        .until(this::isQuiet);
    Map<String, String> content = SnapshotIT.data(atA);
    assertThat(SnapshotIT.data(atB)).as(what).isEqualTo(content);
    return content;
  }

  private boolean isQuiet() {
    long revisionA = atA.revision();
    long revisionB = atB.revision();
    return fromA.offset().sequence() == revisionA - 1
        && fromB.offset().sequence() == revisionB - 1
        && revisionA == atA.revision()
        && revisionB == atB.revision();
  }

  @Test
  void concurrentChangesAreResolvedByLogName() {
    atA.put("both", "a");
    atB.put("both", "b");
    atA.put("deleted at a", "0");
    atA.put("deleted at b", "0");
    start(fromA, fromB);
    assertThat(settled("at first"))
        .isEqualTo(Map.of("both", "b", "deleted at a", "0", "deleted at b", "0"));

    fromA.close();
    fromB.close();
    atA.put("both", "a2");
    atB.put("both", "b2");
    atA.delete("deleted at a");
    atB.put("deleted at a", "1");
    atA.put("deleted at b", "1");
    atB.delete("deleted at b");
    start(fromB, fromA);
    assertThat(settled("after changes while apart"))
        .isEqualTo(Map.of("both", "b2", "deleted at a", "1"));

    atA.put("both", "a3");
    assertThat(settled("after a change that follows another")).containsEntry("both", "a3");
  }

  /** B cannot tell any more who has changed the key last. */
  @Test
  void convergesDespiteACompactedHistory() {
    atB.put("both", "b");
    // Only one log runs at a time, so its sink does not detect a reverse link.
    fromA =
        fromA
            .with(
                a,
                0,
                b,
                EtcdConfig.FOREIGN_KEYS,
                SettingValues.REPLACE,
                EtcdConfig.FORWARD_APPLIED,
                "false")
            .start();
    fromB =
        fromB.with(
            b,
            0,
            a,
            EtcdConfig.FOREIGN_KEYS,
            SettingValues.REPLACE,
            EtcdConfig.FORWARD_APPLIED,
            "false");
    for (String key : new String[] {"both", "other"}) {
      atA.put(key, "a");
      Awaitility.await().until(() -> "a".equals(atB.content().get(key)));
    }
    fromA.close();
    fromB.start();
    Awaitility.await().until(() -> "b".equals(atA.content().get("both")));
    Awaitility.await().until(() -> fromB.offset().sequence() == atB.revision() - 1);
    atB.compact(atB.revision());
    fromA.start();

    assertThat(settled("at the end")).isEqualTo(Map.of("both", "a", "other", "a"));
  }

  /** Keys that come and go on one side alone, as locks do, are never changed by the other. */
  @Test
  void aClientSeesItsOwnChanges() {
    start(fromA, fromB);
    for (int i = 0; i < 500; i++) {
      atB.put("lock", "b" + i);
      assertThat(atB.content()).containsEntry("lock", "b" + i);
      if (i % 3 == 0) {
        atB.delete("lock");
        assertThat(atB.content()).doesNotContainKey("lock");
      }
      atA.put("other", "a" + i);
    }
    settled("at the end");
  }

  private static void start(LogCopy... copies) {
    for (LogCopy each : copies) {
      each.start();
    }
  }

  @Test
  @Tag("slow")
  void theSourceOfAChainDoesNotLetTheSinkOverwriteForeignKeys() {
    fromA = new LogCopy("a", a, 0, b).start();
    fromB = new LogCopy("b", b, 0, null, EtcdConfig.FORWARD_APPLIED, "true").start();
    atB.put("own", "b");
    Awaitility.await().until(() -> fromB.offset().sequence() > 0);

    atA.put("own", "a");

    Awaitility.await().until(() -> fromA.failure() != null);
    assertThat(fromA.failure()).hasMessageContaining("another client has written to own");
    assertThat(atB.content()).containsEntry("own", "b");
  }
}
