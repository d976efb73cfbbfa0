package io.picsou.it.golden;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.connect.FailureCode;
import io.picsou.connect.sink.topic.RecordDecoder;
import io.picsou.connect.source.capture.CaptureOffset;
import io.picsou.connect.source.capture.PrefixList;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.replication.read.DecodedEntry;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The records of all releases, and the etcd payloads in them. */
class GoldenEntriesTest {
  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void recordsKeepEveryPartOfAnEntry(Path release) throws IOException {
    assertThat(entries(release.resolve("file.jsonl"), "007"))
        .usingRecursiveComparison()
        .isEqualTo(Samples.entries(2));
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void aPackedRecordHasTheSameEntries(Path release) throws IOException {
    Path packed = release.resolve("etcd-packed.jsonl");
    List<Entry> entries = entries(packed, "a");

    assertThat(StoredRecord.read(packed).get(0).headers()).containsKey("picsou.frame");
    assertThat(entries)
        .hasSizeGreaterThan(1)
        .usingRecursiveComparison()
        .isEqualTo(entries(release.resolve("etcd.jsonl"), "a").subList(0, entries.size()));
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void payloadVersion1IsARevision(Path release) throws IOException {
    byte[] payload = entries(release.resolve("etcd.jsonl"), "a").get(1).payload();
    EtcdRevision expected =
        new EtcdRevision(
            List.of(
                put("/shop/a", "1"), put("/shop/b", "two é"), Operation.delete(bytes("greeting"))));

    assertThat(EtcdRevision.decode(payload)).isEqualTo(expected);
    assertThat(expected.encode()).isEqualTo(payload);
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void payloadVersion2IsASnapshotChunk(Path release) throws IOException {
    List<Entry> entries = entries(release.resolve("etcd.jsonl"), "a");
    Entry chunk = entries.stream().filter(Entry::isStart).findFirst().orElseThrow();

    assertThat(DecodedEntry.of(chunk).operations())
        .containsExactly(
            put("/shop/b", "two é"),
            put("/shop/c", "3"),
            put("/shop/d", "4"),
            put("/shop/leased", "held"));
    assertThat(SnapshotChunk.decode(chunk.payload()).encode()).isEqualTo(chunk.payload());
  }

  static List<Path> captures() throws IOException {
    return Golden.filesNamed("capture.jsonl");
  }

  @ParameterizedTest
  @MethodSource("captures")
  void offsetsOfChangeDataCaptureKeepTheirFields(Path file) throws IOException {
    List<StoredRecord> records = StoredRecord.read(file);

    assertThat(records)
        .flatMap(record -> record.offset().keySet())
        .contains("index", "snapshot_revision", "snapshot_key", "last_change", "tombstone_due");
    for (StoredRecord record : records) {
      if (record.partition().equals(PrefixList.PARTITION)) {
        assertThat(PrefixList.parse(record.offset())).containsExactly(bytes("/shop/"));
        assertThat(PrefixList.parseSettings(record.offset()).containsKey(bytes("/shop/")))
            .isEqualTo(record.offset().containsKey("settings"));
        continue;
      }
      assertThat(record.partition()).isEqualTo(CaptureOffset.partition(bytes("/shop/")));
      assertThat(CaptureOffset.parse(record.offset()).toMap())
          .usingRecursiveComparison()
          .withEqualsForType((one, other) -> one.longValue() == other.longValue(), Number.class)
          .isEqualTo(record.offset());
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_2_0)
  void capturesRecordTheirSettingsAndPrefixes(Path release) throws IOException {
    assertThat(StoredRecord.read(release.resolve("capture.jsonl")))
        .anyMatch(record -> record.offset().containsKey("settings"))
        .anyMatch(record -> record.partition().equals(PrefixList.PARTITION));
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_5_0)
  void theFailuresOfTasksAreRecognized(Path release) throws IOException {
    List<String> messages = Files.readAllLines(release.resolve("failures.txt"));

    assertThat(messages).map(FailureCode.MISSING_PARTITION::isIn).containsExactly(true, false);
    assertThat(messages).map(FailureCode.MISSING_ENTRIES::isIn).containsExactly(false, true);
  }

  private static Operation put(String key, String value) {
    return Operation.put(bytes(key), bytes(value));
  }

  private static List<Entry> entries(Path file, String log) throws IOException {
    RecordDecoder decoder = new RecordDecoder(log);
    List<Entry> entries = new ArrayList<>();
    for (StoredRecord record : StoredRecord.read(file)) {
      entries.addAll(decoder.toFrame(record.consumed(entries.size())).entries());
    }
    return entries;
  }
}
