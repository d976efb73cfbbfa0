package io.picsou.lab.bench.connect;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * The options of a benchmark from etcd to etcd.
 *
 * @param workers the number of workers at the standby
 * @param loads the writes per second, where 0 is full speed. They are sorted by speed, so that a
 *     system that falls behind has already completed the lower ones
 * @param profile the directory for profiles, or null for none
 */
public record EtcdOptions(
    int members,
    int workers,
    ServerOptions servers,
    int bytes,
    List<Integer> loads,
    int seconds,
    int warmUpRounds,
    int rounds,
    int giveUpSeconds,
    Path profile) {
  private static final int MAX_MEMBERS = 9;

  /** A page of the comparison must fit into one response. */
  private static final int MAX_BYTES = 100_000;

  public EtcdOptions {
    Comparator<Integer> bySpeed = Comparator.comparingInt(n -> n == 0 ? Integer.MAX_VALUE : n);
    loads = loads.stream().distinct().sorted(bySpeed).toList();
  }

  /** Throws an {@link IllegalArgumentException} that names an option which is out of range. */
  public void check() {
    checkArgument(members >= 1 && members <= MAX_MEMBERS, "--members must be 1 to %s", MAX_MEMBERS);
    checkArgument(bytes >= Long.BYTES && bytes <= MAX_BYTES, "--bytes must be 8 to %s", MAX_BYTES);
    checkArgument(!loads.isEmpty() && loads.get(0) >= 0, "--loads must be rates of 0 or more");
    checkArgument(servers.rebalanceDelayMillis() >= 0, "--rebalance-delay-ms must not be negative");
    checkArgument(giveUpSeconds >= 1, "--give-up must be at least 1");
  }

  int highestLoad() {
    return loads.get(loads.size() - 1);
  }
}
