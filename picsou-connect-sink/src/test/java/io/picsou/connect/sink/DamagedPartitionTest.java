package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.sink.topic.RecordDecoder;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives the cursors of both kinds of task partitions with holes, repeats, reordered batches,
 * expired heads and silence.
 */
@Tag("seeded")
class DamagedPartitionTest {
  private static final Duration ROUND = Duration.ofMillis(250);
  private static final int SNAPSHOT_INTERVAL = 150;

  private static final String DECLARED_LINK = "a-to-b-20260131-235959-3fa2c1";
  private static final String MANAGED_LINK = DECLARED_LINK + "-r1";

  private final List<Replica> replicas = new ArrayList<>();
  private final FakeSender sender = new FakeSender();
  private long now;

  /** The last entry at the destination. */
  private long applied;

  /** How many entries after its start a snapshot shows that it is ready. */
  private int snapshotLength;

  private boolean isComplete = true;
  private boolean hasLastingGap;
  private int skips;
  private long joined;
  private long openedAfter;

  /** One partition and its task. */
  private final class Replica {
    final String name = "damaged-" + replicas.size();
    final FakeWorker worker = new FakeWorker();
    final AutoCloseable metrics = worker.publishLag(name);
    final Map<String, String> settings = new HashMap<>(PicsouSinkTaskTest.SETTINGS);
    final boolean sends;
    String link;
    SinkTask task;

    Replica(boolean sends, int tasks) {
      this.sends = sends;
      if (!sends) {
        settings.clear();
        settings.putAll(Map.of("topics", "log", "file.path", "unused"));
      }
      settings.putAll(Map.of("name", name, "tasks.max", Integer.toString(tasks)));
      link = tasks > 1 ? MANAGED_LINK : DECLARED_LINK;
    }

    void restart() {
      if (task != null) {
        task.stop();
      }
      task =
          sends
              ? new PicsouSinkTask(
                  (config, quorum, after, fingerprint, checksum) -> {
                    openedAfter = after;
                    return sender.openedAt(after);
                  },
                  () -> now)
              : new Applier(this);
      settings.replace("picsou.link.id", link);
      worker.run(task, settings);
    }

    /** Appends entries, of which some start a snapshot. */
    void write(long first, long last) {
      for (long next = first; next <= last; ) {
        long end = Math.min(last, next + SNAPSHOT_INTERVAL - next % SNAPSHOT_INTERVAL - 1);
        if (next % SNAPSHOT_INTERVAL == 0) {
          worker.appendStart(next++);
        }
        worker.append(next, end);
        next = end + 1;
      }
    }

    /** Writes a range in batches, with faults. */
    void write(long first, long last, Random random, boolean loses) {
      for (long next = first; next <= last; ) {
        long end = Math.min(last, next + random.nextInt(30));
        long middle = random.nextLong(next, end + 1);
        worker.pack = 1 + random.nextInt(4);
        switch (random.nextInt(8)) {
          case 0 -> write(loses ? middle : next, end);
          case 1 -> write(Math.max(first, next - random.nextInt(200)), end);
          case 2 -> { // A rejected batch comes late, with or without its successors.
            write(middle, end);
            write(next, random.nextBoolean() ? end : middle - 1);
          }
          case 3 -> { // A frozen source wakes up.
            write(next, end);
            write(first, Math.min(end, first + random.nextInt(100)));
          }
          default -> write(next, end);
        }
        next = end + 1;
      }
    }

    /** Whether a record has the entry, and follows an earlier entry or no later snapshot. */
    boolean has(long entry) {
      RecordDecoder decoder = new RecordDecoder("a");
      boolean hasExpired = decoder.toFrame(worker.topic.firstEntry().getValue()).first() > entry;
      return worker.topic.values().stream()
          .map(decoder::toFrame)
          .takeWhile(each -> !(hasExpired && each.isStart() && each.first() > entry))
          .anyMatch(each -> each.first() <= entry && entry <= each.last());
    }

