package io.picsou.rsm.etcd.rounds;

import io.picsou.rsm.etcd.Etcdctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rounds of random trouble between two clusters. {@code -Dpicsou.rounds} says how many, {@code
 * -Dpicsou.seed} where to begin, and {@code -Dpicsou.troubles} names some of {@link Trouble} to
 * draw from.
 */
@Tag("random")
class RoundsIT {
  private static final int ROUNDS = Integer.getInteger("picsou.rounds", 1);
  private static final long SEED = Long.getLong("picsou.seed", 6);

  @TempDir Path directory;

  /** Makes the round of a seed. */
  private interface Game {
    Round draw(long seed, Set<Trouble> allowed);
  }

  @TestFactory
  Stream<DynamicTest> mirrors() {
    return rounds(
        (seed, allowed) -> new OneWayRound(false, seed, allowed), EnumSet.allOf(Trouble.class));
  }

  @TestFactory
  Stream<DynamicTest> logs() {
    return rounds(
        (seed, allowed) -> new OneWayRound(true, seed, allowed), EnumSet.allOf(Trouble.class));
  }

  @TestFactory
  Stream<DynamicTest> bothWays() {
    return rounds(TwoWayRound::new, TwoWayRound.TROUBLES);
  }

  private Stream<DynamicTest> rounds(Game game, Set<Trouble> possible) {
    Set<Trouble> allowed = EnumSet.copyOf(possible);
    String names = System.getProperty("picsou.troubles", "");
    if (!names.isEmpty()) {
      allowed.retainAll(Arrays.stream(names.split(",")).map(Trouble::valueOf).toList());
    }
    return LongStream.range(SEED, SEED + ROUNDS)
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> run(game, seed, allowed)));
  }

  private void run(Game game, long seed, Set<Trouble> allowed) throws IOException {
    Path files = Files.createTempDirectory(directory, "round");
    long begin = System.nanoTime();
    AssertionError wrong = null;
    Round round = game.draw(seed, allowed);
    try (round) {
      round.run(files);
    } catch (RuntimeException | AssertionError e) {
      wrong = new AssertionError("%s%n%s".formatted(round, e.getMessage()), e);
    }
    Duration took = Duration.ofNanos(System.nanoTime() - begin);
    System.out.printf("%d s, ", took.toSeconds());
    System.out.println(wrong == null ? round + ": right" : "WRONG: " + wrong.getMessage());
    Etcdctl.delete(files);
    if (wrong != null) {
      throw wrong;
    }
  }
}
