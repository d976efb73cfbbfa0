package io.picsou.lab.bench.compare;

import io.picsou.common.local.LocalPorts;
import io.picsou.core.entry.EntryCodec;
import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.lab.bench.replica.RawStream;
import io.picsou.lab.bench.replica.ReplicaKind;
import io.picsou.lab.bench.replica.RolePlan;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One raw gRPC stream from replica 0 of A to replica 0 of B, whose throughput is the ceiling. */
record RawContender() implements Contender {
  @Override
  public String name() {
    return Comparison.CEILING;
  }

  @Override
  public Guarantee guarantee() {
    return Guarantee.NOTHING;
  }

  @Override
  public BenchDeployment deploy(CompareOptions options, Sites sites, RsmPair rsms, Path directory) {
    String receiver = ClusterOptions.NAMES.get(1);
    String address = sites.replica(receiver, 0).address() + ":" + LocalPorts.next();
    int entryBytes = EntryCodec.OVERHEAD_BYTES + options.workload().bytes();
    Map<String, String> settings =
        Map.of(RawStream.ADDRESS, address, RawStream.ENTRY_BYTES, String.valueOf(entryBytes));
    return new BenchDeployment(
        List.of(
            role(ReplicaKind.RAW_RECEIVER, receiver, settings),
            role(ReplicaKind.RAW_SENDER, ClusterOptions.NAMES.get(0), settings)),
        BenchDeployment.Servers.NONE);
  }

  private static RolePlan role(ReplicaKind kind, String cluster, Map<String, String> settings) {
    return new RolePlan(kind, 0, cluster, 0, FaultMode.CORRECT, settings, null, null);
  }
}
