package io.picsou.standby.pair.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.Manifests;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PairFilesTest {
  private static final ConnectorRole SINK = ConnectorRole.WRITER;
  private static final List<String> FRAGMENTS =
      List.of(
          "\"",
          "'",
          ": ",
          "\n",
          "\r\n",
          "\t",
          " ",
          "#",
          "\\",
          "---",
          "null",
          "yes",
          "010",
          "1e3",
          "~",
          "*x",
          "{",
          "${file:/a:b}",
          "é",
          "\u00a0",
          "\u0085",
          "\u2028",
          "\0",
          "😀",
          "x".repeat(90));

  @TempDir Path directory;
  private final List<String> output = new ArrayList<>();

  private PairLink link(String... lines) throws IOException {
    Path file = directory.resolve("pair.properties");
    Files.writeString(
        file,
        """
        a.etcd.endpoints=a0:2379
        a.workers=east-connect-api:8083
        b.etcd.endpoints=b0:2379,b1:2379,b2:2379
        b.workers=west-connect-api.kafka.svc:8083
        command.manifests.directory=out
        """
            + String.join("\n", lines));
    Pair pair = Pair.read(file);
    return PairLink.withNewId(pair, pair.side("a"), pair.side("b"), false);
  }

  private PairFiles files(PairLink link) {
    return new PairFiles(link.pair(), output::add);
  }

  private void declare(PairLink link) {
    files(link).check(Set.of());
    files(link)
        .declare(
            link,
            Stream.of(ConnectorRole.values())
                .collect(Collectors.toMap(role -> role, link::settings)));
  }

  @Test
  void onlyThePairsOwnFilesChange() throws IOException {
    PairLink link = link();
    declare(link);
    Files.writeString(directory.resolve("out/b/a-to-b-audit.json"), "{}");
    output.clear();
    declare(link);
    assertThat(output).isEmpty();

    declare(link("command.manifests.format=strimzi").reversed());

    assertThat(directory.resolve("out/b").toFile().list())
        .containsExactlyInAnyOrder(
            "a-to-b-audit.json", "b-to-a-etcd-source.yaml", "b-to-a-picsou-sink.yaml");
  }

  @Test
  void theFilesOfAnotherPairAndMalformedFilesAreRefused() throws IOException {
    declare(link());
    assertThatThrownBy(() -> declare(link("b.etcd.endpoints=other:2379")))
        .hasMessageContaining("for other etcd clusters");
    Files.writeString(directory.resolve("out/b/a-to-b-etcd-sink.json"), "<<<<<<< HEAD");
    assertThatThrownBy(() -> declare(link()))
        .hasMessageContaining("a-to-b-etcd-sink.json is malformed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"directory=", "directory=pair.properties", "format=yaml", "cluster=East"})
  void aWrongSettingIsNamed(String setting) {
    assertThatThrownBy(() ->
            declare(link("command.manifests.format=strimzi", "a.command.manifests." + setting)))
        .hasMessageContaining("command.manifests." + setting.substring(0, setting.indexOf('=')));
  }

  @Test
  void referencesStayReferencesAndPlainSecretsStayPrivate() throws IOException {
    declare(link("etcd.user=picsou", "a.etcd.password=${env:PATH}", "b.etcd.password=hunter2"));

    assertThat(directory.resolve("out/a/a-to-b-etcd-source.json"))
        .content()
        .contains("${env:PATH}");
    assertThat(Files.getPosixFilePermissions(directory.resolve("out/b/a-to-b-etcd-sink.json")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(output)
        .noneMatch(line -> line.contains("hunter2"))
        .filteredOn(line -> line.startsWith("warning:"))
        .hasSize(1);
  }

  /** The fields and their types are those of the KafkaConnector definition in Strimzi 1.x. */
  @Test
  void aResourceFitsStrimzisSchema() throws IOException {
    declare(link("command.manifests.format=strimzi", "connector.plugin.version=1.5"));
    YAMLMapper yaml = new YAMLMapper();
    JsonNode resource = yaml.readTree(directory.resolve("out/b/a-to-b-etcd-sink.yaml").toFile());

    JsonNode config = ((ObjectNode) resource.get("spec")).remove("config");
    assertThat(config.valueStream()).isNotEmpty().allMatch(JsonNode::isTextual);
    assertThat(List.of("name", "connector.class", "tasks.max", "connector.plugin.version"))
        .noneMatch(config::has);
    assertThat(resource)
        .isEqualTo(
            yaml.readTree(
                """
                apiVersion: kafka.strimzi.io/v1
                kind: KafkaConnector
                metadata: {name: a-to-b-etcd-sink, labels: {strimzi.io/cluster: west}}
                spec: {class: io.picsou.connect.sink.EtcdSinkConnector, version: "1.5", tasksMax: 3, autoRestart: {enabled: true}}
                """));
  }

  @ParameterizedTest
  @ValueSource(strings = {"json", "strimzi"})
  void anyTextIsReadAsItWasWrittenAndNeverTakenForAConnector(String format) throws IOException {
    PairLink link = link("command.manifests.format=" + format);
    Random random = new Random(116);
    for (int i = 0; i < 200; i++) {
      String text =
          random
              .ints(random.nextInt(6), 0, FRAGMENTS.size())
              .mapToObj(FRAGMENTS::get)
              .collect(Collectors.joining());
      Map<String, String> settings = link.settings(SINK);
      settings.put("consumer.override." + text, text);

      files(link).declare(link, Map.of(SINK, settings));
      assertThat(files(link).declared(link).get(SINK).settings()).isEqualTo(settings);

      Files.writeString(Manifests.of(link.pair(), link.to()).file(link.name(SINK)), text);
      assertThatThrownBy(() -> files(link).check(Set.of())).hasMessageContaining("malformed");
    }
  }
}
