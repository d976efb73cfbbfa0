package io.picsou.lab.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.lab.bench.connect.Replicator.Connector;
import io.picsou.lab.bench.connect.Replicator.Endpoints;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The published results must hold for the settings that users get, and be fair to both systems. */
class ReplicatorTest {
  @Test
  void producersAreSetUpAsInTheExamples() throws IOException {
    assertSettings("b/picsou-source.json", "producer.override.", Replicator.PRODUCER);
  }

  @Test
  void consumersAreSetUpAsInTheExamples() throws IOException {
    assertSettings("a/picsou-sink.json", "consumer.override.", Replicator.CONSUMER);
  }

  @Test
  void mirrorMakerFetchesFromTheOtherSideWithTheSettingsOfPicsousConsumers() {
    Topology topology = new Topology(3, 16, 0, 60, 1);
    Endpoints endpoints = new Endpoints("a:9092", "b:9092", "0.0.0.0:7100-7102", "b0:7100-7102");
    Connector mirror = Replicator.MIRRORMAKER.connectors("t", topology, endpoints).get(0);
    Connector sink = Replicator.PICSOU.connectors("t", topology, endpoints).get(1);

    assertThat(mirror.sending()).isFalse();
    assertThat(mirror.settings())
        .containsEntry("source.cluster.bootstrap.servers", "a:9092")
        .containsEntry("source.consumer.max.partition.fetch.bytes", "3840000");
    for (String name : Replicator.CONSUMER.keySet()) {
      assertThat(mirror.settings().get("source.consumer." + name))
          .isEqualTo(sink.settings().get("consumer.override." + name));
    }
    assertThat(sink.tasks()).isEqualTo(3);
  }

  @Test
  void mirrorMakerWithoutOrderUsesAsManyLinksAsPicsou() {
    Topology topology = new Topology(3, 1, 0, 60, 3);
    Endpoints endpoints = new Endpoints("a:9092", "b:9092", "", "");
    Replicator unordered = Replicator.MIRRORMAKER_UNORDERED;

    assertThat(unordered.links(topology)).isEqualTo(Replicator.PICSOU.links(topology)).isEqualTo(9);
    assertThat(unordered.connectors("t", topology, endpoints).get(0).tasks()).isEqualTo(3);
    assertThat(Replicator.MIRRORMAKER.links(topology)).isOne();
  }

  private static void assertSettings(String example, String prefix, Map<String, String> measured)
      throws IOException {
    JsonNode settings = new ObjectMapper().readTree(new File("../../examples/connect", example));
    assertThat(measured)
        .allSatisfy(
            (name, value) -> assertThat(settings.path(prefix + name).asText()).isEqualTo(value));
  }
}
