package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ObjectArrays;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.lease.SourceFact;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A source is recovered from a member that lacks the last revisions, and its offset fits that
 * member.
 */
@Tag("slow")
class ForkedSourceIT {
  private static final String[] PROOF = {
    EtcdConfig.ON_RESTORE,
    "fail",
    EtcdConfig.FORWARD_APPLIED,
    "true",
    EtcdConfig.HISTORY_PROOF,
    "true"
  };

  @TempDir Path directory;
  private EtcdCluster from;
  private EtcdCluster to;
  private EtcdClient target;
  private LogCopy copy;
  private LogCopy survivor;

  @BeforeEach
  void start() {
    from = EtcdCluster.start(directory.resolve("from"), 3);
    to = EtcdCluster.start(directory.resolve("to"), 1);
    target = to.client(0);
    write(0, "/old", 1);
    copy = new LogCopy(from, 1, to, PROOF).start();
    await().until(() -> target.content().containsKey("picsou/applied/digest/a"));
    write(0, "/shared", 1);
    awaitKey("/shared0");
    copy.close();
    write(0, "/committed", 3);
    survivor = copy.with(from, 0, to, PROOF);
    from.kill(0);
    copy.start();
  }

  @AfterEach
  void stop() {
    copy.close();
    survivor.close();
    target.close();
    from.close();
    to.close();
  }

  private void write(int member, String prefix, int keys) {
    try (EtcdClient client = from.client(member)) {
      // A write that is forwarded to a leader which was just killed times out.
      await().ignoreExceptions().untilAsserted(() -> client.put(prefix + 0, "1"));
      for (int i = 1; i < keys; i++) {
        client.put(prefix + i, "1");
      }
    }
  }

  private void awaitKey(String key) {
    await().until(() -> target.content().containsKey(key));
  }

  private void recover() {
    copy.close();
    from.kill(1);
    from.kill(2);
    from.forceNewCluster(0);
  }

  private void compact() {
    try (EtcdClient client = from.client(0)) {
      client.compact(client.revision());
    }
  }

  /** No anchor follows the lost writes, and both histories have the same last revisions. */
  @ParameterizedTest(name = "compacted: {0}")
  @ValueSource(booleans = {false, true})
  void theSinkStopsAndKeepsTheLostWrites(boolean compacts) {
    write(1, "/lost", 3);
    write(1, "/same", 3);
    awaitKey("/same2");

    Map<String, String> before = target.content("/");
    recover();
    write(0, "/new", 3);
    write(0, "/same", 20);
    if (compacts) {
      compact();
    }
    assertStopsWith(before);
  }

  @ParameterizedTest(name = "compacted: {0}")
  @ValueSource(booleans = {false, true})
  void aRebuiltSourceWithoutOffsetsChangesNothing(boolean compacts) {
    awaitKey("/committed2");
    copy.close();
    Map<String, String> before = target.content("/");
    from.wipe();
    write(0, "/new", 50);
    if (compacts) {
      compact();
    }
    survivor = new LogCopy(from, 0, to, PROOF);

    assertStopsWith(before);
  }

  private void assertStopsWith(Map<String, String> before) {
    for (int start = 0; start < 2; start++) {
      survivor.start();
      await().until(() -> survivor.failure() != null);
      assertThat(survivor.failure()).hasMessageContaining("has another history");
      survivor.close();
    }
    assertThat(target.content("/")).isEqualTo(before);
    assertThat(target.content().get("picsou/applied/digest/a")).endsWith(" diverged");
  }

  @ParameterizedTest(name = "compacted: {0}")
  @ValueSource(booleans = {false, true})
  void aRecoveryThatLosesNothingContinues(boolean compacts) {
    from.restart(0);
    write(0, "/kept", 3);
    awaitKey("/kept2");
    copy.close();
    write(0, "/later", 3);
    from.kill(0);
    recover();
    write(0, "/new", 20);
    if (compacts) {
      compact();
    }
    survivor.start();
    awaitKey("/new19");
    assertThat(survivor.failure()).isNull();
  }

  @Test
  void aCompactionUpToTheLastAnchorNeedsNoSnapshot() {
    copy.close();
    String[] withoutHeartbeats =
        ObjectArrays.concat(PROOF, new String[] {EtcdConfig.HEARTBEAT_INTERVAL, "0"}, String.class);
    copy = copy.with(from, 1, to, withoutHeartbeats).start();
    await().ignoreExceptions().until(() -> !sourceHas("picsou/applied/heartbeat/a"));
    write(1, "/last", 1);
    try (EtcdClient source = from.client(1)) {
      await()
          .until(() ->
              source.get("picsou/applied/timeline/a").getModRevision() == source.revision()
                  && checkpoint() == source.revision() - 1);
      copy.close();
      source.compact(source.revision());
    }
    write(1, "/new", 1);

    copy.start();

    awaitKey("/new0");
    assertThat(checkpoint()).isLessThan(SourceFact.RENUMBERED);
  }

  private boolean sourceHas(String key) {
    try (EtcdClient source = from.client(1)) {
      return source.count(key) > 0;
    }
  }

  private long checkpoint() {
    return Long.parseLong(target.content().get("picsou/applied/a"));
  }
}
