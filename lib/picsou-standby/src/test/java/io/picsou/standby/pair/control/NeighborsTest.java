package io.picsou.standby.pair.control;

import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.standby.pair.model.PairLink;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A link shares its workers with another one, which has three receivers on five ports. */
class NeighborsTest {
  private static final String SHARED = "0.0.0.0:7100-7104";
  private static final String SEPARATE = "0.0.0.0:7200-7204";

  private final Map<String, Map<String, String>> registered =
      new HashMap<>(Map.of("other", link(3, SHARED, "taken").settings(RECEIVER)));

  private static PairLink link(int receivers, String listen, String topic) {
    String members =
        IntStream.range(0, receivers)
            .mapToObj(i -> "b" + i + ":1")
            .collect(Collectors.joining(","));
    return LinkModel.link(
        Map.of(
            "a.etcd.endpoints", "a0:1",
            "b.etcd.endpoints", members,
            "b.picsou.listen", listen,
            "b.topic.received", topic));
  }

  private void register(int receivers, String listen) {
    PairLink link = link(receivers, listen, "own");
    registered.put(link.name(RECEIVER), link.settings(RECEIVER));
  }

  private void check(int receivers, String listen) {
    Neighbors.check(link(receivers, listen, "own"), RECEIVER, registered);
  }

  private void assertTooFewPorts(int receivers, String listen) {
    assertThatThrownBy(() -> check(receivers, listen))
        .hasMessageContainingAll("too few", "other", "b.picsou.listen");
  }

  @Test
  void aNewLinkNeedsAPortForEachReceiver() {
    check(2, SHARED);
    check(5, SEPARATE);
    assertTooFewPorts(3, SHARED);
    assertTooFewPorts(3, "worker-b:7100-7104");
  }

  @Test
  void aStandbyGrowsOnlyIntoFreePorts() {
    register(1, SHARED);
    check(2, SHARED);
    assertTooFewPorts(3, SHARED);
  }

  @Test
  void receiversMoveOnlyToFreePorts() {
    register(3, SEPARATE);
    assertTooFewPorts(3, SHARED);
  }

  @Test
  void portsThatALinkUsesAlreadyAreNotRefused() {
    register(4, SHARED);
    assertThatNoException().isThrownBy(() -> check(4, SHARED));
    assertThatNoException().isThrownBy(() -> check(3, SHARED));
  }

  @Test
  void theTopicOfAnotherConnectorIsRefused() {
    assertThatThrownBy(() -> Neighbors.check(link(1, SEPARATE, "taken"), RECEIVER, registered))
        .hasMessageContainingAll("other already writes to topic taken", "b.topic.received");
  }
}
