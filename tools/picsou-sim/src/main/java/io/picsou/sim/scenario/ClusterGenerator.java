package io.picsou.sim.scenario;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates random clusters of 1 to 19 replicas, with equal or skewed stakes, and crash or
 * Byzantine thresholds.
 */
final class ClusterGenerator {
  private final SeededRandom random;

  ClusterGenerator(SeededRandom random) {
    this.random = random;
  }

  int size() {
    double kind = random.between(0, 99);
    if (kind < 15) {
      return random.between(1, 3);
    }
    return kind < 90 ? random.between(3, 7) : random.between(8, 19);
  }

  Cluster cluster(String id, int size) {
    return cluster(id, size, random.between(0, 9));
  }

  /** Generates the next configuration of a cluster, with other members, stakes and thresholds. */
  Cluster successor(Cluster before, int minReplicas) {
    return cluster(
        before.id(), random.between(minReplicas, 7), before.epoch() + random.between(1, 2));
  }

  private Cluster cluster(String id, int size, long epoch) {
    List<Replica> replicas = new ArrayList<>();
    int kind = random.between(0, 9);
    int heavy = random.between(0, size - 1);
    for (int i = 0; i < size; i++) {
      replicas.add(new Replica(i, "", stake(kind, i == heavy)));
    }
    return new Cluster(id, epoch, replicas, thresholds(replicas));
  }

  private long stake(int kind, boolean heavy) {
    return switch (kind) {
      case 6 -> random.between(1, 9);
      case 7 -> heavy ? 1L << random.between(1, 6) : 1;
      case 8 -> random.between(1L, 1_000_000_000_000L);
      case 9 -> 5_000_000_000L;
      default -> 1;
    };
  }

  private Thresholds thresholds(List<Replica> replicas) {
    long total = replicas.stream().mapToLong(Replica::stake).sum();
    return random.chance(0.5) ? Thresholds.crash(total) : Thresholds.byzantine(total);
  }
}
