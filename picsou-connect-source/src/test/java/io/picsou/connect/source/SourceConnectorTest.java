package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.connect.ReplicaTasks;
import io.picsou.connect.source.records.OffsetFormat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceConnectorTest {
  private static final Map<String, String> ETCD =
      Map.of("topic", "log", "rsm.id", "a", "etcd.endpoints", "host:2379");
  private static final Map<String, String> FILE =
      Map.of("topic", "log", "rsm.id", "a", "file.path", "/tmp/a.log");
  private static final Map<String, Map<String, String>> GOOD =
      Map.of("etcd", ETCD, "file", FILE, "picsou", PicsouSourceTaskTest.SETTINGS);

  @Test
  void allAreInTheManifest() {
    assertThat(ServiceLoader.load(SourceConnector.class))
        .extracting(connector -> connector.getClass().getSimpleName())
        .contains("FileSourceConnector", "EtcdSourceConnector", "PicsouSourceConnector");
  }

  @ParameterizedTest
  @CsvSource({
    "/tmp/a-?.log*, add {replica}",
    "a-{replica}.log*, needs its directory",
    "~/a-{replica}.log*, is not expanded",
    "/tmp, names a directory",
    "/tmp/{replica}/old/, names a directory",
    "/tmp/a-{replica}-%i.log, write * for",
    "/tmp/a-{replica}.log, add *",
    "/tmp/a-{replica}.log.old, add *"
  })
  void aPatternThatCannotWorkIsRefusedButAnExistingConnectorStarts(String pattern, String advice) {
    Map<String, String> settings = new HashMap<>();
    settings.put("rsm.replicas", "3");
    settings.put("tasks.max", "3");
    settings.put("file.format", "lines");
    settings.put("file.path", "/tmp/a-{replica}.log");
    settings.put("file.rotated.pattern", "/tmp/a-{replica}.log*");
    assertThat(errors("file", settings)).isEmpty();

    settings.put("file.rotated.pattern", pattern);
    assertThat(errors("file", settings).toString()).contains("file.rotated.pattern", advice);
    SourceConnector connector = connector("file");
    connector.start(with("file", settings));
    assertThat(connector.taskConfigs(3)).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({"etcd", "file", "picsou"})
  void acceptsGoodSettingsAndRunsOneTask(String kind) {
    SourceConnector connector = connector(kind);

    assertThat(errors(kind, Map.of())).isEmpty();
    connector.start(GOOD.get(kind));
    assertThat(connector.taskConfigs(8)).containsExactly(GOOD.get(kind));
    assertThat(connector.exactlyOnceSupport(GOOD.get(kind)))
        .isEqualTo(ExactlyOnceSupport.SUPPORTED);
    assertThat(connector.version()).isNotBlank();
    connector.stop();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "etcd   | topic                      | no/name",
        "etcd   | rsm.id                     | ''",
        "etcd   | etcd.endpoints             | ''",
        "etcd   | etcd.password              | secret",
        "etcd   | etcd.base.revision         | 0",
        "file   | file.path                  | ''",
        "file   | poll.max.bytes             | 0",
        "file   | errors.tolerance           | all",
        "picsou | picsou.receiving.replicas  | 0@h:1,0@h:2",
        "picsou | picsou.receiving.replicas  | 0@h:1,1@h:1",
        "picsou | picsou.receiving.replicas  | 0@h,1@h:1",
        "picsou | picsou.receiving.replicas  | 0@h:1,1@h:2,2@h:3*0",
        "picsou | picsou.sending.u           | x",
        "picsou | picsou.receiving.r         | 2",
        "picsou | picsou.receiving.cluster   | a",
        "picsou | picsou.replica.id          | 3",
        "picsou | picsou.acks                | some",
        "picsou | picsou.listen              | nowhere",
        "picsou | picsou.queue.bytes         | 1",
        "picsou | value.converter            | org.apache.kafka.connect.storage.StringConverter",
        "file   | value.converter            | StringConverter",
      })
  void refusesBadSettingAtItsKey(String kind, String key, String value) {
    assertThat(errors(kind, Map.of(key, value))).containsOnlyKeys(key);
    assertThatThrownBy(() -> connector(kind).start(with(kind, Map.of(key, value))))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(key);
  }

  @ParameterizedTest
  @CsvSource({"etcd,", "etcd,''", "file,", "file,''", "picsou,", "picsou,''"})
  void acceptsAFormWhoseOptionalFieldsAreNullOrEmpty(String kind, String unused) {
    SourceConnector connector = connector(kind);
    Map<String, String> form = new HashMap<>();
    connector.config().names().forEach(name -> form.put(name, unused));
    form.putAll(with(kind, Map.of()));

    assertThat(connector.validate(form).configValues())
        .flatExtracting(ConfigValue::errorMessages)
        .isEmpty();
    connector.start(form);
    assertThat(connector.taskConfigs(1).get(0))
        .containsAllEntriesOf(GOOD.get(kind))
        .doesNotContainKeys("poll.max.bytes", "picsou.sending.u");
  }

  @Test
  void aCommaAfterTheMemberIsNoSecondMember() {
    assertThat(errors("etcd", Map.of("etcd.endpoints", "host:2379,"))).isEmpty();
  }

  @Test
  void eachReplicaNeedsATaskAndAPartition() {
    Map<String, String> members = new HashMap<>(Map.of("etcd.endpoints", "a:1,b:2,c:3"));
    assertThat(errors("etcd", members)).containsOnlyKeys("tasks.max");
    members.put("tasks.max", "3");
    members.put("topic.creation.default.partitions", "1");
    assertThat(errors("etcd", members))
        .as("at a key that has a definition")
        .containsOnlyKeys("topic");
    assertThat(errors("etcd", members).get("topic").get(0))
        .contains("topic.creation.default.partitions=3");

    members.put("topic.creation.default.partitions", "3");
    SourceConnector connector = connector("etcd");
    connector.start(with("etcd", members));
    assertThat(connector.taskConfigs(3)).extracting(ReplicaTasks::replica).containsExactly(0, 1, 2);
  }

  /** Connect compares stored source partitions as bytes, so this format must never change. */
  @Test
  void eachReplicaHasOffsetsOfItsOwn() {
    assertThat(OffsetFormat.partition("a", 0)).isEqualTo(Map.of("rsm", "a"));
    assertThat(OffsetFormat.partition("a", 2)).isEqualTo(Map.of("rsm", "a/2"));
  }

  @Test
  void reportsAllErrorsOfALinkAtOnce() {
    Map<String, String> wrong =
        Map.of(
            "picsou.replica.id", "9",
            "picsou.receiving.u", "7",
            "picsou.listen", "nowhere",
            "picsou.queue.bytes", "1",
            "picsou.reconnect.max.ms", "1",
            "picsou.tls.cert", "missing.pem",
            "picsou.phi", "-1",
            "errors.tolerance", "all");

    assertThat(errors("picsou", wrong))
        .containsOnlyKeys(
            "picsou.replica.id",
            "picsou.receiving.replicas",
            "picsou.listen",
            "picsou.queue.bytes",
            "picsou.reconnect.max.ms",
            "picsou.tls.key",
            "picsou.phi",
            "errors.tolerance");
  }

  @Test
  void reportsAnUnusableKeyStoreOnceAndWithoutItsPassword() {
    Map<String, String> stores =
        Map.of(
            "picsou.ssl.keystore.location", "missing.p12",
            "picsou.ssl.keystore.password", "sesame",
            "picsou.ssl.truststore.location", "trust.p12");

    assertThat(errors("picsou", stores)).containsOnlyKeys("picsou.ssl.keystore.location");
    assertThat(errors("picsou", stores).toString()).doesNotContain("sesame");
  }

  @Test
  void refusesTooFewReplicasForTheThresholds() {
    assertThat(errors("picsou", Map.of("picsou.receiving.u", "2")))
        .hasEntrySatisfying(
            "picsou.receiving.replicas",
            messages -> assertThat(messages.get(0)).contains("2u+r+1=5", "picsou.receiving.u"));
  }

  @ParameterizedTest
  @CsvSource({
    "etcd,   etcd.endpoint,      etcd.endpoints",
    "file,   file.pth,           file.path",
    "picsou, picsou.recieving.u, picsou.receiving.u"
  })
  void refusesUnknownKey(String kind, String key, String meant) {
    Map<String, String> extra = Map.of(key, "1");

    assertThat(errors(kind, extra).get(meant).get(0)).contains(key, "did you mean " + meant);
    assertThatThrownBy(() -> connector(kind).start(with(kind, extra))).hasMessageContaining(key);
  }

  @Test
  void acceptsOffsetsOfItsForm() {
    Map<String, Object> first = Map.of("seq", 7L, "cluster_id", "cdf8");
    Map<String, Object> withDigest = new HashMap<>(first);
    withDigest.put("digest", "8:00ff00ff00ff00ff");
    for (Map<String, Object> offset : List.of(first, withDigest)) {
      Map<Map<String, ?>, Map<String, ?>> offsets = new HashMap<>();
      offsets.put(Map.of("rsm", "a"), offset);
      offsets.put(Map.of("anything", 1), null);
      assertThat(connector("etcd").alterOffsets(ETCD, offsets)).isTrue();
    }
  }

  @Test
  void refusesOffsetsOfAnotherForm() {
    refuses(Map.of("file", "x"), Map.of("seq", 1L), "must be {\"rsm\"");
    refuses(Map.of("rsm", "b"), Map.of("seq", 1L), "its rsm.id is 'a'");
    refuses(Map.of("rsm", "a"), Map.of("seq", -1L), "\"seq\"");
    refuses(Map.of("rsm", "a"), Map.of("seq", 1.5), "\"seq\"");
    refuses(Map.of("rsm", "a"), Map.of("seq", 1L, "position", -5L), "\"position\"");
    refuses(Map.of("rsm", "a"), Map.of("seq", 1L, "revision", 5L), "\"revision\"");
    for (Object digest : new Object[] {"ff", "8:ff", 8L}) {
      assertThatThrownBy(() ->
              connector("etcd")
                  .alterOffsets(
                      ETCD, Map.of(Map.of("rsm", "a"), Map.of("seq", 1L, "digest", digest))))
          .hasMessageContaining("wrong \"digest\"");
    }
  }

  private static void refuses(Map<String, ?> partition, Map<String, ?> offset, String message) {
    assertThatThrownBy(() -> connector("file").alterOffsets(FILE, Map.of(partition, offset)))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining(message);
  }

  private static SourceConnector connector(String kind) {
    return switch (kind) {
      case "etcd" -> new EtcdSourceConnector();
      case "file" -> new FileSourceConnector();
      default -> new PicsouSourceConnector();
    };
  }

  private static Map<String, String> with(String kind, Map<String, String> extra) {
    Map<String, String> settings = new HashMap<>(GOOD.get(kind));
    settings.putAll(Map.of("key.converter", "ByteArray", "value.converter", "ByteArray"));
    settings.putAll(extra);
    return settings;
  }

  private static Map<String, List<String>> errors(String kind, Map<String, String> extra) {
    return connector(kind).validate(with(kind, extra)).configValues().stream()
        .filter(value -> !value.errorMessages().isEmpty())
        .collect(Collectors.toMap(ConfigValue::name, ConfigValue::errorMessages));
  }
}
