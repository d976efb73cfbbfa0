package io.picsou.standby.failover;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static io.picsou.etcd.client.EtcdClient.deleteOp;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.ReaderRun;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.LeaseRecord;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.Checkpoint.Completeness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies entries to a target with low limits, one transaction at a time, and checks after each one
 * what a promotion would see. {@code -Dpicsou.rounds} and {@code -Dpicsou.seed} vary the histories.
 */
@Tag("slow")
@Tag("seeded")
class PartialEntriesIT {
  private static final int ROUNDS = Integer.getInteger("picsou.rounds", 3);
  private static final long SEED = Long.getLong("picsou.seed", 1);
  private static final int REQUEST_BYTES = 4096;
  private static final int KEYS = 120;
  private static final String DATA = "data/";
  private static final SinkKeys LOG = new SinkKeys(EtcdConfig.DEFAULT_APPLIED_PREFIX, "a");
  private static final String CHECKPOINT = LOG.checkpoint().toStringUtf8();
  private static final String STATE = LOG.state().toStringUtf8();
  private static final String PARTIAL = LOG.partial().toStringUtf8();
  private static final LeaseKeys LEASES = LeaseKeys.of(LOG.checkpoint(), LOG.prefix());

  @TempDir Path directory;
  private EtcdCluster cluster;
  private EtcdClient client;
  private EtcdConfig config;
  private KvClient requests;
  private final List<SteppingSink> sinks = new ArrayList<>();
  private final List<ChangeSet> log = new ArrayList<>();

  /** The keys of the source after each entry, beginning with none. */
  private final List<Map<String, Value>> states = new ArrayList<>();

  private record Value(String text, long lease) {}

  private void start(int maxTxnOps) {
    cluster =
        EtcdCluster.start(
            directory, 1, "--max-request-bytes=" + REQUEST_BYTES, "--max-txn-ops=" + maxTxnOps);
    client = cluster.client(0);
    config = ReaderRun.config(cluster.endpoint(0));
    requests = new KvClient(config, Duration.ofSeconds(60));
    reset();
  }

  private void reset() {
    sinks.forEach(SteppingSink::close);
    sinks.clear();
    log.clear();
    states.clear();
    states.add(Map.of());
    List.of(DATA, "local/", "picsou/").forEach(client::deletePrefix);
  }

  @AfterEach
  void stop() {
    sinks.forEach(SteppingSink::close);
    requests.close();
    client.close();
    cluster.close();
  }

  private SteppingSink newSink() throws InterruptedException {
    sinks.add(new SteppingSink(config, LOG));
    return sinks.get(sinks.size() - 1);
  }

  /** Appends an entry. A null value deletes its key. */
  private void append(Map<String, Value> changes) {
    ChangeSet entry = new ChangeSet();
    Map<String, Value> state = new HashMap<>(states.get(log.size()));
    changes.forEach((key, value) -> {
      if (value == null) {
        entry.set(bytes(key), null);
      } else {
        entry.set(bytes(key), bytes(value.text()), new KeyLease(value.lease(), value.lease()));
      }
      state.compute(key, (unused, old) -> value);
    });
    log.add(entry);
    states.add(state);
  }

  private void appendRandom(Random random) {
    Map<String, Value> changes = new HashMap<>();
    int count = random.nextBoolean() ? random.nextInt(4) : random.nextInt(KEYS);
    boolean deletes = random.nextInt(3) == 0;
    for (int i = 0; i < count; i++) {
      // The largest values fit only into a transaction without the sink's other keys.
      int size = random.nextInt(40) == 0 ? REQUEST_BYTES - 150 : random.nextInt(200);
      Value value = new Value(log.size() + "x".repeat(size), random.nextInt(3));
      changes.put(DATA + random.nextInt(KEYS), deletes || random.nextInt(5) == 0 ? null : value);
    }
    append(changes);
  }

