package io.picsou.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.bench.connect.Replicator.Connector;
import io.picsou.bench.connect.Replicator.Endpoints;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdConnectorsTest {
  private static final String PLACES = "127.0.0.1:7100-7102";

  private static List<Connector> pipeline(Replicator system) {
    return EtcdConnectors.pipeline(
        system,
        List.of("a0:2379", "a1:2379", "a2:2379"),
        List.of("b0:2379", "b1:2379", "b2:2379"),
        new Endpoints("a:9092", "b:9092", PLACES, PLACES));
  }

  @Test
  void picsouHasOneReplicaForEachMemberAndListensOnlyOnTheGivenAddress() {
    List<Connector> connectors = pipeline(Replicator.PICSOU);

    assertThat(connectors).extracting(Connector::sending).containsExactly(true, true, false, false);
    assertThat(connectors).extracting(Connector::tasks).containsOnly(3);
    assertThat(connectors.get(1).settings()).containsEntry("picsou.receiving.places", PLACES);
    assertThat(connectors.get(2).settings())
        .containsEntry("picsou.listen", PLACES)
        .containsEntry("exactly.once.support", "required");
  }

  @Test
  void mirrorMakerCarriesOneCopyOfTheLogExactlyOnce() {
    List<Connector> connectors = pipeline(Replicator.MIRRORMAKER);
    String topic = connectors.get(0).settings().get("topic");

    assertThat(connectors).extracting(Connector::sending).containsExactly(true, false, false);
    assertThat(connectors).extracting(Connector::tasks).containsOnly(1);
    assertThat(connectors.get(0).settings()).containsEntry("etcd.endpoints", "a0:2379");
    assertThat(connectors.get(1).settings())
        .containsEntry("topics", topic)
        .containsEntry("exactly.once.support", "required")
        .containsEntry("source.consumer.isolation.level", "read_committed");
    assertThat(connectors.get(2).settings()).containsEntry("topics", "a." + topic);
  }
}
