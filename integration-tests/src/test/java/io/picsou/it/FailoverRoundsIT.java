package io.picsou.it;

import io.picsou.local.LocalPorts;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.mirror.Mirror;
import io.picsou.rsm.etcd.mirror.MirrorEnd;
import io.picsou.rsm.etcd.mirror.MirrorOptions;
import io.picsou.rsm.etcd.mirror.MirrorSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link FailoverRound}s on two clusters of three members. {@code -Dpicsou.failover.rounds} says
 * how many, and {@code -Dpicsou.seed} where to begin. Each round continues with the clusters, roles
 * and epochs that the round before has left.
 */
@Tag("slow")
class FailoverRoundsIT {
  private static final int ROUNDS = Integer.getInteger("picsou.failover.rounds", 1);
  private static final long SEED = Long.getLong("picsou.seed", 1);
  private static final int MEMBERS = 3;
  private static final List<String> NAMES = List.of("a", "b");

  @TempDir private Path directory;

  @Test
  void mirrorsLoseNoAcknowledgedWrite() throws Exception {
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), MEMBERS);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), MEMBERS)) {
      for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
        Path files = directory.resolve("round" + seed);
        Mirrors pair = new Mirrors(List.of(a, b), "round" + seed + "/", files);
        try {
          new FailoverRound(pair, files, seed, (int) (seed % 2)).run();
        } finally {
          pair.calmDown();
        }
      }
    }
  }

  @Test
  void connectorsLoseNoAcknowledgedWrite() throws Exception {
    Path plugins = directory.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), MEMBERS);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), MEMBERS);
        KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"));
        ConnectProcess workerA = ConnectProcess.start(directory, "a", kafka.bootstrap(), plugins);
        ConnectProcess workerB = ConnectProcess.start(directory, "b", kafka.bootstrap(), plugins)) {
      Connectors pair =
          new Connectors(
              List.of(a, b), List.of(workerA, workerB), directory.resolve("pair.properties"));
      int primary = 0;
      for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
        primary = new FailoverRound(pair, directory.resolve("round" + seed), seed, primary).run();
      }
    }
  }

  /** {@code picsou mirror} and {@code picsou promote}. */
  private static final class Mirrors implements FailoverRound.Pair {
    private final List<EtcdCluster> clusters;
    private final String prefix;
    private final Path rescueDirectory;
    private volatile boolean stopped;
    private Thread service;

    Mirrors(List<EtcdCluster> clusters, String prefix, Path rescueDirectory) {
      this.clusters = clusters;
      this.prefix = prefix;
      this.rescueDirectory = rescueDirectory;
    }

    @Override
    public EtcdCluster cluster(int side) {
      return clusters.get(side);
    }

    @Override
    public String prefix() {
      return prefix;
    }

    @Override
    public List<String> start(int from) {
      return List.of("mirror", at(from), at(1 - from), "--prefix", prefix, "--until-synced");
    }

    @Override
    public List<String> promote(int side, boolean lost) {
      String mode = lost ? "--lost" : "--source=" + at(1 - side);
      return List.of("promote", at(side), mode, "--prefix", prefix, "--give-up=15");
    }

    private String at(int side) {
      return cluster(side).endpoints();
    }

    /** As a service does, it starts again whenever it has failed. */
    @Override
    public void leaveRunning(int from, boolean replace) {
      MirrorSettings settings =
          new MirrorSettings(end(from), end(1 - from), prefix, prefix, replace);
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

    private MirrorEnd end(int side) {
      return new MirrorEnd(Map.of(EtcdConfig.ENDPOINTS, at(side)), Map.of());
    }

    @Override
    public void calmDown() throws InterruptedException {
      stopped = true;
      if (service != null) {
        service.join();
      }
    }
  }

  /** {@code picsou connect}. */
  private static final class Connectors implements FailoverRound.Pair {
    private final List<EtcdCluster> clusters;
    private final List<ConnectProcess> workers;
    private final Path file;
    private final boolean[] killed = new boolean[2];

    Connectors(List<EtcdCluster> clusters, List<ConnectProcess> workers, Path file)
        throws IOException {
      this.clusters = clusters;
      this.workers = workers;
      this.file = file;
      List<String> lines = new ArrayList<>(List.of("a.etcd.include.prefixes=" + prefix()));
      for (int side = 0; side < 2; side++) {
        String name = NAMES.get(side);
        int first = LocalPorts.range(MEMBERS);
        String ports = "localhost:" + first + "-" + (first + MEMBERS - 1);
        lines.add(name + ".etcd.endpoints=" + cluster(side).endpoints());
        lines.add(name + ".workers=" + workers.get(side).address());
        lines.add(name + ".picsou.receiving.places=" + ports);
        lines.add(name + ".picsou.listen=" + ports);
      }
      Files.write(file, lines);
    }

    @Override
    public EtcdCluster cluster(int side) {
      return clusters.get(side);
    }

    @Override
    public String prefix() {
      return "app/";
    }

    @Override
    public List<String> start(int from) {
      return List.of("connect", "start", file.toString(), NAMES.get(from), NAMES.get(1 - from));
    }

    @Override
    public List<String> promote(int side, boolean lost) {
      List<String> command =
          new ArrayList<>(
              List.of("connect", "failover", file.toString(), NAMES.get(side), "--give-up=20"));
      if (lost) {
        command.add("--lost");
      }
      return command;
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
