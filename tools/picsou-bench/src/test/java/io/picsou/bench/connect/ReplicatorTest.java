package io.picsou.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The published figures hold for the settings that users get. */
class ReplicatorTest {
  @Test
  void producersAreSetUpAsInTheExamples() throws IOException {
    assertSettings("b/picsou-source.json", "producer.override.", Replicator.PRODUCER);
  }

  @Test
  void consumersAreSetUpAsInTheExamples() throws IOException {
    assertSettings("a/picsou-sink.json", "consumer.override.", Replicator.CONSUMER);
  }

  private static void assertSettings(String example, String prefix, Map<String, String> measured)
      throws IOException {
    JsonNode settings = new ObjectMapper().readTree(new File("../../examples/connect", example));
    assertThat(measured)
        .allSatisfy(
            (name, value) -> assertThat(settings.path(prefix + name).asText()).isEqualTo(value));
  }
}
