package io.picsou.it.failover;

import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.mirror.Mirror;
import io.picsou.standby.mirror.MirrorOptions;
import io.picsou.standby.mirror.MirrorSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@link FailoverRound}s on a pair of clusters with three members, and a third cluster with one.
 * {@code -Dpicsou.failover.rounds} says how many, and {@code -Dpicsou.seed} where to begin. With
 * mirrors, each round has its own clusters. With connectors, it continues with the clusters and
 * roles that the round before has left.
 */
@Tag("slow")
@Tag("seeded")
class FailoverRoundsIT {
  private static final int ROUNDS = Integer.getInteger("picsou.failover.rounds", 1);
  private static final long SEED = Long.getLong("picsou.seed", 1);
  private static final int MEMBERS = Integer.getInteger("picsou.failover.members", 3);
  private static final String PREFIX = "app/";
  private static final List<String> NAMES = List.of("a", "b");

  @TempDir private Path directory;

  @Test
  void mirrorsLoseNoAcknowledgedWrite() throws Exception {
    for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
      Path files = directory.resolve("round" + seed);
      try (EtcdCluster a = EtcdCluster.start(files.resolve("a"), MEMBERS);
          EtcdCluster b = EtcdCluster.start(files.resolve("b"), MEMBERS);
          EtcdCluster c = EtcdCluster.start(files.resolve("c"), 1)) {
        Mirrors mirrors = new Mirrors(List.of(a, b, c), files);
        try {
          new FailoverRound(mirrors, files, seed, (int) (seed % 2)).run();
        } finally {
          mirrors.calmDown();
        }
      }
      Etcdctl.delete(files);
    }
  }

  /** With the second seed, a start overlaps with a failover, and leaves a connector behind. */
  static LongStream firstSeeds() {
    return LongStream.of(SEED, 1_798_586_819).distinct();
  }

  @ParameterizedTest
  @MethodSource("firstSeeds")
  void connectorsLoseNoAcknowledgedWrite(long first) throws Exception {
    Path plugins = directory.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), MEMBERS);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), MEMBERS);
        EtcdCluster c = EtcdCluster.start(directory.resolve("c"), 1);
        KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"));
        ConnectProcess workerA = ConnectProcess.start(directory, "a", kafka.bootstrap(), plugins);
        ConnectProcess workerB = ConnectProcess.start(directory, "b", kafka.bootstrap(), plugins)) {
      Connectors pair =
          new Connectors(
              List.of(a, b, c), List.of(workerA, workerB), directory.resolve("pair.properties"));
      int primary = 0;
      for (long seed = first; seed < first + ROUNDS; seed++) {
        primary = new FailoverRound(pair, directory.resolve("round" + seed), seed, primary).run();
      }
    }
  }

  /** {@code picsou mirror} and {@code picsou promote}. */
  private static final class Mirrors implements FailoverRound.Deployment {
    private final List<EtcdCluster> clusters;
    private final Path rescueDirectory;
    private volatile boolean stopped;
    private Thread service;

    Mirrors(List<EtcdCluster> clusters, Path rescueDirectory) {
      this.clusters = clusters;
      this.rescueDirectory = rescueDirectory;
    }

    @Override
    public List<EtcdCluster> clusters() {
      return clusters;
    }

    @Override
    public String prefix() {
      return PREFIX;
    }

    @Override
    public boolean thirdMayLead() {
      return true;
    }

    @Override
    public List<String> start(int from, int to) {
      return List.of("mirror", at(from), at(to), "--prefix", PREFIX, "--until-synced");
    }

    @Override
    public List<String> promote(int site, int source) {
      return List.of(
          "promote", at(site), "--source", at(source), "--prefix", PREFIX, "--give-up=15");
    }

    @Override
    public List<String> promoteLost(int site) {
      return List.of("promote", at(site), "--lost", "--prefix", PREFIX, "--give-up=15");
    }

    private String at(int site) {
      return clusters.get(site).endpoints();
    }

    /** As a service does, it starts again whenever it has failed. */
    @Override
    public void leaveRunning(int from, int to, boolean replace) {
      MirrorSettings settings = new MirrorSettings(end(from), end(to), PREFIX, PREFIX, replace);
      service = new Thread(() -> serve(settings), "forgotten-mirror");
      service.start();
    }

    private void serve(MirrorSettings settings) {
      MirrorOptions options = new MirrorOptions(rescueDirectory, 0, false);
      try {
        while (!stopped) {
          try (Mirror mirror = new Mirror(settings, options, () -> stopped, line -> {})) {
            mirror.run(false);
          } catch (RsmException e) {
            Thread.sleep(1_000);
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private ClusterAccess end(int side) {
      return new ClusterAccess(Map.of(EtcdConfig.ENDPOINTS, at(side)), Map.of());
    }

    @Override
    public void calmDown() throws InterruptedException {
      stopped = true;
      if (service != null) {
        service.join();
      }
    }
  }

  /** {@code picsou connect} for the pair. The third cluster is a standby by a mirror. */
  private static final class Connectors implements FailoverRound.Deployment {
    private final List<EtcdCluster> clusters;
    private final List<ConnectProcess> workers;
    private final Path file;
    private final Mirrors mirrors;
    private final boolean[] killed = new boolean[2];

    Connectors(List<EtcdCluster> clusters, List<ConnectProcess> workers, Path file)
        throws IOException {
      this.clusters = clusters;
      this.workers = workers;
      this.file = file;
      this.mirrors = new Mirrors(clusters, file.getParent());
      List<String> lines = new ArrayList<>(List.of("a.etcd.include.prefixes=" + PREFIX));
      for (int side = 0; side < 2; side++) {
        String name = NAMES.get(side);
        int first = LocalPorts.range(MEMBERS);
        String ports = "localhost:" + first + "-" + (first + MEMBERS - 1);
        lines.add(name + ".etcd.endpoints=" + clusters.get(side).endpoints());
        lines.add(name + ".workers=" + workers.get(side).address());
        lines.add(name + ".picsou.receiving.places=" + ports);
        lines.add(name + ".picsou.listen=" + ports);
      }
      Files.write(file, lines);
    }

    @Override
    public List<EtcdCluster> clusters() {
      return clusters;
    }

    @Override
    public String prefix() {
      return PREFIX;
    }

    @Override
    public boolean thirdMayLead() {
      return false;
    }

    @Override
    public List<String> start(int from, int to) {
      return to == FailoverRound.THIRD
          ? mirrors.start(from, to)
          : List.of("connect", "start", file.toString(), NAMES.get(from), NAMES.get(to));
    }

    @Override
    public List<String> promote(int site, int source) {
      return site == FailoverRound.THIRD
          ? mirrors.promote(site, source)
          : List.of("connect", "failover", file.toString(), NAMES.get(site), "--give-up=20");
    }

    @Override
    public List<String> promoteLost(int site) {
      return site == FailoverRound.THIRD
          ? mirrors.promoteLost(site)
          : List.of(
              "connect", "failover", file.toString(), NAMES.get(site), "--give-up=20", "--lost");
    }

    @Override
    public void disturb(int side) {
      if (killed[side]) {
        workers.get(side).restart();
      } else {
        workers.get(side).kill();
      }
      killed[side] = !killed[side];
    }

    @Override
    public void calmDown() {
      for (int side = 0; side < 2; side++) {
        if (killed[side]) {
          disturb(side);
        }
      }
    }
  }
}
