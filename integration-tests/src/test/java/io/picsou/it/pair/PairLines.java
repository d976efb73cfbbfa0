package io.picsou.it.pair;

import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.testkit.ConnectWorkers;

/** Writes parts of a pair file. */
final class PairLines {
  private PairLines() {}

  static String side(String name, EtcdCluster etcd, ConnectWorkers workers) {
    int first = LocalPorts.range(etcd.size());
    return """
    %1$s.etcd.endpoints=%2$s
    %1$s.etcd.include.prefixes=app/
    %1$s.workers=%3$s
    %1$s.picsou.receiving.places=127.0.0.1:%4$s-%5$s
    %1$s.picsou.listen=127.0.0.1:%4$s-%5$s
    """
        .formatted(
            name,
            etcd.endpoints(),
            String.join(",", workers.urls()),
            first,
            first + etcd.size() - 1);
  }
}
