package io.picsou.etcd.replication;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Starts one etcd member for all tests of a subclass. Subclasses must not run concurrently. */
public abstract class SharedMemberFixture {
  protected static EtcdCluster cluster;
  protected static EtcdClient client;

  @BeforeAll
  static void startMember(@TempDir Path directory) {
    cluster = EtcdCluster.start(directory, 1);
    client = cluster.client(0);
  }

  @AfterAll
  static void stopMember() {
    client.close();
    cluster.close();
  }
}