  private void appendLarge() {
    Map<String, Value> changes = new HashMap<>();
    for (int i = 0; i < KEYS; i++) {
      changes.put(DATA + i, new Value(log.size() + "x".repeat(100), 0));
    }
    append(changes);
  }

  private Site site() {
    return Site.ofSink("b", requests, config, List.of("b:2379"), Scope.ALL, LOG.log());
  }

  /** Returns the checkpoint as a promotion without the source reads it, or null. */
  private Checkpoint checkpoint() throws InterruptedException {
    return new RoleStore(site()).read(null).state().checkpoint();
  }

  /** Returns the target's keys, each with the lease that a promotion would restore. */
  private Map<String, Value> target() {
    Map<String, KeyValue> all = new HashMap<>();
    client.read(each -> all.put(each.getKey().toStringUtf8(), each));
    Map<String, Value> values = new HashMap<>();
    all.forEach((key, each) -> {
      if (key.startsWith(DATA)) {
        KeyValue record = all.get(LEASES.record(each.getKey()).toStringUtf8());
        boolean leased = record != null && record.getModRevision() >= each.getModRevision();
        long lease = leased ? LeaseRecord.decode(record.getValue()).lease().id() : 0;
        values.put(key, new Value(each.getValue().toStringUtf8(), lease));
      }
    });
    return values;
  }

