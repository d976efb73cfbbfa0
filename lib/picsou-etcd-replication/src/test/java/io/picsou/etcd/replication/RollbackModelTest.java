package io.picsou.etcd.replication;

import static io.picsou.etcd.replication.RollbackReplica.KEYS;
import static io.picsou.etcd.replication.RollbackReplica.REPLICATED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.timeline.AppliedHistory;
import io.picsou.etcd.replication.timeline.TimelineStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Rolls back any combination of a primary's etcd, topics and offsets, amid compactions, restarts
 * and steps of the clock. Clients write few different values, so two histories often share a
 * revision. {@code -Dpicsou.histories} sets the number of seeds.
 */
@Tag("slow")
@Tag("ci")
@Tag("seeded")
class RollbackModelTest {
  private static final long FIRST = Long.getLong("picsou.first", 0);

  private record Backup(ModelSource etcd, List<List<Entry>> topics, List<EtcdOffset> offsets) {}

  private record State(long revision, Map<ByteString, ByteString> content) {}

  @Test
  void theStandbyIsAStateOfOneHistoryOrIncomplete() throws InterruptedException {
    int stopped = 0;
    int seeds = Integer.getInteger("picsou.histories", 300);
    for (long seed = FIRST; seed < FIRST + seeds; seed++) {
      World world = new World(seed, true);
      world.run();
      stopped += world.history().diverged() ? 1 : 0;
    }
    assertThat(stopped).isBetween(seeds / 5, seeds * 9 / 10);
  }

