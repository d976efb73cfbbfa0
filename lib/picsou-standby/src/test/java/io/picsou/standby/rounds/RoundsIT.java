package io.picsou.standby.rounds;

import io.picsou.etcd.client.Etcdctl;
import io.picsou.standby.rounds.OneWayRound.Kind;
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
 * Injects random faults into the replication between two clusters. {@code -Dpicsou.rounds} sets the
 * number of rounds, {@code -Dpicsou.seed} the first seed, and {@code -Dpicsou.faults} the
 * comma-separated values of {@link Fault} to choose from.
 */
@Tag("slow")
@Tag("seeded")
class RoundsIT {
  private static final int ROUNDS = Integer.getInteger("picsou.rounds", 1);
  private static final long SEED = Long.getLong("picsou.seed", 6);

  @TempDir Path directory;

  /** Creates the round for a seed. */
  private interface RoundFactory {
    Round create(long seed, Set<Fault> allowed);
  }

  @TestFactory
  Stream<DynamicTest> mirrors() {
    return rounds(
        (seed, allowed) -> new OneWayRound(Kind.MIRROR, seed, allowed), EnumSet.allOf(Fault.class));
  }

  @TestFactory
  Stream<DynamicTest> logs() {
    return rounds(
        (seed, allowed) -> new OneWayRound(Kind.LOG, seed, allowed), EnumSet.allOf(Fault.class));
  }

  /** The source loses nothing, so the check of its history must never stop replication. */
  @TestFactory
  Stream<DynamicTest> logsWithProof() {
    EnumSet<Fault> losses =
        EnumSet.of(
            Fault.RESTORED_SOURCE,
            Fault.RESTORED_SOURCE_WITH_OTHER_ID,
            Fault.CHANGED_DIRECTION_AND_BACK);
    return rounds(
        (seed, allowed) -> new OneWayRound(Kind.LOG_WITH_PROOF, seed, allowed),
        EnumSet.complementOf(losses));
  }

  @TestFactory
  Stream<DynamicTest> bothWays() {
    return rounds(TwoWayRound::new, TwoWayRound.FAULTS);
  }

  private Stream<DynamicTest> rounds(RoundFactory factory, Set<Fault> possible) {
    Set<Fault> allowed = EnumSet.copyOf(possible);
    String names = System.getProperty("picsou.faults", "");
    if (!names.isEmpty()) {
      allowed.retainAll(Arrays.stream(names.split(",")).map(Fault::valueOf).toList());
    }
    return LongStream.range(SEED, SEED + ROUNDS)
        .mapToObj(
            seed -> DynamicTest.dynamicTest("seed " + seed, () -> run(factory, seed, allowed)));
  }

  private void run(RoundFactory factory, long seed, Set<Fault> allowed) throws IOException {
    Path files = Files.createTempDirectory(directory, "round");
    long begin = System.nanoTime();
    AssertionError failure = null;
    Round round = factory.create(seed, allowed);
    try (round) {
      round.run(files);
    } catch (RuntimeException | AssertionError e) {
      failure = new AssertionError("%s%n%s".formatted(round, e.getMessage()), e);
    }
    Duration took = Duration.ofNanos(System.nanoTime() - begin);
    System.out.printf("%s s, ", took.toSeconds());
    System.out.println(failure == null ? round + ": right" : "WRONG: " + failure.getMessage());
    Etcdctl.delete(files);
    if (failure != null) {
      throw failure;
    }
  }
}
