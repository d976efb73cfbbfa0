package io.picsou.rsm.etcd.rounds;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Two sites, what carries changes between them, and some troubles. All that is drawn follows from
 * the seed. In the end both have the same keys.
 */
abstract class Round implements AutoCloseable {
  /**
   * How many looks in a row may show nothing new at both sites, and how many there may be at all. A
   * busy machine makes the looks slow, too, so this says more than a time.
   */
  private static final int MOST_QUIET_LOOKS = 500;

  private static final int MOST_LOOKS = 5_000;

  private static final long TICK_MILLIS = 50;
  private static final long RENEWAL_MILLIS = 700;
  private static final int MOST_TROUBLES = 4;
  private static final String QUOTA = "--quota-backend-bytes=" + (16 << 20);

  final Random random;
  private final List<Trouble> troubles = new ArrayList<>();
  private final StringBuilder story = new StringBuilder();

  Round(String kind, long seed, Set<Trouble> allowed) {
    // The first numbers of seeds that are close to each other are alike, unless they are spread.
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    tell("%s with seed %d", kind, seed);
    List<Trouble> all = allowed.stream().sorted().toList();
    for (int i = random.nextInt(MOST_TROUBLES); i >= 0; i--) {
      troubles.add(all.get(random.nextInt(all.size())));
    }
  }

  /** Starts both sites, and what carries changes between them. */
  abstract void start(Path directory);

  abstract Site source();

  abstract Site target();

  abstract Link link();

  /** Starts another instance of the link. */
  abstract void startLink();

  /** Whether the trouble is over, and both are equal. */
  abstract boolean settled();

  /** The reason to give if that takes too long. */
  abstract String difference();

  /** Clients turn to the other site. */
  abstract void changeDirection();

  /** Clients turn to the other site and back, and then the first link is started again. */
  void changeDirectionAndBack() {
    changeDirection();
    changeDirection();
  }

  /** For a while the target may show what the source never had. */
  void pardon() {}

  boolean draws(Trouble trouble) {
    return troubles.contains(trouble);
  }

  final void run(Path directory) {
    start(directory);
    for (Trouble each : troubles) {
      tell("%s", each);
      source().clients.write(random.nextInt(40));
      each.make(this);
      source().clients.write(random.nextInt(20));
      if (random.nextBoolean()) {
        settle();
      }
    }
    settle();
  }

  /**
   * Starts a site of one or three members.
   *
   * @param full the trouble for which it has little room
   */
  final Site open(String name, Path directory, Trouble full) {
    Access access =
        new Access(
            directory.resolve(name), draws(Trouble.NEW_CERTIFICATES), draws(Trouble.LIMITED_USERS));
    String[] flags = draws(full) ? new String[] {QUOTA} : new String[0];
    return new Site(name, access, directory, random.nextInt(3) == 0 ? 3 : 1, random, flags);
  }

  final void tell(String what, Object... more) {
    story.append(story.isEmpty() ? "" : "; ").append(what.formatted(more));
  }

  /** Time goes by, and clients renew their leases. */
  final void pass(long millis) {
    long end = System.nanoTime() + Duration.ofMillis(millis).toNanos();
    for (long left = millis; left > 0; left = (end - System.nanoTime()) / 1_000_000) {
      Threads.sleep(Math.min(left, RENEWAL_MILLIS));
      source().clients.renew();
    }
  }

  /** Waits until both are equal. */
  final void settle() {
    await("both are equal", this::settled);
  }

  final void await(String what, BooleanSupplier condition) {
    int quiet = 0;
    int seen = 0;
    for (int looks = 0; !condition.getAsBoolean(); looks++) {
      source().look();
      target().look();
      int now = source().history.size() + target().history.size();
      quiet = now == seen ? quiet + 1 : 0;
      seen = now;
      if (quiet > MOST_QUIET_LOOKS || looks > MOST_LOOKS) {
        throw new AssertionError(
            "not after %d looks, the last %d without any news: %s. %s"
                .formatted(looks, quiet, what, difference()));
      }
      pass(TICK_MILLIS);
    }
  }

  /** The troubles that this round has drawn. */
  @Override
  public final String toString() {
    return story.toString();
  }

  @Override
  public abstract void close();
}
