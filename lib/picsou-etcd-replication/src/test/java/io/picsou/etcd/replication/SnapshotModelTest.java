package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.rsm.etcd.EtcdRevision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Several replicas read one cluster that is compacted and restored, and coordinate their snapshots
 * through it. A failure can be reproduced from its seed.
 */
@Tag("slow")
@Tag("ci")
class SnapshotModelTest {
  private static final int STEPS = 400;
  private static final int MAX_REPLICAS = 3;

  /** The model's keys are tiny, so its chunks are far smaller than real ones. */
  private static final EtcdConfig CONFIG = ReaderRun.config("a:1", EtcdConfig.EXCLUDE, "k3");

  private static final KeyIntervals REPLICATED_KEYS =
      CONFIG.replicatedKeys().without(ByteString.copyFromUtf8(CONFIG.appliedPrefix()));

  private Random random;
  private ModelSource source;
  private ModelSource backup;
  private List<ModelReplica> replicas;

  /** Replicas that were replaced by new ones without their offsets. */
  private List<ModelReplica> gone;

  private long micros;
  private int restores;

  @Property(tries = 300, seed = "33")
  void everyStartLeadsToTheSameState(@ForAll long seed) {
    run(seed, true);
    Map<Long, byte[]> entries = new HashMap<>();
    for (ModelReplica each : Stream.concat(gone.stream(), replicas.stream()).toList()) {
      for (Entry entry : each.log) {
        byte[] bytes = EntryCodec.encode(entry);
        byte[] known = entries.putIfAbsent(entry.sequence(), bytes);
        assertThat(bytes).as("entry %d", entry.sequence()).isEqualTo(known == null ? bytes : known);
      }
    }
    followAnyReplica();
  }

  /** A target gets entries from one replica after the other, and lacks some of them. */
  private void followAnyReplica() {
    TreeMap<ByteString, ByteString> target = new TreeMap<>(KeyInterval.ORDER);
    long applied = 0;
    List<ModelReplica> order = new ArrayList<>(gone);
    order.addAll(replicas);
    for (ModelReplica each : order) {
      int most = each == order.get(order.size() - 1) ? Integer.MAX_VALUE : random.nextInt(100);
      for (Entry entry : each.log) {
        boolean next = entry.sequence() == applied + 1;
        if ((next || (entry.isStart() && entry.sequence() > applied)) && most-- > 0) {
          apply(entry, target);
          applied = entry.sequence();
        }
      }
    }
    assertThat(target).isEqualTo(source.content(REPLICATED_KEYS));
  }

  /** A replica that was behind the backup cannot notice the restore before the next marker. */
  @Property(tries = 300, seed = "34")
  void aRestoreWithReusedRevisionsLeadsToTheSameState(@ForAll long seed) {
    run(seed, false);
  }

  private void run(long seed, boolean bumps) {
    random = new Random(seed);
    source = new ModelSource();
    backup = source.backup();
    micros = 1_000_000_000L;
    restores = 0;
    replicas = new ArrayList<>();
    gone = new ArrayList<>();
    for (int i = random.nextInt(MAX_REPLICAS); i >= 0; i--) {
      replicas.add(new ModelReplica(CONFIG, REPLICATED_KEYS, source, random));
    }
    for (int i = 0; i < STEPS; i++) {
      micros += random.nextInt(100_000);
      injectFault(bumps);
      replicas.get(random.nextInt(replicas.size())).step(micros);
    }
    settle(bumps);
    replicas.forEach(this::check);
  }

  private void injectFault(boolean bumps) {
    switch (random.nextInt(40)) {
      case 0 -> source.compact(source.revision());
      case 1 -> source.compact(source.revision() - random.nextInt(10));
      case 2 -> replicas.get(random.nextInt(replicas.size())).restart();
      case 3 -> backup = source.backup();
      case 6 -> {
        if (random.nextInt(4) == 0) {
          int one = random.nextInt(replicas.size());
          gone.add(replicas.set(one, new ModelReplica(CONFIG, REPLICATED_KEYS, source, random)));
        }
      }
      case 5 -> replicas.get(random.nextInt(replicas.size())).beginRegularly();
      case 4 -> {
        if (random.nextInt(4) == 0) {
          source.restore(backup, bumps ? 10_000L * ++restores : 0);
        }
      }
      default -> {
        if (random.nextInt(3) == 0) {
          write();
        }
      }
    }
  }

  private void write() {
    Map<ByteString, ByteString> changes = new TreeMap<>(KeyInterval.ORDER);
    for (int i = random.nextInt(4); i >= 0; i--) {
      ByteString key = ByteString.copyFromUtf8("k" + random.nextInt(60));
      ByteString value = ByteString.copyFromUtf8("v" + random.nextInt() + "x".repeat(20));
      changes.put(key, random.nextInt(3) == 0 ? null : value);
    }
    source.write(changes);
  }

  /** All replicas catch up, and the last snapshot ends. */
  private void settle(boolean bumps) {
    if (!bumps) {
      // Someone has to notice a restore that nobody else would.
      source.compact(source.revision());
    }
    source.write(Map.of(ByteString.copyFromUtf8("k1"), ByteString.copyFromUtf8("last")));
    for (int i = 0; i < 100_000; i++) {
      micros += 10_000;
      if (replicas.stream().allMatch(ModelReplica::isDone)) {
        return;
      }
      replicas.get(random.nextInt(replicas.size())).step(micros);
    }
    throw new AssertionError("the replicas do not get to the end");
  }

  /**
   * Verifies that gaps occur only before the start of a snapshot, and that applying the log from
   * any such start leads to the source's state.
   */
  private void check(ModelReplica replica) {
    Map<ByteString, ByteString> expected = source.content(REPLICATED_KEYS);
    long last = 0;
    for (int i = 0; i < replica.log.size(); i++) {
      Entry entry = replica.log.get(i);
      assertThat(entry.sequence()).isGreaterThan(last);
      if (entry.sequence() != last + 1) {
        assertThat(entry.isStart()).as("entry %d after %d", entry.sequence(), last).isTrue();
      }
      last = entry.sequence();
      if (entry.isStart() || i == 0) {
        assertThat(apply(replica.log.subList(i, replica.log.size()))).isEqualTo(expected);
      }
    }
  }

  private static Map<ByteString, ByteString> apply(List<Entry> entries) {
    TreeMap<ByteString, ByteString> target = new TreeMap<>(KeyInterval.ORDER);
    target.put(ByteString.copyFromUtf8("k0 of others"), ByteString.EMPTY);
    if (!entries.get(0).isStart()) {
      target.clear();
    }
    entries.forEach(each -> apply(each, target));
    return target;
  }

  private static void apply(Entry entry, Map<ByteString, ByteString> target) {
    if (SnapshotChunk.isChunk(entry.payload())) {
      SnapshotChunk chunk = SnapshotChunk.decode(entry.payload());
      target.keySet().removeIf(chunk.keys()::contains);
      for (Page.Item each : chunk.items()) {
        target.put(each.suffix(), each.value());
      }
      return;
    }
    for (EtcdRevision.Operation each : EtcdRevision.decode(entry.payload()).operations()) {
      if (each.deletes()) {
        target.remove(each.key());
      } else {
        target.put(each.key(), each.value());
      }
    }
  }
}
