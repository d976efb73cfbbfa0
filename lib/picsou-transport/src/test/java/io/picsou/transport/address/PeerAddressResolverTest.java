package io.picsou.transport.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.HostPort;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.Peer;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.handshake.EndpointIdentity;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerAddressResolverTest {
  private static List<String> candidatesOfFirst(String... addresses) {
    return listenAddresses("", addresses);
  }

  private static List<String> listenAddresses(String listen, String... addresses) {
    List<Replica> replicas =
        IntStream.range(0, addresses.length)
            .mapToObj(i -> new Replica(i, addresses[i], 1))
            .toList();
    Thresholds none = Thresholds.crash(1);
    Cluster sending = new Cluster("a", 0, List.of(new Replica(0, "", 1)), none);
    Link link = new Link("a-to-b", sending, new Cluster("b", 0, replicas, none));
    EndpointOptions options = EndpointOptions.defaults().withListen(listen);
    return PeerAddressResolver.listenAddresses(EndpointIdentity.of(link, Peer.receiver(0), options))
        .stream()
        .map(HostPort::toString)
        .toList();
  }

  @Test
  void aReceiverKeepsItsPortAtTheHostsOfTheOthers() {
    assertThat(candidatesOfFirst("b0:7100", "b1:7101", "b2:7102", "b1:7103"))
        .containsExactly("b0:7100", "b1:7100", "b2:7100");
  }

  /**
   * Otherwise a sender that searches for it could replace its own connection to another receiver of
   * an older release.
   */
  @Test
  void aReceiverWhosePortIsNotUniqueHasOneAddress() {
    assertThat(candidatesOfFirst("b0:7100", "b1:7100", "b2:7102")).containsExactly("b0:7100");
  }

  @Test
  void malformedAddressesOfOthersDoNotMatter() {
    assertThat(candidatesOfFirst("b0:7100", "b1", "http://b2/x", "")).containsExactly("b0:7100");
  }

  @Test
  void theListenSettingOverridesTheAddress() {
    assertThat(listenAddresses("0.0.0.0:7100-7101", "b0:1", "b1:2"))
        .containsExactlyElementsOf(Stream.of(7100, 7101).map(port -> "0.0.0.0:" + port).toList());
  }
}