    void round() {
      try {
        worker.round();
      } catch (RetriableException e) {
        assertThat(e).hasMessageContaining("no record comes");
      }
      worker.commit();
    }

    String stall() throws JMException {
      MBeanServer server = ManagementFactory.getPlatformMBeanServer();
      for (ObjectName bean : server.queryNames(new ObjectName("io.picsou:type=stall,*"), null)) {
        if (bean.toString().contains(name)) {
          return (String) server.getAttribute(bean, "Reason");
        }
      }
      return "";
    }
  }

  private final class Applier extends ApplierSinkTask {
    private final Replica replica;

    Applier(Replica replica) {
      super(FileSinkConnector.SETTINGS, 0, () -> now);
      this.replica = replica;
    }

    @Override
    boolean belongsToPair() {
      return replica.link.equals(MANAGED_LINK);
    }

    @Override
    SinkTarget newTarget(AbstractConfig config) {
      return new SinkTarget() {
        @Override
        public EntryApplier open(String rsm) {
          return newApplier();
        }

        @Override
        public boolean showsReadySnapshot(Frame entries) {
          return LongStream.rangeClosed(entries.first(), entries.last())
              .anyMatch(each -> each % SNAPSHOT_INTERVAL == snapshotLength);
        }

        @Override
        public boolean hasCompleteCopy() {
          return isComplete;
        }

        @Override
        public void onLastingGap() {
          hasLastingGap = true;
        }

        @Override
        public boolean isShared() {
          return !replica.settings.get("tasks.max").equals("1");
        }
      };
    }

    private EntryApplier newApplier() {
      return new EntryApplier() {
        @Override
        public long applied() {
          return applied;
        }

        @Override
        public void apply(Frame frame) {
          if (frame.first() > applied + 1) {
            assertThat(frame.isStart()).as("%s after %d", frame, applied).isTrue();
            assertThat(replica.has(applied + 1))
                .as("has the skipped entry %d", applied + 1)
                .isFalse();
            skips++;
            joined = frame.first();
          }
          applied = Math.max(applied, frame.last());
        }

        @Override
        public void flush() {
          // Every entry is durable at once.
        }

        @Override
        public void close() {
          // There is nothing to release.
        }
      };
    }
  }

  static LongStream seeds() {
    long first = Long.getLong("picsou.first", 0);
    return LongStream.range(first, first + Integer.getInteger("picsou.histories", 60));
  }

  private static Random random(long seed) {
    return new Random(new SplittableRandom(seed).nextLong());
  }

  private Replica add(boolean sends, int tasks) {
    Replica replica = new Replica(sends, tasks);
    replicas.add(replica);
    replica.restart();
    return replica;
  }

