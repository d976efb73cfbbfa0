package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.picsou.connect.source.capture.CaptureConfig;
import io.picsou.connect.source.capture.CaptureOffset;
import io.picsou.connect.source.capture.ChangeBuffer;
import io.picsou.connect.source.capture.ChangeRecords;
import io.picsou.connect.source.capture.PrefixList;
import io.picsou.connect.source.capture.StartPlan;
import io.picsou.etcd.replication.capture.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens when the settings of a capture change after it has stored offsets. */
class CaptureSettingsTest {
  private static final String INCLUDE = "etcd.include.prefixes";
  private static final Position POSITION = new Position("1", 7, Position.WHOLE, null, null);

  private final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              "topic",
              "changes",
              "heartbeat.topic",
              "heartbeats",
              "etcd.endpoints",
              "localhost:1",
              INCLUDE,
              "a/b/",
              "etcd.exclude.prefixes",
              "a/b/x/",
              "etcd.exclude.keys",
              "a/b/%FF",
              "value.converter",
              "org.apache.kafka.connect.json.JsonConverter"));
  private StoredOffsets offsets = new StoredOffsets();

  /** Stores the offsets of a task's first heartbeats, and returns where its first prefix began. */
  private Position run() {
    return run(Integer.MAX_VALUE);
  }

  /** Stores only the first offsets of each poll, as after a crash. */
  private Position run(int committed) {
    CaptureConfig config = CaptureConfig.of(settings);
    StartPlan plan = StartPlan.of(config, offsets);
    ChangeRecords records = new ChangeRecords(config, "capture");
    PrefixList list = new PrefixList(config, plan, records);
    for (StartPlan.Start start : plan.starts()) {
      List<SourceRecord> polled = new ArrayList<>();
      ChangeBuffer.Batch batch = new ChangeBuffer.Batch(start.prefix(), List.of(), POSITION);
      records.add(batch, 0, polled);
      list.addTo(polled, batch, 0);
      polled.stream()
          .limit(committed)
          .forEach(each -> offsets.with(each.sourcePartition(), Map.copyOf(each.sourceOffset())));
    }
    return plan.starts().get(0).position();
  }

  @ParameterizedTest
  @CsvSource({
    "key.struct, true",
    "key.format, bytes",
    "value.format, bytes",
    "value.converter, AvroConverter",
    "value.converter, com.example.JsonConverter",
    "value.converter.schemas.enable, false",
    "producer.override.partitioner.ignore.keys, true",
    "etcd.include.prefixes, ''",
    "etcd.include.prefixes, a/",
    "etcd.include.prefixes, a/b/c/"
  })
  void aHarmfulChangeIsRefusedUntilItIsUndone(String name, String value) {
    settings.put("key.converter", "JsonConverter");
    run();
    String old = settings.put(name, value);
    assertThatThrownBy(this::run).hasMessageContainingAll("because " + name, "delete its offsets");

    settings.put(name, old);
    assertThat(run()).isEqualTo(POSITION);
  }

  @ParameterizedTest
  @CsvSource({
    "value.format, STRING",
    "key.converter, StringConverter",
    "value.converter, Json",
    "value.converter.schemas.enable, true",
    "include.before, true",
    "poll.min.interval.ms, 0",
    "tombstones.on.delete, false",
    "snapshot.mode, no_data",
    "snapshot.mode, when_needed",
    "heartbeat.topic, other",
    "etcd.include.prefixes, 'z/,a/b/,a/b/c/'",
    "etcd.exclude.prefixes, a/b/x",
    "etcd.exclude.keys, 'a/b/k,a/b/%ff'"
  })
  void aHarmlessChangeResumes(String name, String value) {
    run();
    settings.put(name, value);
    assertThat(run()).isEqualTo(POSITION);
  }

  @ParameterizedTest
  @CsvSource({"topic, other", "etcd.exclude.prefixes, a/b/x/y", "etcd.exclude.keys, ''"})
  void keysThatTheTopicLacksGetOneSnapshot(String name, String value) {
    run();
    settings.put(name, value);

    assertThat(run(1)).isEqualTo(POSITION.withNewSnapshot());
    assertThat(run()).isEqualTo(POSITION.withNewSnapshot());
    assertThat(run()).isEqualTo(POSITION);
  }

  /** Sets the chain. Each transformation is a class of Kafka's and an operation. */
  private void transform(List<String> chain) {
    settings.keySet().removeIf(name -> name.startsWith("transforms"));
    for (int i = 0; i < chain.size(); i++) {
      String[] words = chain.get(i).split(" ", 2);
      settings.merge("transforms", "t" + i, (before, alias) -> before + ", " + alias);
      settings.put("transforms.t" + i + ".type", "org.apache.kafka.connect.transforms." + words[0]);
      settings.put("transforms.t" + i + ".operation", words[1]);
    }
  }

  @Test
  void onlyTransformationsThatRewriteRecordsMustStay() {
    List<String> harmless =
        List.of(
            "InsertHeader a",
            "InsertHeader b",
            "DropHeaders a",
            "HeaderFrom$Value copy",
            "Filter a");
    List<String> rewriting =
        List.of("HeaderFrom$Value move", "Cast$Key a", "Cast$Key b", "RegexRouter a");
    Random random = new Random(1);
    for (int round = 0; round < 20; round++) {
      offsets = new StoredOffsets();
      List<String> fixed = rewriting.subList(0, round % 3);
      for (int step = 0; step < 6; step++) {
        settings.put(INCLUDE, "p" + random.nextInt(3));
        List<String> chain = new ArrayList<>(fixed);
        for (int count = random.nextInt(3); count > 0; count--) {
          chain.add(
              random.nextInt(chain.size() + 1), harmless.get(random.nextInt(harmless.size())));
        }
        transform(chain);
        run();
        chain.add(rewriting.get(random.nextInt(rewriting.size())));
        transform(chain);
        assertThatThrownBy(this::run).hasMessageContaining("because transforms");
      }
    }
  }

  @Test
  void aUsersOwnConverterIsNotTakenForKafkas() {
    settings.put("value.format", "bytes");
    settings.put("value.converter", "com.example.StringConverter");
    run();
    assertThat(run()).isEqualTo(POSITION);
  }

  @Test
  void aSkippedSnapshotIsTakenOnce() {
    settings.put("snapshot.mode", "no_data");
    run();
    settings.put("snapshot.mode", "initial");
    assertThat(run()).isEqualTo(POSITION.withNewSnapshot());
    assertThat(run()).isEqualTo(POSITION);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aCrashDoesNotLoseASkippedSnapshot(int committed) {
    settings.put("snapshot.mode", "no_data");
    run();
    settings.put("snapshot.mode", "initial");
    run(committed);
    assertThat(run()).isEqualTo(POSITION.withNewSnapshot());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a/b/"})
  void settingsMoveToTheListBecauseOlderTasksRejectThemElsewhere(String prefix) {
    settings.put(INCLUDE, prefix);
    settings.keySet().removeIf(name -> name.contains("exclude") || name.contains("converter"));
    String text =
        "key.converter=default key.format=string key.struct=false topic=changes"
            + " value.converter=default value.format=string";
    Map<String, String> partition = Map.of("prefix", prefix);
    offsets.with(partition, Map.of("cluster_id", "1", "revision", 7L, "settings", text));
    for (int i = 0; i < 2; i++) {
      settings.put("key.struct", "true");
      assertThatThrownBy(this::run).hasMessageContaining("key.struct has changed");
      settings.remove("key.struct");
      assertThat(run()).isEqualTo(POSITION);
      assertThat(offsets.offset(partition)).containsOnlyKeys("cluster_id", "revision");
      assertThat(offsets.offset(PrefixList.PARTITION))
          .isEqualTo(Map.of("prefixes", prefix, "revision", 7L, "settings", prefix + " " + text));
    }
  }

  @Test
  void withoutHeartbeatsEveryRecordKeepsItsOffset() {
    settings.put("heartbeat.interval.ms", "0");
    CaptureConfig config = CaptureConfig.of(settings);
    Map<String, String> own = Map.of("prefix", "a/b/");
    List<SourceRecord> polled = new ArrayList<>();
    for (String key : List.of("a/b/1", "a/b/2", "a/b/2")) {
      polled.add(new SourceRecord(own, Map.of("revision", 7L), "changes", null, key, null, null));
    }
    new PrefixList(config, StartPlan.of(config, offsets), new ChangeRecords(config, "capture"))
        .addTo(polled, new ChangeBuffer.Batch(config.prefixes().get(0), List.of(), POSITION), 0);

    assertThat(polled.stream().map(SourceRecord::sourcePartition).toList())
        .isEqualTo(List.of(own, own, own));
  }

  @Test
  void offsetsOfAnEarlierReleaseResumeBesideThoseOfFormerPrefixes() {
    for (String prefix : List.of("a/", "a/b/", "a/b/c/")) {
      offsets.with(
          CaptureOffset.partition(ByteString.copyFromUtf8(prefix)),
          Map.of("cluster_id", "1", "revision", 7L));
    }
    assertThat(run()).isEqualTo(POSITION);
    assertThat(run()).isEqualTo(POSITION);

    settings.put(INCLUDE, "a/");
    assertThatThrownBy(this::run).hasMessageContaining("from the prefix a/b/ to the prefix a/.");
  }

  @Test
  void anOffsetWithoutSettingsDoesNotPreventANarrowerPrefix() {
    offsets.with(
        CaptureOffset.partition(ByteString.copyFromUtf8("a/")),
        Map.of("cluster_id", "1", "revision", 7L));
    settings.put(INCLUDE, "a/b/");

    assertThat(run()).isNull();
    assertThat(run()).isEqualTo(POSITION);
  }

  @Test
  void noKeyIsEverCapturedUnderTwoPrefixes() {
    List<String> choices = List.of("", "a", "a/", "a/é", "a/è", "a/é/1", "b %", "b %/", "c");
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      Set<String> used = new HashSet<>();
      offsets = new StoredOffsets();
      for (int step = 0; step < 10; step++) {
        String next = choices.get(random.nextInt(choices.size()));
        settings.put(INCLUDE, next);
        if (!used.contains(next)
            && used.stream().anyMatch(each -> each.startsWith(next) || next.startsWith(each))) {
          assertThatThrownBy(this::run, "seed %d", seed).hasMessageContaining(INCLUDE);
        } else {
          assertThat(run()).as("seed %d", seed).isEqualTo(used.add(next) ? null : POSITION);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "key.format, key.converter",
    "key.format, value.converter",
    "value.format, value.converter"
  })
  void bytesNeedAConverterThatSupportsThem(String format, String converter) {
    settings.put("key.converter", "JsonConverter");
    settings.put(format, "bytes");
    settings.put(converter, "org.apache.kafka.connect.storage.StringConverter");
    assertThatThrownBy(this::run).hasMessageContainingAll(format, "Set " + converter);

    settings.remove(converter);
    assertThatThrownBy(this::run)
        .hasMessageContainingAll("the worker's default", "Set " + converter);
  }
}
