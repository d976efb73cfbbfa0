package io.picsou.standby.rounds;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Two clusters replicate to each other through logs, and the clients of both change the same keys.
 */
final class TwoWayRound extends Round {
  /** The faults that preserve the history, which two-way replication needs. */
  static final Set<Fault> FAULTS =
      EnumSet.of(
          Fault.MANY_WRITES,
          Fault.HOT_KEY,
          Fault.LEASES,
          Fault.SLOW_TARGET,
          Fault.SILENT_TARGET,
          Fault.LARGE_AMONG_SMALL,
          Fault.SOURCE_MEMBER_OFFLINE,
          Fault.TARGET_MEMBER_OFFLINE,
          Fault.LATE_REQUESTS,
          Fault.FOREIGN_WRITE_DURING_LARGE_BATCH,
          Fault.KILLED,
          Fault.ANOTHER_INSTANCE,
          Fault.FOREIGN_WRITES_TO_SAME_KEYS,
          Fault.CONCURRENT_FOREIGN_WRITE,
          Fault.FOREIGN_WRITES_WHILE_STOPPED,
          Fault.CHANGED_DIRECTION);

  private static final Range RANGE = new Range("");

  /** The sites count as settled after this many consecutive comparisons find them equal. */
  private static final int QUIET_TICKS = 10;

  private final Site[] sites = new Site[2];
  private final Link[] links = new Link[2];

  /** The index of the site that is currently the source for faults and writes. */
  private int side;

  private int equal;

  TwoWayRound(long seed, Set<Fault> allowed) {
    super("both ways", seed, allowed);
  }

  @Override
  void start(Path directory) {
    sites[0] = open("a", directory, Fault.FULL_SOURCE);
    sites[1] = open("b", directory, Fault.FULL_TARGET);
    describe("%d members and %d", sites[0].cluster.size(), sites[1].cluster.size());
    for (side = 0; side < 2; side++) {
      source().clients.write(30);
      links[side] = new LogLink("log" + side, source(), target(), RANGE, /* proves= */ false);
    }
    for (side = 1; side >= 0; side--) {
      startLink();
    }
    side = 0;
  }

  @Override
  Site source() {
    return sites[side];
  }

  @Override
  Site target() {
    return sites[1 - side];
  }

  @Override
  Link link() {
    return links[side];
  }

  @Override
  void startLink() {
    link().start(false);
  }

  @Override
  void changeDirection() {
    side = 1 - side;
    source().clients.write(random.nextInt(40));
  }

  @Override
  boolean settled() {
    for (Link each : links) {
      if (each.failure() != null) {
        throw new AssertionError("it has stopped: " + each.failure(), each.failure());
      }
    }
    sites[0].recordHistory();
    sites[1].recordHistory();
    equal = content(0).equals(content(1)) ? equal + 1 : 0;
    return equal >= QUIET_TICKS;
  }

  private Map<String, String> content(int site) {
    return RANGE.filter(sites[site].history.content());
  }

  @Override
  String difference() {
    Set<Map.Entry<String, String>> different = new TreeSet<>(Map.Entry.comparingByKey());
    different.addAll(content(0).entrySet());
    different.removeAll(content(1).entrySet());
    return "only one side has %s; they say %s and %s"
        .formatted(different.stream().limit(5).toList(), links[0].messages(), links[1].messages());
  }

  @Override
  public void close() {
    Closing.all(links[0], links[1], sites[0], sites[1]);
  }
}
