package io.picsou.lab.bench.compare;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.lab.bench.compare.BenchDeployment.Cost;
import io.picsou.lab.bench.compare.CompareOptions.Target;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.replica.EtcdPlan;
import io.picsou.lab.bench.replica.EtcdPlan.Duty;
import io.picsou.lab.bench.replica.ProcessMeter;
import io.picsou.lab.bench.replica.SinkPlan;
import io.picsou.lab.bench.replica.SourcePlan;
import io.picsou.lab.bench.workload.EtcdClient;
import io.picsou.lab.bench.workload.EtcdLoad;
import io.picsou.lab.bench.workload.EtcdServers;
import io.picsou.lab.bench.workload.KeyScanner;
import io.picsou.lab.bench.workload.UpdateGenerator;
import io.picsou.testkit.EtcdMembers;
import io.picsou.testkit.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The etcd clusters of one run, and the clients that write to them. Each replica has a member on
 * its own host, and each sender reads its own member.
 *
 * <p>In disaster recovery, receiver 0 applies the log, as the single task of an etcd sink does. For
 * the other receivers, an entry is delivered once their cluster has committed it. In
 * reconciliation, every receiver compares the entries with its own member.
 */
final class BenchEtcdPair implements RsmPair {
  /** Entry k is revision k + 1, because a new cluster is empty at revision 1. */
  private static final long BASE_REVISION = 1;

  private final CompareOptions options;
  private final RsmPair logs;
  private final List<EtcdMembers> clusters = new ArrayList<>();
  private EtcdLoad load;

  private BenchEtcdPair(CompareOptions options, RsmPair logs) {
    this.options = options;
    this.logs = logs;
  }

  /**
   * Starts new clusters and waits until they serve requests.
   *
   * @param directory for etcd's data, and for the receivers' log files if etcd is only the source
   */
  static BenchEtcdPair start(CompareOptions options, Sites sites, Path directory)
      throws IOException, InterruptedException {
    RsmPair logs = new LogPair(null, options.workload(), directory);
    BenchEtcdPair pair = new BenchEtcdPair(options, logs);
    try {
      boolean sourceOnly =
          options.workload().target() == Target.LOG && !options.clusters().duplex();
      int count = sourceOnly ? 1 : ClusterOptions.NAMES.size();
      for (int i = 0; i < count; i++) {
        String name = ClusterOptions.NAMES.get(i);
        List<Host> hosts =
            IntStream.range(0, options.clusters().size(i))
                .mapToObj(id -> sites.replica(name, id))
                .toList();
        Path files = directory.resolve("etcd-" + name);
        pair.clusters.add(EtcdServers.of(files, hosts));
        pair.clusters.get(i).start();
      }
      for (EtcdMembers cluster : pair.clusters) {
        cluster.awaitReady();
      }
      pair.load = pair.load();
      return pair;
    } catch (IOException | InterruptedException | RuntimeException e) {
      pair.close();
      throw e;
    }
  }

  private boolean reconciling() {
    return options.workload().target() == Target.RECONCILE;
  }

  private EtcdLoad load() {
    Workload workload = options.workload();
    UpdateGenerator updates =
        reconciling()
            ? UpdateGenerator.ofSharedKeys(workload.bytes())
            : UpdateGenerator.ofOwnKeys(workload.bytes());
    List<EtcdMembers> written = clusters.subList(0, options.clusters().links());
    return new EtcdLoad(
        written.stream().map(EtcdMembers::endpoints).toList(),
        updates,
        workload.entriesPerSecond());
  }

  @Override
  public SourcePlan source(int link, int replica) {
    List<String> endpoints = clusters.get(ClusterOptions.sending(link)).endpoints();
    return SourcePlan.etcd(endpoints.get(replica), reconciling());
  }

  @Override
  public SinkPlan sink(int link, int replica, boolean gaps) {
    if (options.workload().target() == Target.LOG) {
      return logs.sink(link, replica, gaps);
    }
    List<String> endpoints =
        new ArrayList<>(clusters.get(ClusterOptions.receiving(link)).endpoints());
    Collections.rotate(endpoints, -replica);
    String log = ClusterOptions.NAMES.get(ClusterOptions.sending(link));
    EtcdPlan etcd =
        new EtcdPlan(endpoints, duty(replica, gaps), gaps ? log + "-share-" + replica : log);
    return new SinkPlan(null, etcd, gaps, options.workload().openLoop());
  }

  private Duty duty(int replica, boolean gaps) {
    if (reconciling()) {
      return Duty.RECONCILE;
    }
    if (gaps) {
      return Duty.APPLY_SHARE;
    }
    return replica == 0 ? Duty.APPLY : Duty.FOLLOW;
  }

  @Override
  public void start(long originNanos) {
    load.start(originNanos);
  }

  @Override
  public void stop() throws IOException, InterruptedException {
    load.stop();
  }

  @Override
  public List<Long> committed() throws IOException {
    List<Long> committed = new ArrayList<>();
    for (int link = 0; link < options.clusters().links(); link++) {
      clusters.get(link).requireAlive();
      committed.add(Math.max(0, load.revision(link) - BASE_REVISION));
    }
    return committed;
  }

  /**
   * Returns the source's last revision if the whole log must arrive. Reconciled clusters are equal
   * only when each has received all writes of the other. In an open loop, every entry that was due
   * needs a latency, even if no sender has read it yet.
   */
  @Override
  public long last(int link, long read) {
    if (!reconciling() && !options.workload().openLoop()) {
      return read;
    }
    try (EtcdClient client = client(ClusterOptions.sending(link))) {
      return client.revision() - BASE_REVISION;
    }
  }

  private EtcdClient client(int cluster) {
    return new EtcdClient(clusters.get(cluster).endpoints().get(0));
  }

  @Override
  public Optional<Cost> cost() {
    List<Long> pids = clusters.stream().flatMap(cluster -> cluster.pids().stream()).toList();
    return Optional.of(
        new Cost(
            pids.stream().mapToLong(ProcessMeter::cpuNanos).sum(),
            0,
            pids.stream().mapToLong(ProcessMeter::peakBytes).sum()));
  }

  @Override
  public List<String> differences(long[] last) {
    if (options.workload().target() == Target.LOG) {
      return List.of();
    }
    long revision = reconciling() ? 0 : last[0] + BASE_REVISION;
    try (EtcdClient a = client(0);
        EtcdClient b = client(1)) {
      String checkpoints = EtcdConfig.DEFAULT_APPLIED_PREFIX;
      return KeyScanner.differences(
              new KeyScanner(a, revision, checkpoints), new KeyScanner(b, 0, checkpoints))
          .stream()
          .map(difference -> "etcd of B differs from that of A: " + difference)
          .toList();
    }
  }

  @Override
  public void close() {
    if (load != null) {
      load.close();
    }
    clusters.forEach(EtcdMembers::close);
  }
}
