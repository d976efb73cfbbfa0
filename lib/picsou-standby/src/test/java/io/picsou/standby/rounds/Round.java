package io.picsou.standby.rounds;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One randomized test run: two sites, replication between them, and a few faults. The seed
 * determines all random choices. At the end, both sites must have the same keys.
 */
abstract class Round implements AutoCloseable {
  /**
   * The limits for consecutive polls without any new revision, and for all polls. A busy machine
   * also slows the polls down, so a count is more reliable than a timeout.
   */
  private static final int MAX_IDLE_POLLS = 500;

  private static final int MAX_POLLS = 5_000;

  private static final long TICK_MILLIS = 50;
  private static final long RENEWAL_MILLIS = 700;
  private static final int MAX_FAULTS = 4;
  private static final String QUOTA = "--quota-backend-bytes=" + (16 << 20);

  final Random random;
  private final List<Fault> faults = new ArrayList<>();
  private final StringBuilder description = new StringBuilder();

  /** Whether the path to the target delays and reorders requests. */
  private final boolean delayed;

  Round(String kind, long seed, Set<Fault> allowed) {
    // Similar seeds give similar first numbers, unless they are scrambled.
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    describe("%s with seed %d", kind, seed);
    List<Fault> all = allowed.stream().sorted().toList();
    for (int i = random.nextInt(MAX_FAULTS); i >= 0; i--) {
      faults.add(all.get(random.nextInt(all.size())));
    }
    delayed = random.nextBoolean() || faults.contains(Fault.LATE_REQUESTS);
    if (delayed) {
      describe("a delayed path");
    }
  }

  /** Starts both sites and the replication between them. */
  abstract void start(Path directory);

  abstract Site source();

  abstract Site target();

  abstract Link link();

  /** Starts another instance of the link. */
  abstract void startLink();

  /** Returns whether the sites have recovered from all faults and are equal. */
  abstract boolean settled();

  /** Describes how the sites differ, for the message of a timeout. */
  abstract String difference();

  /** Moves the clients to the other site. */
  abstract void changeDirection();

  /** Moves the clients to the other site and back, and then restarts the first link. */
  void changeDirectionAndBack() {
    changeDirection();
    changeDirection();
  }

  /** Allows the target to have states that the source never had, until it has caught up. */
  void allowUnknownStates() {}

  boolean includes(Fault fault) {
    return faults.contains(fault);
  }

  final void run(Path directory) {
    start(directory);
    for (Fault each : faults) {
      describe("%s", each);
      source().clients.write(random.nextInt(40));
      each.inject(this);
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
   * @param full if the round includes this fault, the site gets a small quota
   */
  final Site open(String name, Path directory, Fault full) {
    Access access =
        new Access(
            directory.resolve(name),
            includes(Fault.NEW_CERTIFICATES),
            includes(Fault.LIMITED_USERS));
    String[] flags = includes(full) ? new String[] {QUOTA} : new String[0];
    Site site = new Site(name, access, directory, random.nextInt(3) == 0 ? 3 : 1, random, flags);
    if (delayed) {
      site.delayReplication(random.nextLong());
    }
    return site;
  }

  final void describe(String what, Object... more) {
    description.append(description.isEmpty() ? "" : "; ").append(what.formatted(more));
  }

  /** Waits while the clients renew their leases. */
  final void waitMillis(long millis) {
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
    for (int polls = 0; !condition.getAsBoolean(); polls++) {
      source().recordHistory();
      target().recordHistory();
      int now = source().history.size() + target().history.size();
      quiet = now == seen ? quiet + 1 : 0;
      seen = now;
      if (quiet > MAX_IDLE_POLLS || polls > MAX_POLLS) {
        throw new AssertionError(
            "timed out after %s polls, the last %s without a new revision, waiting until: %s. %s"
                .formatted(polls, quiet, what, difference()));
      }
      waitMillis(TICK_MILLIS);
    }
  }

  /** Describes the seed and the faults of this round. */
  @Override
  public final String toString() {
    return description.toString();
  }

  @Override
  public abstract void close();
}