  @ParameterizedTest
  @ValueSource(ints = {128, 10})
  void aCopyCountsAsCompleteOnlyInAStateOfTheSource(int maxTxnOps) throws InterruptedException {
    start(maxTxnOps);
    int partialStates = 0;
    for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
      partialStates += round(seed);
      reset();
    }
    assertThat(partialStates).isPositive();
  }

  /** Returns after how many transactions the target had a partial entry. */
  private int round(long seed) throws InterruptedException {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    for (int i = 0; i < 8; i++) {
      appendRandom(random);
    }
    appendLarge();
    String state = List.of("", "v1 complete", "v1 incomplete").get((int) (seed % 3));
    if (!state.isEmpty()) {
      client.put(STATE, state);
    }
    newSink();
    newSink();
    int partialStates = 0;
    int active = 0;
    for (int step = 0; !client.get(CHECKPOINT).getValue().equals(bytes("" + log.size())); step++) {
      String when = "seed %s, step %s".formatted(seed, step);
      assertThat(step).as(when).isLessThan(20_000);
      switch (random.nextInt(40)) {
        case 0 -> sinks.set(active, new SteppingSink(config, LOG)).close();
        case 1, 2, 3 -> active = 1 - active;
        case 4 -> client.put("local/" + random.nextInt(5), "of another client");
        default -> sinks.get(active).step(log, 1 + random.nextInt(4), random.nextInt(10) == 0);
      }
      Checkpoint checkpoint = checkpoint();
      int applied = checkpoint == null ? 0 : (int) checkpoint.position();
      if (client.get(PARTIAL).getVersion() == 0) {
        assertThat(target()).as(when).isEqualTo(states.get(applied));
        assertThat(client.get(STATE).getValue()).as(when).isEqualTo(bytes(state));
      } else {
        partialStates++;
        assertThat(checkpoint.isIncomplete()).as(when).isTrue();
        assertThat(client.get(STATE).getValue()).as(when).isEqualTo(SinkKeys.INCOMPLETE);
      }
    }
    assertThat(target()).as("seed %d", seed).isEqualTo(states.get(log.size()));
    assertThat(client.get(PARTIAL).getVersion()).as("seed %d", seed).isZero();
    return partialStates;
  }

  /** Applies entry 1, and some steps of entry 2. */
  private SteppingSink stopHalfway() throws InterruptedException {
    start(128);
    client.put(STATE, "v1 complete");
    append(Map.of(DATA + "first", new Value("1", 0)));
    appendLarge();
    SteppingSink sink = newSink();
    while (client.count(DATA) < KEYS / 3) {
      sink.step(log, 1, false);
    }
    assertThat(checkpoint().position()).isEqualTo(1);
    assertThat(checkpoint().isIncomplete()).isTrue();
    return sink;
  }

  private void finish(SteppingSink sink) throws InterruptedException {
    for (int i = 0; i < 1_000 && checkpoint().position() < log.size(); i++) {
      try {
        sink.step(log, 1, false);
      } catch (RsmException e) {
        if (!e.retriable()) {
          throw e;
        }
      }
    }
    assertThat(target()).isEqualTo(states.get(log.size()));
  }

  @Test
  void anotherSinkWritesNoKeyTwice() throws InterruptedException {
    stopHalfway();
    finish(newSink());

    assertThat(client.content(DATA).keySet()).allMatch(key -> client.get(key).getVersion() == 1);
    assertThat(checkpoint().completeness()).isEqualTo(Completeness.COMPLETE);
  }

  @Test
  void aFenceStopsTheNextStep() throws InterruptedException {
    SteppingSink sink = stopHalfway();
    long fenced = client.put(CHECKPOINT, Fence.value("promoted").toStringUtf8());

    assertThatThrownBy(() -> sink.step(log, 1, false)).hasMessageContaining("must not write");
    assertThat(client.revision()).isEqualTo(fenced);
  }

  @Test
  void aForeignWriteBetweenTwoStepsIsKept() throws InterruptedException {
    SteppingSink sink = stopHalfway();
    String key =
        states.get(2).keySet().stream()
            .filter(each -> client.get(each).getVersion() == 0)
            .findFirst()
            .orElseThrow();
    client.put(key, "theirs");

    assertThatThrownBy(() -> finish(sink)).hasMessageContaining("has written to " + key);
    assertThat(client.content(DATA)).containsEntry(key, "theirs");
    assertThat(checkpoint().isIncomplete()).isTrue();
  }

  @Test
  void theEndOfAnEarlierSnapshotDoesNotHideAPartialEntry() throws InterruptedException {
    stopHalfway();
    // The cluster also plays the source, whose last snapshot has ended before entry 1.
    long shift = 1 - (client.revision() + 1);
    SnapshotMarker end =
        new SnapshotMarker(1, shift, SnapshotSpeed.full(1 << 10), "00000000", null);
    client.put(LOG.snapshotMarker().toStringUtf8(), end.value().toStringUtf8());

    assertThat(new RoleStore(site()).read(site()).state().checkpoint().isIncomplete()).isTrue();
  }

  /** An older release does that if the target's limit is raised, and leaves the record behind. */
  @Test
  void theCopyIsCompleteWhenAnOlderSinkHasAppliedTheWholeEntry() throws InterruptedException {
    stopHalfway();
    states
        .get(2)
        .forEach(
            (key, value) -> client.txn(List.of(putOp(CHECKPOINT, "2"), putOp(key, value.text()))));
    assertThat(checkpoint().completeness()).isEqualTo(Completeness.COMPLETE);

    append(Map.of(DATA + "last", new Value("3", 0)));
    finish(newSink());
    assertThat(client.get(PARTIAL).getVersion()).isZero();
    assertThat(client.get(STATE).getValue()).isEqualTo(SinkKeys.COMPLETE);
  }

  /** The new log reaches the same entry, and must not skip what the old one had done of it. */
  @Test
  void aNewCopySupersedesTheRecord() throws InterruptedException {
    stopHalfway();
    for (String key : client.content(DATA).keySet()) {
      client.txn(List.of(putOp(CHECKPOINT, "0"), putOp(STATE, "v1 incomplete"), deleteOp(key)));
    }

    finish(newSink());
    assertThat(client.get(PARTIAL).getVersion()).isZero();
    assertThat(client.get(STATE).getValue()).isEqualTo(SinkKeys.INCOMPLETE);
  }
}
