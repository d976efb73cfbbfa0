package io.picsou.sim;

import static io.picsou.core.protocol.Peer.receiver;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.sim.scenario.Fault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restarts a receiver that cannot keep up with the load, on a network with spare bandwidth. The
 * other receivers form a quorum, which must stay current. All times are virtual seconds.
 */
@Tag("slow")
@Tag("ci")
class SlowReceiverRestartTest {
  private static final long LOAD_BITS = 6_000_000;
  private static final long NIC_BITS = 200_000_000;

  /** The quorum may lag by this many seconds. */
  private static final double MAX_LAG = 3;

  private static SteadyLoad steadyLoad(int seconds) {
    return new SteadyLoad(3, 3, false, LOAD_BITS / 8.0 / SteadyLoad.CAPACITY_BYTES, seconds);
  }

  @ParameterizedTest(name = "its NIC carries {0}% of the load")
  @ValueSource(ints = {60, 70, 90})
  void theReceiverWasSlowBeforeItsRestart(int percent) {
    SteadyLoad link =
        steadyLoad(110)
            .nicBits(NIC_BITS)
            .with(new Fault.SlowNic(receiver(2), LOAD_BITS * percent / 100))
            .down(receiver(2), 50, 51)
            .run();

    assertThat(link.peakLag(0, 45)).isLessThan(MAX_LAG);
  }

  @ParameterizedTest(name = "it was down for {0} s")
  @ValueSource(ints = {15, 60})
  void theReceiverWasUpToDateBeforeItsOutage(int outage) {
    int back = 1 + outage;
    SteadyLoad link =
        steadyLoad(back + 60)
            .nicBits(NIC_BITS)
            .with(new Fault.SlowNic(receiver(2), LOAD_BITS * 70 / 100))
            .down(receiver(2), 1, back)
            .run();

    assertThat(link.peakLag(0, back)).isLessThan(MAX_LAG);
  }
}
