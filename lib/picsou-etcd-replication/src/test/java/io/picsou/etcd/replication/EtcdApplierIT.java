package io.picsou.etcd.replication;

import static io.picsou.etcd.client.EtcdClient.deleteOp;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.testkit.TcpProxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All tests share one target cluster. Each uses its own log name, and thus its own checkpoint. */
class EtcdApplierIT extends SharedMemberFixture {
  private static EtcdApplier open(String rsm) throws InterruptedException {
    return EtcdApplier.open(ReaderRun.config(cluster.endpoint(0)), rsm);
  }

  private static Frame frame(long first, List<EtcdRevision> revisions) {
    List<Entry> entries = new ArrayList<>();
    for (EtcdRevision revision : revisions) {
      entries.add(Entry.of(first + entries.size(), revision.encode()));
    }
    return Frame.of(entries);
  }

  private static EtcdRevision puts(String prefix, int count) {
    return new EtcdRevision(
        IntStream.range(0, count)
            .mapToObj(i ->
                EtcdRevision.Operation.put(EtcdClient.bytes(prefix + i), EtcdClient.bytes("v" + i)))
            .toList());
  }

  private static List<EtcdRevision> singles(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> puts(prefix + i + "/", 1)).toList();
  }

  private static long keys(String prefix) {
    return client.content().keySet().stream().filter(key -> key.startsWith(prefix)).count();
  }

  @Test
  void writesTheCheckpointTogetherWithTheData() throws InterruptedException {
    try (EtcdApplier applier = open("memory")) {
      assertThat(applier.applied()).isZero();
      applier.apply(frame(1, singles("memory/", 300)));
      assertThat(applier.applied()).as("the last ones wait").isLessThan(300);
      applier.flush();
      assertThat(applier.applied()).isEqualTo(300);
    }
    long revision = client.revision();
    try (EtcdApplier applier = open("memory")) {
      assertThat(applier.applied()).isEqualTo(300);
      applier.apply(frame(1, singles("memory/", 300)));
      applier.flush();
    }
    assertThat(client.revision()).as("nothing was applied again").isEqualTo(revision);
    assertThat(client.content()).containsEntry("picsou/applied/memory", "300");
    assertThat(keys("memory/")).isEqualTo(300);
  }

  @Test
  void appliesTransactionsOfAnySizeWhole() throws InterruptedException {
    try (EtcdApplier applier = open("large")) {
      for (int size : new int[] {127, 128, 129, 3000}) {
        long before = client.revision();
        applier.apply(frame(applier.applied() + 1, List.of(puts("large/" + size + "/", size))));
        applier.flush();
        assertThat(client.revision()).isEqualTo(before + 1);
        assertThat(keys("large/" + size + "/")).isEqualTo(size);
      }
    }
  }

  @Test
  void keepsTheOrderOfChangesToOneKey() throws InterruptedException {
    List<EtcdRevision> revisions = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      revisions.add(one("order/x", "v" + i));
      revisions.add(one("order/y", i % 2 == 0 ? "here" : null));
      revisions.add(new EtcdRevision(List.of()));
    }
    try (EtcdApplier applier = open("order")) {
      applier.apply(frame(1, revisions));
      applier.flush();
      assertThat(applier.applied()).isEqualTo(150);
    }
    assertThat(client.content()).containsEntry("order/x", "v49").doesNotContainKey("order/y");
  }

  /**
   * At 40 ms per round trip, writing all 60 changes separately keeps the applier busy for 2.4 s.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void mergesChangesOfOneKeyOnlyIfItLagsAndMayMerge(boolean mayMerge) throws InterruptedException {
    String key = "hot/" + mayMerge;
    List<EtcdRevision> revisions =
        IntStream.rangeClosed(1, 60).mapToObj(i -> one(key, "v" + i)).toList();
    try (TcpProxy path = TcpProxy.to(cluster.port(0)).withDelay(20, 20)) {
      EtcdConfig config =
          ReaderRun.config(
              "http://127.0.0.1:" + path.port(),
              EtcdConfig.MERGE_WHEN_LAGGING,
              Boolean.toString(mayMerge));
      try (EtcdApplier applier = EtcdApplier.open(config, "hot-" + mayMerge)) {
        applier.apply(frame(1, revisions));
        applier.flush();
      }
    }
    assertThat(client.content()).containsEntry(key, "v60");
    if (mayMerge) {
      assertThat(client.get(key).getVersion()).isBetween(2L, 30L);
    } else {
      assertThat(client.get(key).getVersion()).isEqualTo(60);
    }
  }

  private static EtcdRevision one(String key, String value) {
    return new EtcdRevision(
        List.of(
            new EtcdRevision.Operation(
                EtcdClient.bytes(key), value == null ? null : EtcdClient.bytes(value))));
  }

  @Test
  void twoAppliersOfOneLogApplyItOnce() throws InterruptedException {
    try (EtcdApplier one = open("twins");
        EtcdApplier other = open("twins")) {
      long before = client.revision();
      one.apply(frame(1, List.of(one("twins/n", "1"), one("twins/n", "2"))));
      one.flush();
      other.apply(frame(1, List.of(one("twins/a", "1"))));
      other.apply(frame(2, List.of(one("twins/b", "2"), one("twins/c", "3"))));
      other.flush();
      assertThat(other.wasOvertaken()).isTrue();
      assertThat(one.wasOvertaken()).isFalse();
      assertThat(other.wroteLast()).isTrue();
      one.refresh();
      assertThat(one.wroteLast()).isFalse();
      assertThat(other.applied()).isEqualTo(3);
      assertThat(client.revision()).isEqualTo(before + 3);
      assertThat(client.content())
          .containsEntry("twins/n", "2")
          .containsEntry("twins/c", "3")
          .doesNotContainKeys("twins/a", "twins/b");
    }
  }

  /** Both get each entry at the same moment, as those of a quiet log do. */
  @Test
  void detectsAnotherApplierAtTheSameSequence() throws InterruptedException {
    try (EtcdApplier one = open("pace");
        EtcdApplier other = open("pace")) {
      one.apply(frame(1, singles("pace/", 1)));
      other.apply(frame(1, singles("pace/", 1)));
      one.flush();
      other.flush();
      assertThat(one.wasOvertaken()).isFalse();
      assertThat(other.wasOvertaken()).isTrue();
      assertThat(one.wroteLast()).isTrue();
      assertThat(other.wroteLast()).isFalse();
    }
  }

  @Test
  void refusesGapsAndForeignEntriesAndKeepsWhatCameBefore() throws InterruptedException {
    try (EtcdApplier applier = open("bad")) {
      applier.apply(frame(1, singles("bad/", 3)));
      assertThatThrownBy(() -> applier.apply(frame(5, singles("bad/", 1))))
          .isInstanceOf(RsmException.class)
          .hasMessageContaining("entry 5 came where entry 4 belongs");
      Entry foreign = Entry.of(4, "hello".getBytes(StandardCharsets.UTF_8));
      assertThatThrownBy(() -> applier.apply(Frame.of(List.of(foreign))))
          .hasMessageContaining("entry 4 is not an etcd revision");
      assertThat(applier.applied()).isEqualTo(3);
    }
  }

  /** As if both clusters had been exchanged by mistake. */
  @Test
  @Tag("slow")
  void doesNotOverwriteAForeignKey() throws InterruptedException {
    client.put("theirs/before", "1");
    EtcdConfig config = ReaderRun.config(cluster.endpoint(0));
    try (EtcdApplier applier = EtcdApplier.open(config, "polite")) {
      applier.apply(frame(1, List.of(one("theirs/before", "1"), one("polite/k", "1"))));
      applier.flush();
      client.put("theirs/later", "1");
      client.put("polite/k", "theirs");
    }
    try (EtcdApplier applier = EtcdApplier.open(config, "polite")) {
      applier.apply(frame(3, List.of(one("theirs/later", "ours"), one("polite/k", "ours"))));
      assertThatThrownBy(() -> flush(applier))
          .hasMessageContaining("another client has written to theirs/later, polite/k")
          .hasMessageContaining(EtcdConfig.FOREIGN_KEYS);
    }
    assertThat(client.content())
        .containsEntry("theirs/later", "1")
        .containsEntry("polite/k", "theirs")
        .containsEntry("picsou/applied/polite", "2");

    client.delete("polite/k");
    try (EtcdApplier applier = EtcdApplier.open(config, "polite")) {
      applier.apply(frame(3, List.of(one("polite/k", "2"))));
      applier.flush();
    }
    String[] replace = {EtcdConfig.FOREIGN_KEYS, SettingValues.REPLACE};
    EtcdConfig replacing = ReaderRun.config(cluster.endpoint(0), replace);
    try (EtcdApplier applier = EtcdApplier.open(replacing, "polite")) {
      applier.apply(frame(4, List.of(one("theirs/later", "ours"))));
      applier.flush();
    }
    try (EtcdApplier applier = EtcdApplier.open(config, "polite")) {
      applier.apply(frame(5, List.of(one("theirs/later", "still ours"))));
      applier.flush();
    }
    assertThat(client.content())
        .containsEntry("polite/k", "2")
        .containsEntry("theirs/later", "still ours");
  }

  @Test
  @Tag("slow")
  void anEntryWithMoreChangesThanConditionsDoesNotOverwriteAForeignKey()
      throws InterruptedException {
    try (EtcdApplier applier = open("guarded")) {
      applier.apply(frame(1, List.of(puts("guarded/", 3_000), puts("guarded/", 3_000))));
      applier.flush();
      client.put("guarded/1500", "theirs");

      assertThatThrownBy(
              () -> {
                applier.apply(frame(3, List.of(puts("guarded/", 3_000))));
                flush(applier);
              })
          .hasMessageContaining("guarded/1500");
    }
    assertThat(keys("guarded/")).isEqualTo(3_000);
    assertThat(client.content()).containsEntry("guarded/1500", "theirs");
  }

  /** Retries while the sink waits for an answer to its probe for two-way replication. */
  private static void flush(EtcdApplier applier) throws InterruptedException {
    while (true) {
      try {
        applier.flush();
        return;
      } catch (UnansweredException e) {
        assertThat(e).hasMessageContaining("no source");
      }
    }
  }

  @Test
  void detectsThatTheCheckpointMovedBackwards() throws InterruptedException {
    try (EtcdApplier applier = open("reset")) {
      applier.apply(frame(1, singles("reset/", 3)));
      applier.flush();
      client.delete("picsou/applied/reset");
      applier.apply(frame(4, singles("reset/", 1)));
      assertThatThrownBy(applier::flush)
          .isInstanceOf(RsmException.class)
          .hasMessageContaining("picsou/applied/reset says that entry 0");
    }
  }

  @Test
  void batchesEmptyEntriesWithTheNextChange() throws InterruptedException {
    EtcdRevision nothing = new EtcdRevision(List.of());
    try (EtcdApplier applier = open("idle")) {
      long before = client.revision();
      applier.apply(frame(1, List.of(nothing, nothing, nothing)));
      applier.keepUp();
      assertThat(applier.applied()).isZero();
      assertThat(client.revision()).isEqualTo(before);
      applier.apply(frame(4, List.of(one("idle/k", "v"), nothing)));
      applier.keepUp();
      assertThat(applier.applied()).isEqualTo(5);
      assertThat(client.revision()).isEqualTo(before + 1);
      applier.apply(frame(6, List.of(nothing)));
      Awaitility.await()
          .untilAsserted(() -> {
            applier.keepUp();
            assertThat(applier.applied()).isEqualTo(6);
          });
    }
  }

  @Tag("slow")
  @Test
  void detectsARestoredTargetWhileIdle() throws InterruptedException {
    try (EtcdApplier applier = open("older")) {
      applier.apply(frame(1, singles("older/", 3)));
      applier.flush();
      client.put("picsou/applied/older", "2");
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(
              () -> assertThatThrownBy(applier::keepUp).isInstanceOf(SetBackException.class));
    }
  }

  @Test
  void appliesNothingOfAnEntryWithAValueThatTheTargetCannotHold() throws InterruptedException {
    try (EtcdApplier applier = open("huge")) {
      EtcdRevision revision =
          new EtcdRevision(
              List.of(
                  one("huge/1", "x").operations().get(0),
                  one("huge/2", "x".repeat(2 << 20)).operations().get(0)));
      applier.apply(frame(1, List.of(revision)));
      long before = client.revision();
      assertThatThrownBy(applier::flush)
          .hasMessageContaining("the key huge/2 of entry 1")
          .hasMessageContaining("--max-request-bytes");
      assertThat(client.revision()).isEqualTo(before);
    }
  }

  @Test
  void appliesARealLogWithTransactionsOf128Operations(@TempDir Path source)
      throws InterruptedException {
    try (EtcdCluster a = EtcdCluster.start(source, 1);
        EtcdClient writer = new EtcdClient(a.endpoint(0));
        EtcdLogReader reader =
            EtcdLogReader.open(ReaderRun.config(a.endpoint(0)), EtcdOffset.START);
        EtcdApplier applier = open("real")) {
      List<RequestOp> all = IntStream.range(0, 128).mapToObj(i -> putOp("real/" + i, "v")).toList();
      writer.txn(all);
      writer.txn(IntStream.range(0, 64).mapToObj(i -> deleteOp("real/" + i)).toList());
      writer.put("real/0", "back");
      ReaderRun.entries(reader, 3).forEach(entry -> applyOne(applier, entry));
      Map<String, String> copy = client.content();
      copy.keySet().removeIf(key -> !key.startsWith("real/"));
      assertThat(copy).isEqualTo(writer.content()).hasSize(65);
    }
  }

  private static void applyOne(EtcdApplier applier, Entry entry) {
    try {
      applier.apply(Frame.of(List.of(entry)));
      applier.flush();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
