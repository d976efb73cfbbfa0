package io.picsou.etcd.replication;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.BusyClients;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.etcd.replication.conflict.ForeignKeySet;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three appliers of one log take over from each other at random, while a client writes to the
 * target. No applier may mistake a replicated key for a foreign one, or forget a foreign key.
 */
@Tag("slow")
@Tag("seeded")
class ApplierTakeoverIT extends SharedMemberFixture {
  private static final long FIRST = Long.getLong("picsou.first", 1);
  private static final int HISTORIES = 4 * Integer.getInteger("picsou.rounds", 1);

  @TestFactory
  Stream<DynamicTest> allAppliersAgreeOnTheForeignKeys() {
    return LongStream.range(FIRST, FIRST + HISTORIES)
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> run(seed)));
  }

  /**
   * The first applier writes one transaction. The next one still knows every key of the clients.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 126, 127, 2_049})
  @Timeout(60)
  void aLogBeginsInATargetWhoseClientsNeverPause(int keys) throws Exception {
    clear();
    List<Operation> puts =
        IntStream.range(0, keys)
            .mapToObj(i -> Operation.put(bytes("ours/" + i), bytes("v")))
            .toList();
    BusyClients busy = new BusyClients(client, "theirs/");
    try (busy;
        EtcdApplier applier = Scenario.open()) {
      applier.apply(Frame.of(List.of(Entry.of(1, new EtcdRevision(puts).encode()))));
      applier.flush();
    }
    assertThat(client.count("ours/")).isEqualTo(keys);
    assertKnownToTheNextApplier(busy.keys());
  }

  /** The clients' keys are between those of an entry that is too large to guard each key. */
  @Test
  @Timeout(60)
  void aLargeEntryPassesClientsThatNeverPause() throws Exception {
    clear();
    List<Operation> puts =
        IntStream.range(0, 3_000)
            .mapToObj(
                i -> Operation.put(bytes((i % 2 == 0 ? "ours/a/" : "ours/z/") + i), bytes("v")))
            .toList();
    Frame frame = Frame.of(List.of(Entry.of(1, new EtcdRevision(puts).encode())));
    BusyClients busy = new BusyClients(client, "ours/m/");
    try (busy;
        EtcdApplier applier = Scenario.open()) {
      while (applier.applied() < 1) {
        try {
          applier.apply(frame);
          applier.flush();
        } catch (UnansweredException e) {
          // The steps continue in the next call.
        }
      }
    }
    assertThat(client.count("ours/a/") + client.count("ours/z/")).isEqualTo(puts.size());
    assertThat(client.count("ours/m/")).isEqualTo(busy.keys().size());
  }

  /** The clients' keys are inside the interval that the chunk covers. */
  @ParameterizedTest
  @CsvSource({"fail, 1", "fail, 300", "replace, 300"})
  @Timeout(60)
  void aSnapshotPassesClientsThatNeverPause(String foreignKeys, int keys) throws Exception {
    clear();
    Map<String, String> source = new TreeMap<>();
    IntStream.range(0, keys).forEach(i -> source.put("ours/" + i, "v"));
    EtcdConfig config = ReaderRun.config(cluster.endpoint(0), EtcdConfig.FOREIGN_KEYS, foreignKeys);
    BusyClients busy = new BusyClients(client, "theirs/");
    try (busy;
        EtcdApplier applier = EtcdApplier.open(config, "log")) {
      applier.apply(Frame.of(List.of(Entry.of(1, Scenario.chunk(source)))));
      assertThat(applier.applied()).isEqualTo(1);
    }
    assertThat(client.content()).containsAllEntriesOf(source);
    if (foreignKeys.equals(SettingValues.REPLACE)) {
      assertThat(client.content()).doesNotContainKey("theirs/1");
    } else {
      assertThat(client.content().keySet()).containsAll(busy.keys());
      assertKnownToTheNextApplier(busy.keys());
    }
  }

  /** The applier gets no response between the client's write and its own last transaction. */
  @Test
  void aForeignKeyFromJustBeforeTheLastTransactionSurvivesATakeoverAndACompaction()
      throws Exception {
    clear();
    try (Scenario scenario = new Scenario(0);
        EtcdApplier first = Scenario.open()) {
      scenario.apply(first, Scenario.change("ours/0", "v"));
      scenario.clientWrites();
      scenario.apply(first, Scenario.change("ours/1", "v"));
      Scenario.compact();
      scenario.appliers.add(Scenario.open());
      scenario.check();
    }
  }

  /**
   * The set stores only prefixes for so many keys, and the history no longer shows who wrote them.
   */
  @Test
  void oneOfVeryManyKeysOfClientsIsNotReplacedAfterACompaction() throws Exception {
    clear();
    try (Scenario scenario = new Scenario(0);
        EtcdApplier applier = Scenario.open()) {
      scenario.apply(applier, Scenario.change("ours/0", "v"));
      for (int i = 0; i < 11; i++) {
        String prefix = "theirs/" + i + "/";
        client.txn(
            IntStream.range(0, 100).mapToObj(k -> EtcdClient.putOp(prefix + k, "kept")).toList());
      }
      applier.refresh();
      scenario.apply(applier, Scenario.change("ours/0", "w"));
      Scenario.compact();
      scenario.apply(applier, Scenario.change("ours/0", "still the log's"));

      assertThatThrownBy(() -> scenario.apply(applier, Scenario.change("theirs/0/0", "lost")))
          .hasMessageContaining("no source");
      assertThat(client.content()).containsEntry("theirs/0/0", "kept");
    }
  }

  private static void assertKnownToTheNextApplier(List<String> theirs) throws InterruptedException {
    try (EtcdApplier next = Scenario.open()) {
      next.apply(Frame.of(List.of(Entry.of(2, Scenario.change("ours/0", "w")))));
      next.flush();
    }
    ForeignKeySet known = ForeignKeySet.parse(client.content().get("picsou/applied/others/log"));
    assertThat(theirs).allMatch(key -> known.contains(bytes(key)));
  }

  private static void clear() {
    List.of("ours/", "theirs/", "picsou/").forEach(client::deletePrefix);
  }

  private static void run(long seed) throws InterruptedException {
    clear();
    try (Scenario scenario = new Scenario(seed)) {
      scenario.play();
      scenario.check();
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("-Dpicsou.first=" + seed + ": " + e.getMessage(), e);
    }
  }

  private static final class Scenario implements AutoCloseable {
    private final SplittableRandom random;
    private final List<EtcdApplier> appliers = new ArrayList<>();
    private final List<Entry> log = new ArrayList<>();
    private final Map<String, String> source = new TreeMap<>();
    private final Map<String, String> theirs = new TreeMap<>();

    Scenario(long seed) {
      random = new SplittableRandom(seed);
    }

    private static EtcdApplier open() throws InterruptedException {
      return EtcdApplier.open(ReaderRun.config(cluster.endpoint(0)), "log");
    }

    void play() throws InterruptedException {
      clientWrites();
      while (appliers.size() < 3) {
        appliers.add(open());
      }
      int rush = random.nextInt(25);
      for (int step = 0; step < 25; step++) {
        int who = random.nextInt(appliers.size());
        switch (random.nextInt(12)) {
          case 0 -> appliers.set(who, open()).close();
          case 1, 2 -> appliers.get(who).refresh();
          case 3, 4 -> clientWrites();
          case 5, 6 -> compact();
          default -> apply(appliers.get(who), randomPayload());
        }
        if (step == rush) {
          besideBusyClients(appliers.get(who));
        }
      }
    }

    private void besideBusyClients(EtcdApplier applier) throws InterruptedException {
      BusyClients busy = new BusyClients(client, "theirs/busy/");
      try (busy) {
        apply(applier, randomPayload());
        source.put("ours/missed", "v");
        apply(appliers.get(random.nextInt(appliers.size())), chunk(source));
      }
      busy.keys().forEach(key -> theirs.put(key, BusyClients.VALUE));
    }

    /** The put makes sure that the last compaction was at another revision. */
    private static void compact() {
      client.compact(client.put("picsou/applied/compactor", "here"));
    }

    private void clientWrites() {
      String key = "theirs/" + theirs.size();
      theirs.put(key, "kept");
      client.put(key, "kept");
    }

    /** Returns a change, an empty revision or a snapshot chunk. */
    private byte[] randomPayload() {
      String key = "ours/" + random.nextInt(3);
      return switch (random.nextInt(7)) {
        case 0, 1 -> new EtcdRevision(List.of()).encode();
        case 2 -> chunk(source);
        case 3 -> {
          source.remove(key);
          yield change(key, null);
        }
        default -> {
          source.put(key, "v" + log.size());
          yield change(key, source.get(key));
        }
      };
    }

    private static byte[] change(String key, String value) {
      Operation only = new Operation(bytes(key), value == null ? null : bytes(value));
      return new EtcdRevision(List.of(only)).encode();
    }

    private static byte[] chunk(Map<String, String> source) {
      List<Page.Item> items = new ArrayList<>();
      source.forEach((key, value) -> items.add(new Page.Item(bytes(key), bytes(value), 0)));
      KeyIntervals replicated = KeyIntervals.ofPrefixes(List.of(bytes("ours/"), bytes("theirs/")));
      return new SnapshotChunk(replicated, new KeyInterval(bytes(""), bytes("")), items).encode();
    }

    /** Adds an entry to the log, and gives the whole log to an applier. */
    private void apply(EtcdApplier applier, byte[] payload) throws InterruptedException {
      log.add(Entry.of(log.size() + 1, payload));
      applier.apply(Frame.of(log));
      applier.flush();
    }

    /** A snapshot would delete every key of the client that its applier has forgotten. */
    void check() throws InterruptedException {
      for (EtcdApplier each : appliers) {
        apply(each, chunk(source));
      }
      List<String> keys = List.copyOf(theirs.keySet());
      byte[] clash = change(keys.get(random.nextInt(keys.size())), "lost");
      assertThatThrownBy(() -> apply(appliers.get(0), clash)).hasMessageContaining("no source");
      Map<String, String> target = new TreeMap<>(client.content());
      assertThat(target.get("picsou/applied/others/log")).doesNotContain("ours/");
      target.keySet().removeIf(key -> key.startsWith("picsou/"));
      assertThat(target)
          .containsAllEntriesOf(source)
          .containsAllEntriesOf(theirs)
          .hasSize(source.size() + theirs.size());
    }

    @Override
    public void close() {
      appliers.forEach(EtcdApplier::close);
    }
  }
}
