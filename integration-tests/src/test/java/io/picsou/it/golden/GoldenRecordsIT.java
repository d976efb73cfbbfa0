package io.picsou.it.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.sink.topic.RecordDecoder;
import io.picsou.connect.source.AlgorandSourceTask;
import io.picsou.connect.source.EtcdSourceTask;
import io.picsou.connect.source.FileSourceTask;
import io.picsou.connect.source.ResilientDbSourceTask;
import io.picsou.connect.source.algorand.FakeAlgod;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.timeline.DivergedException;
import io.picsou.etcd.replication.timeline.HistoryGuard;
import io.picsou.standby.failover.RepairStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.source.SourceTask;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sources resume from the offsets of all releases with the records that those wrote next, and the
 * etcd sink applies their records.
 */
class GoldenRecordsIT {
  @TempDir private Path directory;

  static List<Path> algorandLogs() throws IOException {
    return Golden.distinct(Golden.releases(), "algorand.jsonl");
  }

  static List<Path> textCopies() throws IOException {
    return Golden.distinct(Golden.releasesSince120(), "text");
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void theFileSourceResumes(Path release) throws IOException {
    Map<String, String> settings =
        Map.of("file.path", release.resolve("version-2.log").toString(), "rsm.id", "007");

    List<StoredRecord> recorded = records(release, "file");
    // Releases up to 1.6.0 have no fingerprint. All other headers must be the same.
    recorded.forEach(each -> each.headers().putIfAbsent("picsou.fingerprint", Samples.FINGERPRINT));

    assertResumes(new FileSourceTask(), settings, recorded);
  }

  static List<Path> checksums() throws IOException {
    return Golden.filesNamed("checksums.jsonl");
  }

  @ParameterizedTest
  @MethodSource("checksums")
  void runningChecksumsAreComputedAndContinuedAlike(Path file) throws Exception {
    List<StoredRecord> recorded = StoredRecord.read(file);
    Path log = file.resolveSibling("version-1.log");

    assertThat(recorded).allMatch(each -> each.offset().containsKey("sum"));
    assertThat(Tasks.readWithChecksums(log, null, 4)).isEqualTo(recorded);
    assertThat(Tasks.readWithChecksums(log, recorded.get(0).offset(), 3))
        .isEqualTo(recorded.subList(1, 4));
    assertThat(Samples.receiverOffset())
        .isEqualTo(Files.readAllLines(file.resolveSibling("receiver.txt")));
  }

  @ParameterizedTest
  @MethodSource("algorandLogs")
  void theAlgorandSourceResumes(Path release) throws IOException {
    try (FakeAlgod node = FakeAlgod.start(Samples.algorandRounds(), 3)) {
      Map<String, String> settings = Tasks.with(node.settings(), "rsm.id", "a");

      assertResumes(new AlgorandSourceTask(), settings, records(release, "algorand"));
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void theResilientDbSourceResumes(Path release) throws IOException {
    Map<String, String> settings = Tasks.with(Samples.RESILIENTDB, "rsm.id", "a");

    assertResumes(new ResilientDbSourceTask(), settings, records(release, "resilientdb"));
  }

  /** The new cluster has another ID, so the source must recognize it by the offset's digest. */
  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void theEtcdSourceResumesWithAndWithoutAShift(Path release) throws IOException {
    List<StoredRecord> log = records(release, "etcd");
    List<StoredRecord> afterSnapshot = log.subList(log.size() - 2, log.size());
    assertThat(afterSnapshot.get(0).offset()).containsKey("shift");
    String digest = (String) afterSnapshot.get(0).offset().get("digest");
    long revision = Long.parseLong(digest.substring(0, digest.indexOf(':')));
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient etcd = cluster.client(0)) {
      Map<String, String> settings =
          Tasks.with(Samples.ETCD_SOURCE, "etcd.endpoints", cluster.endpoint(0));
      Samples.writeFirstRevisions(etcd);
      while (etcd.revision() < revision - 1) {
        etcd.put("filler", "");
      }
      Samples.writeLastRevisions(etcd);

      assertResumes(new EtcdSourceTask(), settings, log.subList(0, 3));
      assertResumes(new EtcdSourceTask(), settings, afterSnapshot);
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void theEtcdSinkAppliesALogWithLeasesAndASnapshot(Path release) throws IOException {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient etcd = cluster.client(0)) {
      Tasks.applyToEtcd(
          cluster.endpoint(0), records(release, "etcd"), () -> etcd.count("/shop/z") > 0);

      Map<String, String> stored = etcd.content();
      Map<String, String> leases = etcd.content("picsou/applied/!leases/a/");
      stored.keySet().removeIf(key -> key.startsWith("picsou/"));
      assertThat(stored)
          .isEqualTo(
              Map.of(
                  "/shop/b", "two é",
                  "/shop/c", "3",
                  "/shop/d", "4",
                  "/shop/leased", "held",
                  "/shop/y", "25",
                  "/shop/z", "26"));
      assertThat(leases).containsKey("picsou/applied/!leases/a/key//shop/leased");
      assertThat(leases.values()).anyMatch(value -> value.endsWith(":" + Samples.TTL_SECONDS));
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_2_0)
  void theEtcdSinkAppliesALinkWithHeartbeats(Path release) throws IOException {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient etcd = cluster.client(0)) {
      Tasks.applyLink(cluster.endpoint(0), records(release, "link"), etcd);

      assertThat(etcd.content("/shop/"))
          .isEqualTo(Map.of("/shop/a", "1", "/shop/b", "two é", "/shop/c", "3"));
    }
  }

  @ParameterizedTest
  @MethodSource("textCopies")
  void theRunnerResumesFromItsOffsetsFile(Path release) throws IOException {
    Golden.copy(release.resolve("text"), directory);
    assertThat(directory.resolve("picsou.offsets")).content().contains("earlier", "checksum");
    Path source = Files.writeString(directory.resolve("source.txt"), Samples.TEXT + "fourth\n");

    Tasks.copyText(directory);

    assertThat(directory.resolve("copy.txt")).hasSameBinaryContentAs(source);
  }

  static List<Path> rotatedLogs() throws IOException {
    return Golden.filesNamed("rotated");
  }

  /** The rotated file is deleted, so only the offset has the line numbers and the fingerprint. */
  @ParameterizedTest
  @MethodSource("rotatedLogs")
  void aRotatedLogAndItsTextSegmentsResume(Path recorded) throws IOException {
    Golden.copy(recorded, directory);
    assertThat(directory.resolve("picsou.offsets"))
        .content()
        .containsAnyOf("previous_inode", "listing")
        .contains("fingerprint");
    // The files got new inodes and birth times when they were copied, which an upgrade in place
    // does not cause.
    replaceInode("\"first\":1,\"inode\":", "source.txt.1");
    replaceInode("\"previous_inode\":", "source.txt.1");
    replaceInode("\"first\":4,\"inode\":", "source.txt");
    replaceBirthTimes("source.txt");
    Files.delete(directory.resolve("source.txt.1"));
    Files.writeString(directory.resolve("source.txt"), "fourth\nfifth\n");

    Tasks.copyRotatedText(directory);

    StringBuilder copy = new StringBuilder();
    for (Path file : Golden.dataFiles(directory.resolve("copy.txt"))) {
      if (file.toString().endsWith(".log")) {
        copy.append(Files.readString(file));
      }
    }
    assertThat(copy).hasToString(Samples.TEXT + "fourth\nfifth\n");
  }

  private void replaceBirthTimes(String file) throws IOException {
    Path offsets = directory.resolve("picsou.offsets");
    FileTime created = (FileTime) Files.getAttribute(directory.resolve(file), "creationTime");
    Files.writeString(
        offsets,
        Files.readString(offsets)
            .replaceAll("(?<=\"created\":)\\d+", Long.toString(created.to(TimeUnit.MICROSECONDS))));
  }

  /** Keeps values of 16 digits. Since 1.8.0, those are a checksum and a time. */
  private void replaceInode(String field, String file) throws IOException {
    Path offsets = directory.resolve("picsou.offsets");
    Object inode = Files.getAttribute(directory.resolve(file), "unix:ino");
    Files.writeString(
        offsets, Files.readString(offsets).replaceAll(field + "[1-9]\\d{0,14}\\b", field + inode));
  }

  /** With another digest, an upgraded sink would take its own primary for another history. */
  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_4_0)
  void theEtcdSinkComputesTheRecordedDigest(Path release) throws IOException {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient etcd = cluster.client(0)) {
      Tasks.applyWholeLink(cluster.endpoint(0), records(release, "proof"), etcd);

      String key = "picsou/applied/digest/a";
      assertThat(Files.readAllLines(release.resolve("proof-b.keys")))
          .contains(key + "\t" + etcd.get(key).getValue().toStringUtf8());
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_5_0)
  void theEtcdSourceResumesOnlyFromAnOffsetOfItsLink(Path release) throws IOException {
    List<StoredRecord> log = records(release, "declared");
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient etcd = cluster.client(0)) {
      Map<String, String> settings =
          Tasks.with(Samples.DECLARED_LOG, "etcd.endpoints", cluster.endpoint(0));
      Samples.writeFirstRevisions(etcd);

      assertResumes(new EtcdSourceTask(), settings, log);
      settings.put("offsets.link.id", "another");
      try (Tasks.Source source =
          new Tasks.Source(new EtcdSourceTask(), settings, log.get(0).offset())) {
        assertThat(source.first(1).get(0).offset()).containsEntry("seq", 1L);
      }
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_5_0)
  void aStandbyRefusesAClusterWithoutAnAnchorAfterAGap(Path release) throws Exception {
    StoredRecord unanchored = records(release, "declared").get(1);
    unanchored.headers().put("picsou.seq", "1000");
    Entry entry = new RecordDecoder("a").toFrame(unanchored.consumed(0)).entries().get(0);
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient etcd = cluster.client(0);
        LinkStandby standby = LinkStandby.connect(cluster.endpoint(0))) {
      Tasks.applyWholeLink(cluster.endpoint(0), records(release, "proof"), etcd);
      HistoryGuard guard = new HistoryGuard(standby.etcd(), standby.site().sinkKeys());
      guard.moveTo(etcd.get("picsou/applied/a"), 0);

      assertThatThrownBy(() -> guard.add(entry)).isInstanceOf(DivergedException.class);
      // Without the digest 0, it is an entry of an older source, which is accepted.
      guard.add(Entry.of(entry.sequence(), entry.payload()));
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_5_0)
  void commandsReadTheStateOfADeclaredLink(Path release) throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient etcd = cluster.client(0);
        LinkStandby standby = LinkStandby.connect(cluster.endpoint(0))) {
      List<Boolean> awaitsDeployment = new ArrayList<>();
      for (String line : Files.readAllLines(release.resolve("declared-b.keys"))) {
        String[] write = line.split("\t", 2);
        etcd.put(write[0], write[1]);
        if (standby.repairs().isDeclared()) {
          awaitsDeployment.add(RepairStore.awaitsDeployment(standby.site()));
        }
      }

      assertThat(awaitsDeployment).containsExactly(true, false);
      assertThat(RepairStore.hasUnusedTopic(standby.site(), Samples.LINK_ID)).isTrue();
      assertThat(
              standby
                  .floor()
                  .read(standby.etcd(), ReservedKeys.of(standby.site().config().appliedPrefix())))
          .isEqualTo(1);
    }
  }

  private static List<StoredRecord> records(Path release, String source) throws IOException {
    return StoredRecord.read(release.resolve(source + ".jsonl"));
  }

  /** Starts a task at the offset of the first record, and expects the others. */
  private static void assertResumes(
      SourceTask task, Map<String, String> settings, List<StoredRecord> recorded) {
    List<StoredRecord> expected = recorded.subList(1, recorded.size());
    try (Tasks.Source source = new Tasks.Source(task, settings, recorded.get(0).offset())) {
      List<StoredRecord> actual = source.first(expected.size());

      assertThat(actual)
          .usingRecursiveFieldByFieldElementComparatorIgnoringFields("offset")
          .isEqualTo(expected);
      for (int i = 0; i < expected.size(); i++) {
        Map<String, Object> fields = new HashMap<>(expected.get(i).offset());
        fields.remove("cluster_id");
        assertThat(actual.get(i).offset()).containsAllEntriesOf(fields);
      }
    }
  }
}
