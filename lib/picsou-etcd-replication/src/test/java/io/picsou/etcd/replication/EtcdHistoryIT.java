package io.picsou.etcd.replication;

import static io.picsou.etcd.client.EtcdClient.deleteOp;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** History that changes under a reader: a source that is wiped, restored or compacted. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class EtcdHistoryIT {
  /** The last revision that {@link #writeAndRead} writes. It has both a put and a delete. */
  private static final int LAST = 6;

  @TempDir Path directory;
  private EtcdCluster cluster;
  private EtcdClient client;
  private String clusterId;
  private String digest;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory.resolve("a"), 1);
    client = new EtcdClient(cluster.endpoint(0));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private void writeAndRead() throws InterruptedException {
    for (int i = 2; i < LAST; i++) {
      client.put("old" + i, "1");
    }
    client.txn(List.of(putOp("old", "1"), deleteOp("old2")));
    try (EtcdLogReader reader = open(0)) {
      ReaderRun.entries(reader, LAST - 1);
      clusterId = reader.clusterId();
      digest = reader.offset(LAST - 1).digest();
    }
  }

  private EtcdLogReader open(long after, String... settings) {
    EtcdConfig config = ReaderRun.config(cluster.endpoint(0), settings);
    return EtcdLogReader.open(config, new EtcdOffset(after, null, clusterId, digest));
  }

  private void write(int puts) {
    for (int i = 0; i < puts; i++) {
      client.put("new" + i, "1");
    }
  }

  /** Replaces the data of the only member with a backup, or wipes it if there is no backup. */
  private void restore(Path backup) throws IOException {
    cluster.kill(0);
    Path data = directory.resolve("a/m0");
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    if (backup != null) {
      copy(backup, data);
    }
    cluster.restart(0);
    client.member().reconnect(Status.UNAVAILABLE);
  }

  private Path backup() throws IOException {
    cluster.kill(0);
    Path backup = directory.resolve("backup");
    copy(directory.resolve("a/m0"), backup);
    cluster.restart(0);
    client.member().reconnect(Status.UNAVAILABLE);
    return backup;
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  private static AbstractThrowableAssert<?, ?> assertEnds(EtcdLogReader reader) {
    return assertThatThrownBy(() -> ReaderRun.entries(reader, Long.MAX_VALUE))
        .isInstanceOfSatisfying(RsmException.class, e -> assertThat(e.retriable()).isFalse());
  }

  private static void assertGoesOn(EtcdLogReader reader, long first, long last)
      throws InterruptedException {
    assertThat(ReaderRun.entries(reader, last))
        .extracting(Entry::sequence)
        .startsWith(first)
        .endsWith(last);
  }

  @ParameterizedTest
  @ValueSource(ints = {LAST - 1, LAST + 3})
  void aWipedClusterThatReusesRevisionsIsRefused(int puts) throws Exception {
    writeAndRead();
    restore(null);
    write(puts);
    try (EtcdLogReader reader = open(LAST - 1)) {
      assertEnds(reader)
          .hasMessageContaining("other changes at revision " + LAST)
          .hasMessageContaining("No wrong entry was delivered")
          .hasMessageContaining("etcd.on.compaction=snapshot");
    }
  }

  @Test
  void aClusterThatLacksReadRevisionsIsRefused() throws Exception {
    writeAndRead();
    restore(null);
    write(2);
    try (EtcdLogReader reader = open(LAST - 1)) {
      assertEnds(reader)
          .hasMessageContaining("at revision 3, but was read up to revision " + LAST)
          .hasMessageContaining("No wrong entry was delivered");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 8})
  void aRunningReaderDetectsARestoredBackup(int puts) throws Exception {
    client.put("first", "1");
    Path backup = backup();
    client.put("second", "1");
    client.put("third", "1");
    try (EtcdLogReader reader = open(0)) {
      assertGoesOn(reader, 1, 3);
      restore(backup);
      write(puts);
      assertEnds(reader).hasMessageContaining("restored from a backup or wiped");
    }
  }

  @Test
  void resumesOnABackupThatHasEverythingThatWasRead() throws Exception {
    writeAndRead();
    Path backup = backup();
    client.put("lost", "1");
    restore(backup);
    write(3);
    try (EtcdLogReader reader = open(LAST - 1)) {
      assertGoesOn(reader, LAST, LAST + 2);
    }
  }

  @Test
  void resumesWithoutADigestAndComputesOne() throws Exception {
    writeAndRead();
    write(1);
    String known = digest;
    digest = null;
    try (EtcdLogReader reader = open(LAST - 1)) {
      assertGoesOn(reader, LAST, LAST);
      assertThat(reader.offset(LAST).digest()).startsWith(LAST + 1 + ":").isNotEqualTo(known);
    }
    restore(null);
    try (EtcdLogReader reader = open(LAST - 1)) {
      assertEnds(reader).hasMessageContaining("was read up to revision " + LAST);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {LAST + 1, LAST + 2, LAST + 3})
  void aCompactionOfUnreadRevisionsIsAnError(int compacted) throws Exception {
    writeAndRead();
    client.txn(List.of(putOp("config", "2"), deleteOp("old3")));
    write(3);
    client.compact(compacted);
    try (EtcdLogReader reader = open(LAST - 1)) {
      assertEnds(reader)
          .hasMessageContaining("compacted its history up to revision " + compacted)
          .hasMessageContaining("revision " + (LAST + 1) + " was not read")
          .hasMessageContaining("No wrong entry was delivered");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {LAST - 1, LAST})
  void aCompactionOfReadRevisionsIsNoError(int compacted) throws Exception {
    writeAndRead();
    client.compact(compacted);
    try (EtcdLogReader reader = open(LAST - 1)) {
      assertThat(reader.read(1, Duration.ofSeconds(1))).isNull();
      client.delete("old3");
      assertGoesOn(reader, LAST, LAST);
      digest = reader.offset(LAST).digest();
    }
    client.compact(LAST + 1);
    try (EtcdLogReader reader = open(LAST)) {
      assertThat(reader.read(1, Duration.ofSeconds(1))).as("just a delete, and gone").isNull();
      write(1);
      assertGoesOn(reader, LAST + 1, LAST + 1);
    }
  }

  @Test
  void theFirstRevisionOfAClusterIsWholeAfterItsCompaction() throws Exception {
    try (EtcdLogReader reader = open(0)) {
      assertThat(reader.read(1, Duration.ofMillis(300))).isNull();
      write(1);
      assertGoesOn(reader, 1, 1);
    }
    write(2);
    client.compact(2);
    try (EtcdLogReader reader = open(0)) {
      assertGoesOn(reader, 1, 3);
    }
    client.compact(3);
    try (EtcdLogReader reader = open(0)) {
      assertEnds(reader).hasMessageContaining("up to revision 3, but revision 2 was not read");
    }
  }

  @Test
  void aBaseRevisionMayBeCompactedButNotTheNextOneOrFromAnotherHistory() throws Exception {
    write(4);
    client.delete("new0");
    write(1);
    client.compact(5);
    try (EtcdLogReader reader = open(0, EtcdConfig.BASE_REVISION, "5")) {
      assertGoesOn(reader, 1, 2);
    }
    client.compact(6);
    try (EtcdLogReader reader = open(0, EtcdConfig.BASE_REVISION, "5")) {
      assertEnds(reader).hasMessageContaining("revision 6 was not read");
    }
    try (EtcdLogReader reader = open(0, EtcdConfig.BASE_REVISION, "100")) {
      assertEnds(reader).hasMessageContaining("etcd.base.revision=100").hasMessageContaining("7");
    }
  }
}
