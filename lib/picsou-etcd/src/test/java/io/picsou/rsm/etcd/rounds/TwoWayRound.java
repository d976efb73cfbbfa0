package io.picsou.rsm.etcd.rounds;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Two clusters feed each other by logs, and clients of both change the same keys. */
final class TwoWayRound extends Round {
  /** Those that keep history, which two logs need. */
  static final Set<Trouble> TROUBLES =
      EnumSet.of(
          Trouble.MANY_WRITES,
          Trouble.HOT_KEY,
          Trouble.LEASES,
          Trouble.SLOW_TARGET,
          Trouble.SILENT_TARGET,
          Trouble.LARGE_AMONG_SMALL,
          Trouble.SOURCE_MEMBER_AWAY,
          Trouble.TARGET_MEMBER_AWAY,
          Trouble.KILLED,
          Trouble.ANOTHER_INSTANCE,
          Trouble.OTHERS_WITH_THE_SAME_KEYS,
          Trouble.OTHERS_AT_THE_SAME_MOMENT,
          Trouble.OTHERS_WHILE_STOPPED,
          Trouble.CHANGED_DIRECTION);

  private static final Range RANGE = new Range("");

  /** How many times both were equal in a row before they count as settled. */
  private static final int QUIET_TICKS = 10;

  private final Site[] sites = new Site[2];
  private final Link[] links = new Link[2];

  /** Which of the two is the source of what happens now. */
  private int side;

  private int equal;

  TwoWayRound(long seed, Set<Trouble> allowed) {
    super("both ways", seed, allowed);
  }

  @Override
  void start(Path directory) {
    sites[0] = open("a", directory, Trouble.FULL_SOURCE);
    sites[1] = open("b", directory, Trouble.FULL_TARGET);
    tell("%d members and %d", sites[0].cluster.size(), sites[1].cluster.size());
    for (side = 0; side < 2; side++) {
      source().clients.write(30);
      links[side] = new LogLink("log" + side, source(), target(), RANGE);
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
    sites[0].look();
    sites[1].look();
    equal = content(0).equals(content(1)) ? equal + 1 : 0;
    return equal >= QUIET_TICKS;
  }

  private Map<String, String> content(int site) {
    return RANGE.of(sites[site].history.content());
  }

  @Override
  String difference() {
    Set<Map.Entry<String, String>> different = new TreeSet<>(Map.Entry.comparingByKey());
    different.addAll(content(0).entrySet());
    different.removeAll(content(1).entrySet());
    return "only one side has %s; they say %s and %s"
        .formatted(different.stream().limit(5).toList(), links[0].said(), links[1].said());
  }

  @Override
  public void close() {
    Closing.all(links[0], links[1], sites[0], sites[1]);
  }
}
