package io.picsou.sim;

import static io.picsou.sim.SlowLines.MEGABIT;
import static io.picsou.sim.SlowLines.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.protocol.Peer;
import io.picsou.sim.SlowLines.Result;
import io.picsou.sim.scenario.Fault;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the throughput of a link with default settings on slow lines, in virtual time. */
@Tag("slow")
class SlowLinesTest {
  private static final long MEGABYTE = 1_000_000;
  private static final long FOR_EVER = 1_000 * SECOND;
  private static final Peer SENDER = Peer.sender(0);
  private static final Peer RECEIVER = Peer.receiver(0);

  @ParameterizedTest(name = "{0} Mbit/s, entries of {1} B, turns of {2} B")
  @CsvSource({
    "1, 100, 1400",
    "1, 10000, 262144",
    "1, 1000000, 1400",
    "4, 1000, 1400",
    "4, 1000000, 262144",
    "20, 1000, 1400",
    "20, 1000000, 1400"
  })
  void aBacklogFillsASharedLineWithNewData(int megabits, int entryBytes, int turnBytes) {
    SlowLines link = new SlowLines(3, 0, entryBytes, Math.min(32, 6 * megabits) * MEGABYTE);

    Result result = link.run(new Fault.SharedLine(0, megabits * MEGABIT, turnBytes));

    assertThat(result.copies()).isLessThanOrEqualTo(1.1);
    assertThat(result.bits()).isGreaterThan(0.85 * megabits * MEGABIT);
  }

  @ParameterizedTest
  @ValueSource(ints = {10_000, 1_000_000})
  void hardlyAnythingIsResentWhenALineLosesMostOfItsCapacity(int entryBytes) {
    Result result =
        new SlowLines(3, 0, entryBytes, 40 * MEGABYTE)
            .run(
                new Fault.SharedLine(0, 100 * MEGABIT, 1_400),
                new Fault.SharedLine(2 * SECOND, 2 * MEGABIT, 1_400));

    assertThat(result.copies()).isLessThanOrEqualTo(1.1);
  }

  @Test
  void separateSlowPathsAreUsedInParallel() {
    Result result = new SlowLines(3, MEGABIT, 10_000, 60 * MEGABYTE).run();

    assertThat(result.copies()).isEqualTo(1);
    assertThat(result.bits()).isGreaterThan(7.0 * MEGABIT);
  }

  /** A bandwidth limit gives every sender the same share, which its paths divide among them. */
  @Test
  void equallyLimitedSendersUseTheirShares() {
    long bits = 4 * MEGABIT / 3;
    Fault[] limits = new Fault[3];
    Arrays.setAll(limits, id -> new Fault.SlowSender(Peer.sender(id), 0, FOR_EVER, bits));

    Result result = new SlowLines(3, 0, 1_000, 24 * MEGABYTE).run(limits);

    assertThat(result.copies()).isLessThanOrEqualTo(1.1);
    assertThat(result.bits()).isGreaterThan(0.85 * 3 * bits);
  }

  /** With four replicas, the slow one may be Byzantine, and trickle on purpose. */
  @ParameterizedTest(name = "{0} replicas, {1} bit/s")
  @CsvSource({"3, 1000000", "3, 40000", "4, 1000000", "4, 40000"})
  void aSlowPathOrSenderCostsAboutAsMuchAsADeadSenderAtMost(int replicas, long bits) {
    SlowLines link = new SlowLines(replicas, 4 * MEGABIT, 10_000, 240 * MEGABYTE);

    Result dead = link.run(new Fault.Crash(SENDER, 2 * SECOND, Fault.NEVER, true));
    Result path = link.run(new Fault.SlowPath(SENDER, RECEIVER, 2 * SECOND, FOR_EVER, bits));
    Result sender = link.run(new Fault.SlowSender(SENDER, 2 * SECOND, FOR_EVER, bits));

    assertThat(path.bits()).isGreaterThan(0.85 * dead.bits());
    assertThat(sender.bits()).isGreaterThan(0.85 * dead.bits());
  }

  /** Without the recovered path or sender, the link would have about half of its throughput. */
  @Test
  void aPathOrSenderIsUsedAgainWhenItRecovers() {
    SlowLines link = new SlowLines(3, 4 * MEGABIT, 10_000, 300 * MEGABYTE);

    Result healthy = link.run();
    Result path = link.run(new Fault.SlowPath(SENDER, RECEIVER, SECOND, 6 * SECOND, 100_000));
    Result sender = link.run(new Fault.SlowSender(SENDER, SECOND, 6 * SECOND, 100_000));

    assertThat(path.bits()).isGreaterThan(0.8 * healthy.bits());
    assertThat(sender.bits()).isGreaterThan(0.8 * healthy.bits());
  }
}
