package io.picsou.lab.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.connect.Replicator.Connector;
import io.picsou.lab.bench.connect.Replicator.Endpoints;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EtcdConnectorsTest {
  private static final String PLACES = "127.0.0.1:7100-7102";

  private static List<Connector> pipeline(Replicator system) throws InterruptedException {
    return EtcdConnectors.pipeline(
        system,
        List.of("a0:2379", "a1:2379", "a2:2379"),
        List.of("b0:2379", "b1:2379", "b2:2379"),
        new Endpoints("a:9092", "b:9092", PLACES, PLACES),
        (mirror, role) -> {
          Map<String, String> accepted = new HashMap<>(mirror.settings(role));
          accepted.put(
              role.isSource() ? "producer.override.tuned" : "consumer.override.tuned", role.name());
          return accepted;
        });
  }

  @Test
  void picsouHasOneReplicaForEachMemberAndListensOnlyOnTheGivenAddress()
      throws InterruptedException {
    List<Connector> connectors = pipeline(Replicator.PICSOU);

    assertThat(connectors).extracting(Connector::sending).containsExactly(true, true, false, false);
    assertThat(connectors).extracting(Connector::tasks).containsOnly(3);
    assertThat(connectors.get(1).settings()).containsEntry("picsou.receiving.places", PLACES);
    assertThat(connectors.get(2).settings())
        .containsEntry("picsou.listen", PLACES)
        .containsEntry("producer.override.tuned", "RECEIVER");
  }

  @Test
  void mirrorMakerCarriesOneCopyOfTheLogWithTheTuningOfThePair() throws InterruptedException {
    List<Connector> connectors = pipeline(Replicator.MIRRORMAKER);
    String topic = connectors.get(0).settings().get("topic");

    assertThat(connectors).extracting(Connector::sending).containsExactly(true, false, false);
    assertThat(connectors).extracting(Connector::tasks).containsOnly(1);
    assertThat(connectors.get(0).settings()).containsEntry("etcd.endpoints", "a0:2379");
    assertThat(connectors.get(1).settings())
        .containsEntry("topics", topic)
        .containsEntry("producer.override.tuned", "RECEIVER")
        .containsEntry("source.consumer.tuned", "SENDER")
        .containsEntry("source.consumer.isolation.level", "read_committed");
    assertThat(connectors.get(2).settings()).containsEntry("topics", "a." + topic);
  }

  @Test
  void theVictimHasMostReceiversAndThenTheActiveApplier() {
    assertThat(EtcdConnectors.victim(List.of(0, 1, 2), List.of(1))).isEqualTo(1);
    assertThat(EtcdConnectors.victim(List.of(0, 2, 2), List.of(0))).isEqualTo(2);
    assertThat(EtcdConnectors.victim(List.of(2), List.of(1))).isEqualTo(2);
  }
}
