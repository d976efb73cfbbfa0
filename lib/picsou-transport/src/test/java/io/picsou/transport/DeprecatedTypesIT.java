package io.picsou.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Side;
import io.picsou.transport.settings.HostPort;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a link as programs do that were written for release 1.0.0. */
@SuppressWarnings("deprecation")
@Timeout(60)
class DeprecatedTypesIT {
  @Test
  void aLinkDeliversAndReportsMetrics() throws InterruptedException {
    String address = Loopback.link("old", 1, 1).receiving().replicas().get(0).address();
    Map<String, String> settings =
        Map.of(
            "picsou.link.id", "old",
            "picsou.sending.cluster", "s",
            "picsou.sending.replicas", "0",
            "picsou.receiving.cluster", "r",
            "picsou.receiving.replicas", "0@" + address);
    LinkConfig config =
        new LinkConfig(
            new AbstractConfig(LinkConfig.define(new ConfigDef()), settings, false), Side.SENDING);
    Link link = config.link();

    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, config.options(), 7);
        SenderEndpoint sender = SenderEndpoint.open(link, 0, config.options(), 7)) {
      assertThat(sender.offer(Loopback.run(8, 8, 100), Loopback.WAIT)).isTrue();

      assertThat(receiver.poll(Loopback.WAIT).last()).isEqualTo(8);
      assertThat(receiver.port()).isEqualTo(HostPort.parse(address).port());
      assertThat(receiver.figures().get(0).values()).containsEntry("LastEntry", 7L);
      assertThat(sender.figures())
          .extracting(each -> each.type())
          .containsExactly("sender", "sender-peer");
    }
  }
}
