package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/** Stands in for kafka-delete-records.sh, because the tests have Kafka's jars but not its tools. */
final class DeleteRecords {
  private DeleteRecords() {}

  /** Writes the script, and returns the directory that serves as {@code KAFKA_HOME}. */
  static Path install(Path work) throws IOException {
    Path home = work.resolve("kafka");
    Path script = Files.createDirectories(home.resolve("bin")).resolve("kafka-delete-records.sh");
    Files.writeString(
        script,
        """
        #!/bin/sh
        exec '%s' -cp '%s' %s "$@"
        """
            .formatted(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                System.getProperty("java.class.path"),
                DeleteRecords.class.getName()));
    assertThat(script.toFile().setExecutable(true)).isTrue();
    return home;
  }

  public static void main(String[] args) throws Exception {
    assertThat(List.of(args[0], args[2]))
        .containsExactly("--bootstrap-server", "--offset-json-file");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[1]))) {
      JsonNode request = new ObjectMapper().readTree(Path.of(args[3]).toFile());
      for (JsonNode each : request.get("partitions")) {
        TopicPartition partition =
            new TopicPartition(each.get("topic").asText(), each.get("partition").asInt());
        RecordsToDelete records = RecordsToDelete.beforeOffset(each.get("offset").asLong());
        admin.deleteRecords(Map.of(partition, records)).all().get();
      }
    }
  }
}
