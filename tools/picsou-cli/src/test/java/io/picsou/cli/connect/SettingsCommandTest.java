package io.picsou.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.Picsou;
import io.picsou.standby.pair.model.Pair;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The connector settings that a pair file generates, and the errors for an invalid file. */
class SettingsCommandTest {
  private static final Path EXAMPLES = Path.of("..", "..", "examples");
  private static final List<String> SIDES =
      List.of(
          "a.etcd.endpoints=a0:2379,a1:2379,a2:2379",
          "a.workers=https://wa0:8443/,wa1",
          "b.etcd.endpoints=b0:2379",
          "b.workers=wb");

  /** Defaults of Connect and its clients, which a worker's own settings could replace. */
  private static final Map<String, String> RESTATED_DEFAULTS =
      Map.of(
          "producer.override.retries", "" + Integer.MAX_VALUE,
          "producer.override.delivery.timeout.ms", "" + Integer.MAX_VALUE,
          "producer.override.max.block.ms", "" + Long.MAX_VALUE,
          "producer.override.buffer.memory", "" + (32 << 20),
          "consumer.override.heartbeat.interval.ms", "500");

  @TempDir Path directory;

  private String run(int code, String... arguments) {
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out);
    int actual = Picsou.commandLine().setOut(writer).setErr(writer).execute(arguments);
    assertThat(actual).as("%s", out).isEqualTo(code);
    return out.toString();
  }

  private Map<String, String> settings(String from, String to, String file, String... more)
      throws IOException {
    Path pair = directory.resolve("pair.properties");
    Files.write(pair, SIDES);
    Files.writeString(pair, Files.readString(pair) + String.join("\n", more));
    run(0, "connect", "settings", "" + pair, from, to, "--directory", "" + directory);
    return read(directory.resolve(file));
  }

  private static Map<String, String> read(Path file) throws IOException {
    return new ObjectMapper()
        .readValue(Files.readString(file), new TypeReference<TreeMap<String, String>>() {});
  }

  @ParameterizedTest
  @CsvSource({"a,etcd-source", "a,picsou-sink", "b,picsou-source", "b,etcd-sink"})
  void matchTheExamplesExceptForNamesAndStorage(String side, String connector) throws IOException {
    Path pair = Files.copy(EXAMPLES.resolve("pair.properties"), directory.resolve("pair"));
    String[] command = {"connect", "settings", "" + pair, "a", "b", "--directory", "" + directory};
    // In the pair file, the admin timeouts would also reach the sinks, which do not need them.
    List<String> suggested =
        run(0, command)
            .lines()
            .filter(line -> line.startsWith("  "))
            .filter(line -> connector.endsWith("source") || !line.contains("admin."))
            .toList();
    Files.write(pair, suggested, StandardOpenOption.APPEND);
    assertThat(run(0, command)).doesNotContain(suggested);

    Map<String, String> made =
        read(directory.resolve(side).resolve("a-to-b-" + connector + ".json"));
    Map<String, String> example =
        read(EXAMPLES.resolve("connect").resolve(side).resolve(connector + ".json"));
    List<String> others =
        List.of(
            "topic",
            "topics",
            "picsou.link.id",
            "offsets.link.id",
            "topic.creation.default.retention.ms",
            "producer.override.compression.type",
            "consumer.override.max.poll.records",
            "consumer.override.max.partition.fetch.bytes",
            "etcd.snapshot.interval.ms",
            "etcd.on.restore",
            "etcd.history.proof",
            "etcd.forward.applied",
            "etcd.foreign.keys");
    made.keySet().removeAll(others);
    made.entrySet().removeAll(RESTATED_DEFAULTS.entrySet());
    example.keySet().removeAll(others);
    assertThat(made).isEqualTo(example);
  }

  @Test
  void omitTheDefaultsThatWorkersMayNotSupport() throws IOException {
    assertThat(settings("a", "b", "a/a-to-b-etcd-source.json").keySet())
        .noneMatch(key -> key.matches(".*override.(compression|request.timeout|socket).*"));
    assertThat(
            settings(
                "a", "b", "a/a-to-b-etcd-source.json", "producer.override.compression.type=zstd"))
        .containsEntry("producer.override.compression.type", "zstd");
  }

  @Test
  void areGeneratedForEitherDirection() throws IOException {
    assertThat(settings("b", "a", "a/b-to-a-picsou-source.json"))
        .containsEntry("picsou.sending.replicas", "0")
        .containsEntry("picsou.receiving.replicas", "0,1,2")
        .containsEntry("picsou.receiving.places", "wa0:7100-7109,wa1:7100-7109")
        .containsEntry("tasks.max", "3")
        .containsEntry("topic.creation.default.partitions", "3");
  }

  @Test
  void getEachSettingOfTheFileWhereItBelongs() throws IOException {
    String[] more = {"b.etcd.user=me", "records.packed=true", "b.picsou.listen=0.0.0.0:1-2"};
    assertThat(settings("a", "b", "b/a-to-b-etcd-sink.json", more))
        .containsEntry("etcd.user", "me")
        .doesNotContainKeys("records.packed", "picsou.listen", "workers");
    assertThat(settings("a", "b", "a/a-to-b-etcd-source.json", more))
        .containsEntry("records.packed", "true")
        .doesNotContainKey("etcd.user");
    assertThat(settings("a", "b", "b/a-to-b-picsou-source.json", more))
        .containsEntry("picsou.listen", "0.0.0.0:1-2");
  }

  @Test
  void giveSendersThePublicNamesAndReceiversTheLocalOnes() throws IOException {
    String[] more = {
      "b.picsou.receiving.places=r0.example.com:443,r1.example.com:443",
      "b.picsou.receiving.local.places=wb0:7100-7109",
      "picsou.bandwidth.limit.bytes.per.second=1000000"
    };
    assertThat(settings("a", "b", "a/a-to-b-picsou-sink.json", more))
        .containsEntry("picsou.receiving.places", "r0.example.com:443,r1.example.com:443")
        .containsEntry("picsou.bandwidth.limit.bytes.per.second", "1000000");
    assertThat(settings("a", "b", "b/a-to-b-picsou-source.json", more))
        .containsEntry("picsou.receiving.local.places", "wb0:7100-7109");
    assertThat(settings("b", "a", "b/b-to-a-picsou-sink.json", more))
        .doesNotContainKey("picsou.receiving.local.places");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a.etcd.usr=me | a.etcd.usr: none of the pair's connectors has such a setting",
        "c.etcd.user=me | c.etcd.user: none",
        "c.workers=wc | names the workers of a, b, c; it needs two sides",
        "a.topic=x | a.topic: the command sets that itself",
        "etcd.endpoints=x:1 | put the name of a side before it",
        "picsou.receiving.local.places=x:1 | put the name of a side before it",
        "a.topic.sent=a b | is not a topic name",
        "topic.sent=x | put the name of a side before it",
        "a.command.etcd.usr=me | none of",
        "a.etcd.endpoints=root:sesame@a0:1 | give the login in etcd.user",
        "a.workers=me:sesame,x@a0 | Percent-encode the password",
        "a.workers=: | a.workers: ",
        "a.workers= | a.workers is empty",
        "a.etcd.endpoints= | a.etcd.endpoints is missing",
      })
  void invalidSettingsAreNamed(String line, String problem) throws IOException {
    Path pair = Files.write(directory.resolve("pair.properties"), SIDES);
    Files.writeString(pair, Files.readString(pair) + line);
    assertThat(run(2, "connect", "settings", "" + pair, "a", "b", "--directory", "" + directory))
        .contains(problem)
        .doesNotContain("sesame");
  }

  @Test
  void areReadableOnlyByTheirOwner() throws IOException {
    String file = "b/a-to-b-picsou-source.json";
    assertThat(settings("a", "b", file, "b.workers=http://me:sesame@wb:1").toString())
        .contains("wb:7100-7109")
        .doesNotContain("sesame");
    assertThat(Files.getPosixFilePermissions(directory.resolve(file)))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void leaveOutWhatTheChosenGroupProtocolForbids() throws IOException {
    String[] more = {"b.consumer.override.group.protocol=consumer", "connector.plugin.version=2"};
    assertThat(settings("a", "b", "b/a-to-b-etcd-sink.json", more))
        .containsEntry("connector.plugin.version", "2")
        .doesNotContainKeys(
            "consumer.override.session.timeout.ms",
            "consumer.override.heartbeat.interval.ms",
            "consumer.override.partition.assignment.strategy");
    assertThat(settings("a", "b", "a/a-to-b-picsou-sink.json", more))
        .containsEntry("consumer.override.group.protocol", "classic")
        .containsKey("consumer.override.session.timeout.ms");
  }

  @Test
  void overrideWhatAWorkerMayHaveChanged() throws IOException {
    Map<String, String> both = settings("a", "b", "a/a-to-b-etcd-source.json");
    both.putAll(read(directory.resolve("a/a-to-b-picsou-sink.json")));
    assertThat(both).containsAllEntriesOf(RESTATED_DEFAULTS);
  }

  @ParameterizedTest
  @CsvSource({
    "b.producer.override.max.request.size=2000000, 2000000",
    "b.producer.override.buffer.memory=3000000, 3000000",
    "b.topic.creation.default.max.message.bytes=4000000, 4000000",
    "a.producer.override.max.request.size=20000000, 16777216",
    "producer.override.max.request.size=20000000, 20000000",
    "b.producer.override.max.request.size=${env:SIZE}, 16777216"
  })
  void limitTheSourceToWhatTheReceiversCanWrite(String line, String limit) throws IOException {
    assertThat(settings("a", "b", "a/a-to-b-etcd-source.json", line))
        .containsEntry("producer.override.max.request.size", limit);
  }

  @Test
  void aSourceGetsOnlyTheTimeoutsOfTheConsumers() throws IOException {
    String[] more = {"consumer.override.request.timeout.ms=60000", "consumer.override.group.id=g"};
    assertThat(settings("a", "b", "a/a-to-b-etcd-source.json", more))
        .containsEntry("consumer.override.request.timeout.ms", "60000")
        .doesNotContainKey("consumer.override.group.id");
  }

  @Test
  void anEmptyValueRemovesADefault() throws IOException {
    String[] more = {"exactly.once.support=", "a.producer.override.linger.ms="};
    assertThat(settings("a", "b", "a/a-to-b-etcd-source.json", more))
        .doesNotContainKeys("exactly.once.support", "producer.override.linger.ms");
  }

  @Test
  void shareANamedTopicButNotItsLinkId() throws IOException {
    Map<String, String> first = settings("a", "b", "b/a-to-b-etcd-sink.json", "b.topic.received=t");
    Map<String, String> source = read(directory.resolve("b/a-to-b-picsou-source.json"));
    Map<String, String> second =
        settings("a", "b", "b/a-to-b-etcd-sink.json", "b.topic.received=t");

    assertThat(List.of(first.get("topics"), source.get("topic"), second.get("topics")))
        .containsOnly("t");
    assertThat(first.get("topic.link.id"))
        .isEqualTo(source.get("topic.link.id"))
        .isNotEqualTo(second.get("topic.link.id"));
  }

  @Test
  void theCommandUsesALoginOfBothSidesAndNamesAnUnknownProvider() throws IOException {
    settings(
        "a",
        "b",
        "b/a-to-b-etcd-sink.json",
        "etcd.user=me",
        "etcd.password=${env:PATH}",
        "b.etcd.password=${vault:x:y}");
    Pair pair = Pair.read(directory.resolve("pair.properties"));

    assertThat(pair.side("a").etcd().settings())
        .containsEntry("etcd.user", "me")
        .containsEntry("etcd.password", System.getenv("PATH"));
    assertThatThrownBy(() -> pair.side("b").etcd())
        .hasMessageContainingAll("'vault'", "b.command.etcd.password");
  }

  @Test
  void needTwoKnownSides() throws IOException {
    Path pair = Files.write(directory.resolve("pair.properties"), SIDES);
    assertThat(run(2, "connect", "settings", "" + pair, "a", "c")).contains("it has a and b");
    assertThat(run(2, "connect", "settings", "" + pair, "a", "a")).contains("both a");
  }
}
