package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.metrics.MetricDescription;
import io.picsou.common.metrics.MetricGroup;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the metrics of both ends of a link while it stalls, runs and closes. */
@Timeout(120)
class MetricsIT {
  private static final long ENTRIES = 1_000;

  @Test
  void reportLagAndConnections() throws Exception {
    try (LinkFixture fixture =
        new LinkFixture(Loopback.link("fig,\"*", 1, 3), Loopback.options(), ENTRIES, 100, 100)) {
      fixture.startSender(0);
      MetricGroup sender = fixture.sender(0).metrics().get(0);
      await().until(() -> sender.values().get("LagEntries").equals(ENTRIES));
      assertThat(sender.values())
          .containsEntry("LastEntry", 0L)
          .containsEntry("PeersConnected", 0L)
          .containsEntry("PeersAway", 3L);
      assertThat((long) sender.values().get("LagBytes")).isGreaterThan(100 * ENTRIES);
      assertThat((double) sender.values().get("LagSeconds")).isPositive();

      fixture.startReceiver(0);
      fixture.startReceiver(1);
      fixture.awaitAllDelivered();

      MetricGroup receiver = fixture.receiver(0).metrics().get(0);
      for (MetricGroup end : List.of(sender, receiver)) {
        await()
            .untilAsserted(() ->
                assertThat(end.values())
                    .containsEntry("LastEntry", ENTRIES)
                    .containsEntry("LagEntries", 0L)
                    .containsEntry("LagBytes", 0L)
                    .containsEntry("LagSeconds", 0.0)
                    .containsEntry("EntriesInFlight", 0L)
                    .containsEntry("PeersConnected", 2L));
      }
      await().untilAsserted(() -> assertPeers(fixture.sender(0).metrics()));
      assertDocumented(fixture.sender(0).metrics(), fixture.receiver(0).metrics());
      assertThat(sender.values()).containsEntry("Reconnects", 0L);
      fixture.stopReceiver(1);
      await().until(() -> sender.values().get("PeersAway").equals(2L));
      fixture.startReceiver(1);
      await().until(() -> sender.values().get("Reconnects").equals(1L));
    }
    assertThat(ManagementFactory.getPlatformMBeanServer().queryNames(all("fig,\"*"), null))
        .isEmpty();
  }

  private static ObjectName all(String link) throws Exception {
    return new ObjectName("io.picsou:link=" + ObjectName.quote(link) + ",*");
  }

  private static void assertPeers(List<MetricGroup> groups) throws Exception {
    assertThat(ManagementFactory.getPlatformMBeanServer().queryNames(all("fig,\"*"), null))
        .as("the sender with 3 peers, two receivers with 3 each")
        .hasSize(4 + 4 + 4);
    assertThat(groups.stream().skip(1))
        .extracting(
            peer -> peer.type() + " " + peer.tags().get("peer") + " " + state(peer.values()))
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo("sender-peer receiver-0 1 connected"),
            second -> assertThat(second).isEqualTo("sender-peer receiver-1 1 connected"),
            third -> assertThat(third).startsWith("sender-peer receiver-2 0 not reachable"));
  }

  private static String state(Map<String, Object> peer) {
    return peer.get("Connected") + " " + peer.get("State");
  }

  private static void assertDocumented(List<MetricGroup> sender, List<MetricGroup> receiver) {
    Stream.concat(sender.stream(), receiver.stream())
        .forEach(group ->
            assertThat(group.values().keySet())
                .as("documented metrics of a %s", group.type())
                .containsExactlyInAnyOrderElementsOf(
                    MetricDescription.ALL.stream()
                        .filter(description -> description.types().contains(group.type()))
                        .map(MetricDescription::name)
                        .toList()));
  }
}