  @AfterEach
  void stop() throws Exception {
    for (Replica each : replicas) {
      each.task.stop();
      each.metrics.close();
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anApplierSkipsOnlyWhatItsPartitionLacks(long seed) {
    explore(add(false, 3), random(seed));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aSenderSuppliesEveryEntryOrTheNextSnapshot(long seed) {
    explore(add(true, 3), random(seed));
  }

  private void explore(Replica replica, Random random) {
    FakeWorker worker = replica.worker;
    boolean loses = random.nextBoolean();
    long head = 0;
    for (int step = 0; step < 8; step++) {
      long first = head + 1;
      head += 1 + random.nextInt(200);
      replica.write(first, head, random, loses);
      worker.batch = 10 + random.nextInt(300);
      switch (random.nextInt(6)) {
        case 0 ->
            worker.topic.headMap(loses ? random.nextLong(worker.topic.lastKey() + 1) : 0).clear();
        case 1 -> { // An unclean election truncates the partition, and its offsets are used again.
          long from =
              loses
                  ? random.nextLong(worker.topic.firstKey(), worker.topic.lastKey() + 1)
                  : Long.MAX_VALUE;
          worker.topic.tailMap(from, false).clear();
        }
        case 2 -> {
          worker.committed = random.nextLong(worker.topic.lastKey() + 2);
          applied = random.nextLong(applied + 1);
          replica.restart();
        }
        default -> {}
      }
      work(random.nextInt(12));
      worker.silent = true;
      work(random.nextInt(200));
      worker.silent = false;
      work(random.nextInt(40));
    }
    long last = (head / SNAPSHOT_INTERVAL + 2) * SNAPSHOT_INTERVAL;
    replica.write(head + 1, last - 1);
    work(20);
    replica.write(last, last);
    workUntil(last);
    if (!loses) {
      assertThat(skips).isZero();
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void replicasFillTheHolesOfEachOtherWithoutASnapshot(long seed) {
    Random random = random(seed);
    List<Replica> three = List.of(add(false, 3), add(false, 3), add(false, 3));
    three.forEach(each -> each.write(1, 10));
    for (long first = 11; first < 800; first += 100) {
      int intact = random.nextInt(3);
      for (int i = 0; i < 3; i++) {
        three.get(i).write(first, first + 99, random, i != intact);
      }
      three.get(random.nextInt(3)).restart();
      work(random.nextInt(10));
    }
    for (int i = 0; i < 3; i++) { // Each one has rejoined, and so can continue alone.
      three.get(i).write(811, 811 + i);
      workUntil(811 + i);
    }
    assertThat(skips).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStallNamesTheRemedyAndEndsWhenTheEntryComes(boolean sends) throws JMException {
    Replica replica = add(sends, 3);
    replica.write(1, 9);
    replica.write(11, 11);
    work(1_000);
    assertThat(applied).isEqualTo(9);
    assertThat(replica.stall()).contains("entry 10 belongs there", "picsou connect start");

    replica.write(10, 11);
    work(20);
    assertThat(applied).isEqualTo(11);
    assertThat(replica.stall()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneOfSeveralUnmanagedTasksFailsOnceItsPeersHaveHadTime(boolean sends) {
    Replica replica = add(sends, 3);
    replica.link = DECLARED_LINK;
    replica.restart();
    replica.write(1, 9);
    replica.write(11, 11);

    work((int) Duration.ofSeconds(55).dividedBy(ROUND));

    assertThatThrownBy(() -> work((int) Duration.ofSeconds(20).dividedBy(ROUND)))
        .hasMessageContaining("entry 10 belongs there");
  }

  /** The broker falls silent after each number of fetches, while its last lag was 0. */
  @ParameterizedTest
  @CsvSource({"false, 1", "false, 2", "true, 1", "true, 2", "true, 3"})
  void aLogThatNothingCanHealFailsButNotForSilence(boolean sends, int fetches) {
    Replica replica = add(sends, 1);
    replica.write(1, 9);
    replica.write(11, 11);
    work(fetches);
    replica.worker.silent = true;
    work(1_000);

    replica.worker.silent = false;
    assertThatThrownBy(() -> work(1_000))
        .isExactlyInstanceOf(ConnectException.class)
        .hasMessageContaining("log-0@9 is entry 11, but entry 10 belongs there");
  }

  @Test
  void aDrainWaitsForTheSnapshotAfterAHole() {
    Replica replica = add(false, 3);
    replica.write(1, 9);
    replica.write(11, SNAPSHOT_INTERVAL);
    work(40);
    assertThat(applied).isEqualTo(9);
    assertThat(((Applier) replica.task).hasPassedRecords()).isTrue();

    workUntil(SNAPSHOT_INTERVAL);
    assertThat(((Applier) replica.task).hasPassedRecords()).isFalse();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aCompleteCopyNeverRestsInAPacedSnapshot(long seed) {
    Random random = random(seed);
    snapshotLength = 40;
    Replica replica = add(false, 3);
    replica.write(1, 9);
    long head = 10;
    while (applied <= 9) {
      long first = head + 1;
      head += 1 + random.nextInt(40);
      replica.write(first, head, random, /* loses= */ true);
      if (random.nextInt(4) == 0) {
        replica.restart();
      }
      work(200);
      assertThat(head).isLessThan(30L * SNAPSHOT_INTERVAL);
    }
    assertThat(applied).isGreaterThanOrEqualTo(joined + snapshotLength);
  }

  /** Leaves a gap after entry 9, which the receivers may have declared, and half of a snapshot. */
  private Replica beginPacedSnapshot(boolean isDeclared) {
    snapshotLength = 40;
    Replica replica = add(false, 3);
    replica.write(1, 9);
    replica.worker.appendStart(SNAPSHOT_INTERVAL, isDeclared ? 9 : SNAPSHOT_INTERVAL - 1);
    replica.write(151, 170);
    work(400);
    return replica;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCompleteCopyReportsItsWaitAndCanBeDrained(boolean isDeclared) throws JMException {
    Replica replica = beginPacedSnapshot(isDeclared);
    assertThat(applied).isEqualTo(9);
    assertThat(hasLastingGap).isTrue();
    assertThat(replica.stall()).contains("paced snapshot", "picsou connect start");
    assertThat(((Applier) replica.task).hasPassedRecords()).isFalse();

    replica.write(171, 190);
    workUntil(190);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIncompleteCopyJoinsAPacedSnapshotAtOnce(boolean isDeclared) {
    isComplete = false;
    beginPacedSnapshot(isDeclared);

    assertThat(applied).isEqualTo(170);
  }

  @Test
  void aLateBatchDoesNotHideTheEndOfASnapshot() {
    Replica replica = beginPacedSnapshot(false);
    replica.write(175, 180);
    replica.write(171, 174);
    replica.write(181, 200);
    workUntil(200);
  }

  @Test
  void aRetentionShorterThanASnapshotCostsOnlyOneOfThem() {
    Replica replica = beginPacedSnapshot(false);
    replica.worker.topic.headMap(replica.worker.topic.lastKey()).clear();
    replica.write(171, 200);
    work(400);
    assertThat(applied).isEqualTo(9);

    replica.write(201, 301);
    workUntil(301);
  }

  @Test
  void aStrategyThatCannotReportAGapFailsAtIt() {
    Replica replica = add(true, 1);
    replica.settings.put("picsou.strategy", "ost");
    replica.restart();
    replica.write(1, 9);
    replica.write(11, 11);

    assertThatThrownBy(() -> work(1_000)).hasMessageContaining("entry 10 belongs there");
    assertThat(sender.offered).isEqualTo(9);
  }

  private void workUntil(long entry) {
    for (int round = 0; round < 5_000 && applied < entry; round++) {
      work(1);
    }
    assertThat(applied).isEqualTo(entry);
  }

  private void work(int rounds) {
    for (int round = 0; round < rounds; round++) {
      replicas.forEach(Replica::round);
      if (replicas.get(0).sends && !sender.closed) {
        receive();
      }
      now += ROUND.toNanos();
    }
  }

  /**
   * Acts as the receivers, which deliver in order, and request the entries before the sender's
   * first one.
   */
  private void receive() {
    sender.connected = true;
    sender.replayed.forEach(entry -> applied += entry == applied + 1 ? 1 : 0);
    sender.replayed.clear();
    long[] starts = sender.gone.get(applied + 1);
    sender.gone.clear();
    if (starts != null && starts.length > 0) {
      assertThat(replicas.get(0).has(applied + 1))
          .as("has the skipped entry %d", applied + 1)
          .isFalse();
      applied = starts[0] - 1;
      skips++;
    }
    if (applied < openedAfter) {
      sender.requestHistory(applied + 1, openedAfter);
    } else {
      sender.wanted = 0;
      sender.quacked = sender.offered;
      applied = Math.max(applied, sender.offered);
    }
  }
}