  @Test
  void withoutARollbackReplicasAgreeAndNothingStops() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + Integer.getInteger("picsou.histories", 150); seed++) {
      World world = new World(seed, false);
      world.run();
      world.settle();
    }
  }

  @Test
  void theStandbyAppliesNothingOfARebuiltPrimary() throws InterruptedException {
    int stopped = 0;
    int seeds = Integer.getInteger("picsou.histories", 100);
    for (long seed = FIRST; seed < FIRST + seeds; seed++) {
      World world = new World(seed, false);
      world.run();
      world.rebuild();
      stopped += world.history().diverged() ? 1 : 0;
    }
    // The other primaries never pass the standby's checkpoint.
    assertThat(stopped).isGreaterThan(seeds / 2);
  }

  @Test
  void aRollbackAfterTheLastAnchorIsNoticedDespiteAGap() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + 30; seed++) {
      World world = new World(seed, true);
      world.begin();
      world.loseLastWrites();
      assertThat(world.history().diverged()).as("seed %d", seed).isTrue();
    }
  }

  @Test
  void witnessesThatAreOlderThanTheStandbyStopNothing() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + 30; seed++) {
      World world = new World(seed, false);
      world.begin();
      world.outdateWitnesses();
      world.settle();
    }
  }

  private static final class World {
    private final long seed;
    private final boolean rollsBack;
    private final Random random;
    private final ModelSource primary = new ModelSource();
    private final ModelClient source = new ModelClient(primary);
    private final ModelClient standby = new ModelClient(new ModelSource());
    private final TimelineStore timelines =
        new TimelineStore(source, KEYS, RollbackReplica.CONFIG.replicatedKeys());
    private final List<RollbackReplica> replicas = new ArrayList<>();
    private final List<RollbackSink> sinks = new ArrayList<>();
    private final Set<State> states = new HashSet<>();
    private final Map<Long, byte[]> entries = new HashMap<>();
    private long micros = SourceFact.RENUMBERED * 2;
    private Backup backup;

    World(long seed, boolean rollsBack) {
      this.seed = seed;
      this.rollsBack = rollsBack;
      this.random = new Random(seed * 7919L);
      for (int i = random.nextInt(3); i >= 0; i--) {
        replicas.add(new RollbackReplica(source, random));
        sinks.add(new RollbackSink(standby));
      }
    }

    void begin() throws InterruptedException {
      primary.write(Map.of(KEYS.sourceName(), ByteString.EMPTY));
      replicas.get(0).step(micros);
      replicas.get(0).anchor();
      replicas.get(0).step(micros);
      sinks.get(0).poll(replicas.get(0).topic, true);
      sinks.get(0).poll(replicas.get(0).topic, true);
      remember();
      backUp();
    }

    private void write(String prefix, int keys, ByteString value) {
      for (int i = 0; i < keys; i++) {
        primary.write(Collections.singletonMap(ByteString.copyFromUtf8(prefix + i), value));
        remember();
      }
    }

    private void catchUp() throws InterruptedException {
      while (history().revision() < primary.revision()) {
        advance();
      }
    }

    /** Many writes that both histories have may precede the lost ones. */
    void loseLastWrites() throws InterruptedException {
      write("shared", random.nextInt(400), ByteString.EMPTY);
      backUp();
      write("lost", 20, ByteString.EMPTY);
      catchUp();
      primary.restore(backup.etcd(), 0);
      write("new", 50, ByteString.EMPTY);
      primary.compact(primary.revision());
      replicas.forEach(RollbackReplica::restart);
      for (int i = 0; i < 200 && !history().diverged(); i++) {
        advance();
      }
    }

    /**
     * A replica reads its witnesses, but writes its marker only after the others have delivered
     * changes of them.
     */
    void outdateWitnesses() throws InterruptedException {
      write("key", 5, ByteString.EMPTY);
      replicas.get(0).findWitnesses();
      write(
          "key", 1 + random.nextInt(5), random.nextBoolean() ? null : ByteString.copyFromUtf8("v"));
      catchUp();
      write("new", 5, ByteString.EMPTY);
      primary.compact(primary.revision());
    }

    void run() throws InterruptedException {
      begin();
      for (int i = 0; i < 300 && !history().diverged(); i++) {
        disturb(any(replicas));
        advance();
      }
    }

    /** Replaces the whole site with a new one, whose clients write before its sources start. */
    void rebuild() throws InterruptedException {
      Map<ByteString, ByteString> copy = standby.cluster().content(REPLICATED);
      long revision = history().revision();
      primary.restore(new ModelSource(), 0);
      for (long i = revision + random.nextInt(-5, 5); i > 0; i--) {
        primary.write(Map.of(ByteString.copyFromUtf8("new"), ByteString.EMPTY));
      }
      if (random.nextBoolean()) {
        primary.compact(primary.revision());
      }
      replicas.replaceAll(each -> new RollbackReplica(source, random));
      sinks.replaceAll(each -> new RollbackSink(standby));

      backUp();
      micros += Duration.ofDays(30).toNanos() / 1_000;
      for (int i = 0; i < 500 && !history().diverged(); i++) {
        disturb(any(replicas));
        any(replicas).step(micros);
        any(sinks).poll(any(replicas).topic, true);
        assertThat(standby.cluster().content(REPLICATED)).as("seed %d", seed).isEqualTo(copy);
        assertThat(history())
            .as("seed %d", seed)
            .extracting(AppliedHistory::revision)
            .isEqualTo(revision);
      }
    }

    private <T> T any(List<T> items) {
      return items.get(random.nextInt(items.size()));
    }

    private void disturb(RollbackReplica replica) throws InterruptedException {
      int choice = random.nextInt(100);
      switch (choice) {
        case 0 -> primary.compact(primary.revision() - random.nextInt(6));
        case 1 -> replica.restart();
        case 2 -> replica.reconnect();
        case 3 -> replica.beginSnapshot();
        case 4 -> sinks.set(random.nextInt(sinks.size()), new RollbackSink(standby));
        case 5 -> replica.topic.clear();
        case 6 -> {
          micros -= 7_200_000_000L;
          replicas.forEach(RollbackReplica::restart);
        }
        case 7 -> rollBack();
        case 8, 9, 10, 11 -> backUp();
        case 12, 13, 14, 15, 16, 17 -> replica.anchor();
        default -> {
          if (choice < 45) {
            ByteString value =
                random.nextInt(4) == 0 ? null : ByteString.copyFromUtf8("v" + random.nextInt(2));
            primary.write(
                Collections.singletonMap(ByteString.copyFromUtf8("k" + random.nextInt(8)), value));
          } else if (choice < 65) {
            replica.commit();
          }
        }
      }
    }

    private void backUp() {
      backup =
          new Backup(
              primary.backup(),
              replicas.stream().map(each -> List.copyOf(each.topic)).toList(),
              replicas.stream().map(each -> each.committed).toList());
    }

    /**
     * Topics and offsets also go back in runs without a rollback, because that loses no history.
     */
    private void rollBack() {
      if (rollsBack && random.nextInt(4) > 0) {
        primary.restore(backup.etcd(), random.nextInt(6) == 0 ? 1_000 : 0);
        replicas.forEach(RollbackReplica::reconnect);
      }
      for (int i = 0; i < replicas.size(); i++) {
        if (random.nextBoolean()) {
          replicas.get(i).topic = new ArrayList<>(backup.topics().get(i));
        }
        if (random.nextBoolean()) {
          replicas.get(i).committed = backup.offsets().get(i);
          replicas.get(i).restart();
        }
      }
    }

    private void remember() {
      states.add(new State(primary.revision(), primary.content(REPLICATED)));
    }

    private void advance() throws InterruptedException {
      micros += random.nextInt(1_000_000);
      remember();
      for (int i = 0; i < replicas.size(); i++) {
        RollbackReplica replica = any(replicas);
        replica.step(micros);
        remember();
        if (!rollsBack && !replica.topic.isEmpty()) {
          Entry last = replica.topic.get(replica.topic.size() - 1);
          byte[] bytes = EntryCodec.encode(last);
          assertThat(bytes)
              .as("seed %d", seed)
              .isEqualTo(entries.computeIfAbsent(last.sequence(), each -> bytes));
        }
        any(sinks).poll(any(replicas).topic, random.nextBoolean());
        check();
      }
    }

    AppliedHistory history() throws InterruptedException {
      return AppliedHistory.read(
          standby, KEYS, standby.current(KEYS.checkpoint()).getModRevision(), 0);
    }

    private void check() throws InterruptedException {
      AppliedHistory history = history();
      assertThat(history).as("seed %d", seed).isNotNull();
      if (!standby.current(KEYS.state()).getValue().equals(SinkKeys.INCOMPLETE)) {
        State state = new State(history.revision(), standby.cluster().content(REPLICATED));
        assertThat(states.contains(state)).as("seed %d: the primary had %s", seed, state).isTrue();
      }
      if (!rollsBack) {
        long checkpoint = SinkCheckpoint.sequence(standby.current(KEYS.checkpoint()));
        assertThat(history.diverged()).as("seed %d", seed).isFalse();
        assertThat(timelines.judge(history, checkpoint, () -> source, Duration.ofSeconds(10)))
            .as("seed %d", seed)
            .isNotEqualTo(TimelineStore.Verdict.DIVERGED);
      }
    }

    /** A periodic snapshot replaces what the topics have lost. */
    void settle() throws InterruptedException {
      for (int i = 0; i < 3_000 && !isEqual(); i++) {
        if (i % 50 == 0) {
          any(replicas).beginSnapshot();
        }
        advance();
      }
      assertThat(isEqual()).as("seed %d converges", seed).isTrue();
    }

    private boolean isEqual() throws InterruptedException {
      return history().revision() == primary.revision()
          && standby.cluster().content(REPLICATED).equals(primary.content(REPLICATED));
    }
  }
}
