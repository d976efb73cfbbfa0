package io.picsou.it.golden;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.RevisionFloor;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.standby.failover.RepairStore;
import io.picsou.standby.failover.Site;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The standby of the sample link, as commands access it. */
record LinkStandby(KvClient etcd, Site site) implements AutoCloseable {
  static LinkStandby connect(String endpoint) {
    EtcdConfig config = EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, endpoint));
    KvClient etcd = new KvClient(config, Duration.ofSeconds(60));
    return new LinkStandby(etcd, Site.ofSink("B", etcd, config, List.of(), Scope.ALL, "a"));
  }

  RepairStore repairs() {
    return new RepairStore(
        /* primary= */ null, site, /* operator= */ null, new LinkId(Samples.LINK_ID));
  }

  RevisionFloor floor() {
    return new RevisionFloor(site.sinkKeys().floor(), site.replicatedKeys());
  }

  @Override
  public void close() {
    etcd.close();
  }
}
