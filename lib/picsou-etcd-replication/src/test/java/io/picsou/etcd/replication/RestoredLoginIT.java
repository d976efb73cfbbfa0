package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.rsm.RsmException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored cluster never answers a call whose token has an index beyond its new Raft log. */
class RestoredLoginIT {
  private static final int REVISIONS = 200;

  @TempDir Path directory;

  @Test
  void watchesAndCanceledRequestsLogInAgain() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1)) {
      try (EtcdClient client = cluster.client(0)) {
        for (int i = 0; i < REVISIONS; i++) {
          client.put("key", "before");
        }
      }
      Etcdctl.enableAuthentication(cluster);
      EtcdConfig config =
          ReaderRun.config(
              cluster.endpoint(0),
              EtcdConfig.USER,
              "root",
              EtcdConfig.PASSWORD,
              "secret",
              EtcdConfig.REQUEST_TIMEOUT,
              "3000");
      try (KvClient requests = new KvClient(config, Duration.ofMillis(500));
          EtcdLogReader watch = EtcdLogReader.open(config, EtcdOffset.START)) {
        awaitAnswer(requests);
        assertThat(ReaderRun.entries(watch, REVISIONS)).hasSize(REVISIONS);

        Etcdctl.save(cluster, directory.resolve("backup"), "--user=root:secret");
        cluster.restore(directory.resolve("backup"), true);
        Etcdctl.ctl(cluster, "--user=root:secret", "put", "key", "after");

        awaitAnswer(requests);
        assertThat(ReaderRun.entries(watch, REVISIONS + 1)).hasSize(1);
      }
    }
  }

  /** Each request has another key, so it cancels the previous one before its deadline. */
  private static void awaitAnswer(KvClient requests) {
    AtomicInteger keys = new AtomicInteger();
    await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptionsInstanceOf(RsmException.class)
        .until(() ->
            requests.get("reading", EtcdClient.bytes("k" + keys.incrementAndGet()), 0) != null);
  }
}
