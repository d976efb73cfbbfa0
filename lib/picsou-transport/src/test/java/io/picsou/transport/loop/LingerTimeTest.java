package io.picsou.transport.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.protocol.Peer;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.Loopback;
import io.picsou.transport.handshake.EndpointIdentity;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LingerTimeTest {
  private static final long MILLI = 1_000_000;
  private static final long LONGEST = LingerTime.MAX.toNanos();

  @Test
  void lingersLongerForMorePeersWithinBounds() {
    Duration linger = Duration.ofMillis(1);
    assertThat(LingerTime.nanos(linger, 1, 0)).isEqualTo(MILLI);
    assertThat(LingerTime.nanos(linger, LingerTime.PEERS, 0)).isEqualTo(MILLI);
    assertThat(LingerTime.nanos(linger, 3 * LingerTime.PEERS, 0)).isEqualTo(3 * MILLI);
    assertThat(LingerTime.nanos(linger, 1_000 * LingerTime.PEERS, 0)).isEqualTo(LONGEST);
    assertThat(LingerTime.nanos(Duration.ZERO, 100, 100)).isZero();
  }

  @Test
  void lingersLongerWithManyEndpointsPerCpu() {
    Duration linger = Duration.ofMillis(1);
    assertThat(LingerTime.nanos(linger, 1, LingerTime.ENDPOINTS_PER_CPU)).isEqualTo(MILLI);
    assertThat(LingerTime.nanos(linger, 1, 4.5 * LingerTime.ENDPOINTS_PER_CPU))
        .isEqualTo(9 * MILLI / 2);
    assertThat(LingerTime.nanos(linger, 3 * LingerTime.PEERS, 2 * LingerTime.ENDPOINTS_PER_CPU))
        .as("the longer one")
        .isEqualTo(3 * MILLI);
    assertThat(LingerTime.nanos(linger, 1, 1_000 * LingerTime.ENDPOINTS_PER_CPU))
        .isEqualTo(LONGEST);
  }

  @Test
  void peersAreTheOtherClusterAndForAReceiverAlsoItsOwn() {
    var link = Loopback.link("peers", 4, 7);
    var options = EndpointOptions.defaults();
    assertThat(EndpointIdentity.of(link, Peer.sender(0), options).peers()).isEqualTo(7);
    assertThat(EndpointIdentity.of(link, Peer.receiver(0), options).peers()).isEqualTo(10);
  }
}
