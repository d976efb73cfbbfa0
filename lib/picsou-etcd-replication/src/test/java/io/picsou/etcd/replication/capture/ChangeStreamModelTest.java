package io.picsou.etcd.replication.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.watch.GapGuard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs seeded histories against {@link ModelEtcd}. {@code -Dpicsou.capture.histories} sets their
 * number.
 */
@Tag("seeded")
class ChangeStreamModelTest {
  private static final long FIRST = Long.getLong("picsou.first", 0);
  private static final int HISTORIES = Integer.getInteger("picsou.capture.histories", 200);
  private static final List<ByteString> EXCLUDED = List.of(ByteString.copyFromUtf8("a/3"));

  /** A source, a stream, and the topic that an exactly-once worker would write. */
  private static final class Run {
    private final long seed;
    private final Random random;
    private final ByteString prefix;
    private KeyIntervals captured;
    private final SnapshotMode mode;
    private final ModelEtcd etcd;
    private final List<Change> topic = new ArrayList<>();
    private ChangeStream stream;
    private Position stored;
    private KeyDigest digest;
    private long start;

    Run(long seed, String prefix, SnapshotMode mode) {
      this.seed = seed;
      this.random = new Random(seed);
      this.prefix = ByteString.copyFromUtf8(prefix);
      this.captured = KeyIntervals.ofPrefixes(List.of(this.prefix)).without(EXCLUDED);
      this.mode = mode;
      this.etcd = new ModelEtcd(random, this.prefix);
      write(random.nextInt(80));
      restart();
    }

    Run(long seed, SnapshotMode mode) {
      this(seed, seed % 2 == 0 ? "" : "a/", mode);
    }

    void restart() {
      stream = new ChangeStream(etcd, prefix, captured, mode, stored, digest);
    }

    /** Catches up, and stores the digest, as a task does while its keys are idle. */
    void idle() throws InterruptedException {
      catchUp();
      while (stream.advanceDigest()) {
        step(false);
      }
      digest = stream.digest();
    }

    /** Changes keys that are not captured. */
    void heartbeats(int count) {
      for (int i = 0; i < count; i++) {
        etcd.write(Map.of(prefix.isEmpty() ? "a/3" : "b/time", "t" + random.nextInt()));
      }
    }

    void write(int transactions) {
      for (int i = 0; i < transactions; i++) {
        Map<String, String> changes = new LinkedHashMap<>();
        for (int keys = random.nextInt(3) == 0 ? 5 : 1; keys > 0; keys--) {
          String key = (random.nextInt(4) == 0 ? "b/" : "a/") + random.nextInt(40);
          changes.put(key, random.nextInt(3) == 0 ? "" : "v" + random.nextInt());
        }
        etcd.write(changes);
      }
    }

    /** Takes a step. With a crash, only some of its changes reach the topic. */
    void step(boolean crashes) throws InterruptedException {
      List<Change> changes = stream.next(Duration.ZERO, random.nextInt(5) > 0);
      if (stored == null && stream.position() != null) {
        stored = stream.position();
        start = stored.revision();
      }
      int kept = crashes ? random.nextInt(changes.size() + 1) : changes.size();
      for (Change each : changes.subList(0, kept)) {
        topic.add(each);
        stored = each.position();
      }
      if (crashes) {
        restart();
      } else if (changes.isEmpty() && stream.position() != null && random.nextBoolean()) {
        stored = stream.position();
      }
    }

    /** Reads until the stream has reached the current revision, and stores that position. */
    void catchUp() throws InterruptedException {
      etcd.failRequests(0);
      for (int steps = 0; steps < 10_000; steps++) {
        step(false);
        Position at = stream.position();
        if (at != null && at.snapshot() == null && at.completed() == etcd.revision()) {
          stored = at;
          return;
        }
      }
      throw new AssertionError("seed " + seed + " is stuck at " + stream.position());
    }

    /** Checks that the topic has each change up to a revision once, and in order. */
    void assertChanges(long upTo) {
      List<String> expected = new ArrayList<>();
      for (long revision = start + 1; revision <= upTo; revision++) {
        int index = 0;
        for (Event each : etcd.events(revision)) {
          ByteString key = each.getKv().getKey();
          if (captured.contains(key)) {
            expected.add(revision + "." + index + " " + key.toStringUtf8());
          }
          index += key.startsWith(prefix) ? 1 : 0;
        }
      }
      assertThat(
              topic.stream()
                  .filter(each -> each.kind() != Change.Kind.READ && each.revision() <= upTo)
                  .map(each ->
                      each.revision() + "." + each.index() + " " + each.key().toStringUtf8())
                  .toList())
          .as("seed %d", seed)
          .isEqualTo(expected);
    }

    Map<ByteString, KeyValue> compactedTopic() {
      Map<ByteString, KeyValue> state = new HashMap<>();
      topic.forEach(each -> state.compute(each.key(), (key, old) -> each.after()));
      return state;
    }

    Map<ByteString, KeyValue> capturedKeys() {
      Map<ByteString, KeyValue> state = new HashMap<>(etcd.state(etcd.revision()));
      state.keySet().removeIf(key -> !captured.contains(key));
      return state;
    }

    void assertExactCopy() {
      assertChanges(etcd.revision());
      Set<ByteString> seen = new HashSet<>();
      for (Change each : topic) {
        assertThat(seen.add(each.key()) || each.kind() != Change.Kind.READ)
            .as("seed %d: a snapshot record is the first of its key", seed)
            .isTrue();
      }
      assertThat(compactedTopic()).as("seed %d", seed).isEqualTo(capturedKeys());
    }
  }

  @Test
  void crashesAndCompactionsOfReadHistoryLoseAndRepeatNothing() throws InterruptedException {
    int resumedInSnapshot = 0;
    int resumedInRevision = 0;
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.INITIAL);
      run.etcd.failRequests(0.03);
      for (int i = 0; i < 200; i++) {
        run.write(run.random.nextInt(3) == 0 ? run.random.nextInt(4) : 0);
        boolean crashes = run.random.nextInt(12) == 0;
        run.step(crashes);
        if (run.stored != null && crashes) {
          resumedInSnapshot += run.stored.snapshot() == null ? 0 : 1;
          resumedInRevision += run.stored.index() == Position.WHOLE ? 0 : 1;
        }
        if (run.stored != null && run.random.nextInt(5) == 0) {
          run.etcd.compact(run.stored.completed());
        }
      }
      run.catchUp();
      run.assertExactCopy();
    }
    assertThat(List.of(resumedInSnapshot, resumedInRevision))
        .allMatch(each -> each > HISTORIES / 4);
  }

  @Test
  void aSnapshotSurvivesCompactionsAtTheCurrentRevision() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.INITIAL);
      for (int i = 0; i < 100; i++) {
        run.step(false);
        run.write(run.random.nextInt(2));
        run.etcd.compact(run.etcd.revision());
      }
      run.catchUp();
      run.assertExactCopy();
    }
  }

  @Test
  void aCompactionOfUnreadHistoryNeverCausesASilentGap() throws InterruptedException {
    int failed = 0;
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.INITIAL);
      try {
        for (int burst = 0; burst < 3; burst++) {
          for (int i = run.random.nextInt(200); i >= 0; i--) {
            run.step(run.random.nextInt(100) == 0);
          }
          run.write(run.random.nextInt(run.random.nextBoolean() ? 300 : 40));
          run.etcd.compact(run.etcd.revision() - run.random.nextInt(60));
          run.write(run.random.nextInt(3));
        }
        run.catchUp();
        run.assertExactCopy();
      } catch (HistoryUnavailableException e) {
        failed++;
        assertThat(e).hasMessageContaining("compacted");
        run.assertChanges(run.stored.completed());
      }
    }
    assertThat(failed).isBetween(HISTORIES / 10, HISTORIES * 19 / 20);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a/"})
  void aBatchThatStartsAtTheCompactedRevisionIsNotTrusted(String prefix) throws Exception {
    for (long seed = 0; seed < 10; seed++) {
      Run run = new Run(seed, prefix, SnapshotMode.INITIAL);
      run.etcd.write(Map.of("a/x", "deleted later"));
      run.catchUp();
      for (int i = 1; i < GapGuard.BATCH_REVISIONS; i++) {
        run.etcd.write(Map.of("a/y", "v" + i));
      }
      long endOfBatch = run.etcd.revision();
      run.etcd.write(seed % 2 == 0 ? Map.of("a/x", "") : Map.of("a/x", "", "a/z", "stays"));
      run.restart();
      while (run.stored.completed() < endOfBatch) {
        run.step(false);
      }
      run.etcd.compact(endOfBatch + 1);

      assertThatThrownBy(run::catchUp).hasMessageContaining("compacted");
    }
  }

  /** Returns a run in which a compaction has overtaken almost a full queue of responses. */
  private static Run overtakenByACompaction(String version) throws InterruptedException {
    Run run = new Run(1, "a/", SnapshotMode.INITIAL);
    run.etcd.reportVersion(version);
    run.catchUp();
    for (int i = 1; i < GapGuard.QUEUE_RESPONSES; i++) {
      run.etcd.write(Map.of("a/x", "v" + i));
      run.etcd.write(Map.of("b/x", "v" + i));
    }
    run.etcd.compact(run.etcd.revision());
    return run;
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.36", "3.5.18", "3.6.0", "3.7.0-rc.1", "4.0.0"})
  void overtakenResponsesOfAReleaseThatDropsNoEventsAreDelivered(String version) throws Exception {
    Run run = overtakenByACompaction(version);
    run.catchUp();
    run.assertExactCopy();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "3.3.27", "3.4.35", "3.5.17"})
  void overtakenResponsesOfOtherReleasesAreNotTrusted(String version) throws Exception {
    Run run = overtakenByACompaction(version);
    assertThatThrownBy(run::catchUp).hasMessageContaining("compacted");
  }

  @Test
  void aRestoreThatLostDeliveredChangesIsDetected() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.INITIAL);
      run.catchUp();
      run.write(30);
      run.catchUp();
      long lastChange = run.stored.lastChange().revision();
      run.etcd.restore(Math.max(1, lastChange - 1 - run.random.nextInt(20)), seed % 5 > 0);
      // These keys are new, so that no write repeats the lost change at its revision.
      for (int i = run.random.nextInt(60); i > 0; i--) {
        run.etcd.write(Map.of("a/new" + i, "v"));
      }
      run.restart();

      assertThatThrownBy(run::catchUp, "seed %d", seed).hasMessageContaining("restored or wiped");
    }
  }

  @Test
  void aNewSnapshotMissesOnlyKeysThatHaveDisappeared() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.WHEN_NEEDED);
      run.write(20);
      run.catchUp();
      if (seed % 4 < 2) {
        run.etcd.restore(run.etcd.revision() / 2, false);
      }
      run.restart();
      run.write(30);
      run.etcd.compact(run.etcd.revision());
      Map<ByteString, KeyValue> expected = run.compactedTopic();
      expected.putAll(run.capturedKeys());
      run.catchUp();

      assertThat(run.compactedTopic()).as("seed %d", seed).isEqualTo(expected);
    }
  }

  @Test
  void excludingTheLastDeliveredKeyDoesNotLookLikeARestore() throws InterruptedException {
    Run run = new Run(1, SnapshotMode.INITIAL);
    run.etcd.write(Map.of("a/x", "delivered"));
    run.catchUp();
    run.captured = run.captured.without(ByteString.copyFromUtf8("a/x"));
    run.restart();
    run.etcd.write(Map.of("a/x", "excluded"));
    run.catchUp();
    run.etcd.compact(run.etcd.revision());
    run.restart();
    run.etcd.write(Map.of("a/y", "later"));
    run.catchUp();

    assertThat(run.compactedTopic()).containsAllEntriesOf(run.capturedKeys());
  }

  @Test
  void aSkippedSnapshotCanBeTakenFromAnyPosition() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.NO_DATA);
      run.catchUp();
      run.write(10);
      run.step(true);
      run.stored = run.stored.withNewSnapshot();
      run.restart();
      run.catchUp();

      run.assertChanges(run.etcd.revision());
      assertThat(run.compactedTopic()).as("seed %d", seed).isEqualTo(run.capturedKeys());
    }
  }

  @Test
  void withoutASnapshotOnlyLaterChangesAreDelivered() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.NO_DATA);
      long before = run.etcd.revision();
      run.catchUp();
      run.restart();
      run.write(20);
      run.catchUp();

      assertThat(run.start).isEqualTo(before);
      assertThat(run.topic).noneMatch(each -> each.kind() == Change.Kind.READ);
      run.assertChanges(run.etcd.revision());
    }
  }

  @Test
  void resumesAfterACompactionExactlyIfItsKeysAreUnchanged() throws InterruptedException {
    int resumed = 0;
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.INITIAL);
      run.idle();
      run.restart();
      run.heartbeats(run.random.nextInt(3));
      run.write(run.random.nextInt(2));
      run.heartbeats(run.random.nextInt(3));
      run.etcd.compact(run.etcd.revision());
      boolean unchanged = run.compactedTopic().equals(run.capturedKeys());
      run.write(3);
      if (unchanged) {
        run.catchUp();
        run.assertExactCopy();
        resumed++;
      } else {
        assertThatThrownBy(run::catchUp, "seed %d", seed).hasMessageContaining("compacted");
      }
    }
    assertThat(resumed).isBetween(HISTORIES / 4, HISTORIES * 9 / 10);
  }

  @Test
  void anOutdatedDigestDoesNotHideADeletion() throws InterruptedException {
    Run run = new Run(1, SnapshotMode.INITIAL);
    run.idle();
    run.etcd.write(Map.of("a/new", "delivered"));
    run.catchUp();
    run.restart();
    run.etcd.write(Map.of("a/new", ""));
    run.etcd.compact(run.etcd.revision());
    assertThatThrownBy(run::catchUp).hasMessageContaining("compacted");
  }

  @Test
  void aRestoreThatLostOnlyHeartbeatsLosesNoLaterChange() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.INITIAL);
      run.catchUp();
      run.etcd.write(Map.of("a/x", "last"));
      run.heartbeats(5);
      run.idle();
      run.heartbeats(run.random.nextInt(3));
      run.catchUp();
      run.etcd.restore(run.etcd.revision() - run.random.nextInt(6), true);
      run.write(run.random.nextInt(8));
      run.restart();
      run.catchUp();
      assertThat(run.compactedTopic()).as("seed %d", seed).isEqualTo(run.capturedKeys());
    }
  }

  @Test
  void aCompactionDoesNotHideARestoreThatKeepsTheNumberOfKeys() throws InterruptedException {
    Run run = new Run(1, SnapshotMode.INITIAL);
    run.etcd.write(Map.of("a/x", "old"));
    run.catchUp();
    long backup = run.etcd.revision();
    run.etcd.write(Map.of("a/x", "lost", "a/y", "temporary"));
    run.etcd.write(Map.of("a/y", ""));
    run.idle();
    run.etcd.restore(backup, true);
    run.heartbeats(10);
    run.etcd.compact(run.etcd.revision());
    assertThatThrownBy(run::catchUp).isInstanceOf(HistoryUnavailableException.class);
  }

  @Test
  void digestsSurviveTheirStoredForm() {
    Random random = new Random(1);
    for (int i = 0; i < HISTORIES; i++) {
      KeyDigest digest =
          new KeyDigest(random.nextLong(1, 1L << 59), random.nextLong(), random.nextInt());
      String text = digest.toString();
      assertThat(KeyDigest.parse(text)).isEqualTo(digest);
      assertThat(KeyDigest.parse(text.substring(0, random.nextInt(text.lastIndexOf(':')))))
          .isNull();
    }
  }

  @Test
  void aNewTopicGetsAllKeysOfAPartlyDeliveredRevision() throws InterruptedException {
    for (long seed = FIRST; seed < FIRST + HISTORIES; seed++) {
      Run run = new Run(seed, SnapshotMode.INITIAL);
      run.catchUp();
      run.write(10);
      run.step(true);
      run.topic.clear();
      run.stored = run.stored.withNewSnapshot();
      run.restart();
      run.catchUp();

      assertThat(run.compactedTopic()).as("seed %d", seed).isEqualTo(run.capturedKeys());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"INITIAL", "NO_DATA"})
  void aRunningCaptureNeverPassesAWriteAtAReusedRevision(SnapshotMode mode) throws Exception {
    Run run = new Run(1, mode);
    run.heartbeats(5);
    run.idle();
    run.etcd.restore(run.etcd.revision() - 3, true);
    run.etcd.write(Map.of("a/new", "after the restore"));
    run.etcd.compact(mode == SnapshotMode.INITIAL ? run.etcd.revision() : 0);
    run.heartbeats(5);

    assertThatThrownBy(run::catchUp).hasMessageContaining("restored");
  }

  @Test
  void anOffsetThatWasRaisedPastACompactionIsAccepted() throws InterruptedException {
    Run run = new Run(1, SnapshotMode.INITIAL);
    run.idle();
    run.etcd.write(Map.of("a/skipped", "v"));
    run.etcd.compact(run.etcd.revision());
    run.stored = new Position(null, run.etcd.revision(), Position.WHOLE, null, null);
    run.restart();
    run.etcd.write(Map.of("a/later", "v"));
    run.catchUp();

    assertThat(run.compactedTopic()).containsKey(ByteString.copyFromUtf8("a/later"));
  }

  @Test
  void aCompactionDoesNotHideAnotherValueAtTheSameRevision() throws InterruptedException {
    Run run = new Run(1, SnapshotMode.INITIAL);
    run.etcd.write(Map.of("a/x", "lost"));
    run.idle();
    run.etcd.restore(run.etcd.revision() - 1, true);
    run.etcd.write(Map.of("a/x", "other"));
    run.heartbeats(3);
    run.etcd.compact(run.etcd.revision());
    run.heartbeats(1);

    assertThatThrownBy(run::catchUp).hasMessageContaining("restored");
  }

  /** Offsets keep a digest across an upgrade, so its definition must not change. */
  @Test
  void storedDigestsKeepTheirMeaning() throws InterruptedException {
    ByteString prefix = ByteString.copyFromUtf8("a/");
    ModelEtcd etcd = new ModelEtcd(new Random(1), prefix);
    etcd.write(Map.of("a/x", "v"));
    ChangeChecksum last = ChangeChecksum.of(etcd.events(2).get(0).getKv());

    assertThat(new KeyDigest.Scan(etcd, KeyIntervals.ofPrefixes(List.of(prefix)), last, 2).next())
        .asString()
        .startsWith("2:c9ea2875ce20ee43:");
    assertThat(
            KeyDigest.parse("2:c9ea2875ce20ee43")
                .isOutdated(KeyIntervals.ofPrefixes(List.of(prefix)), last))
        .isFalse();
  }

  @Test
  void aRestartedCaptureFailsIfItsKeysContradictTheStoredDigest() throws InterruptedException {
    Run run = new Run(1, SnapshotMode.INITIAL);
    run.heartbeats(5);
    run.idle();
    run.etcd.restore(run.etcd.revision() - 3, true);
    run.etcd.write(Map.of("a/new", "after the restore"));
    run.heartbeats(2);
    run.etcd.compact(run.etcd.revision());
    run.heartbeats(5);
    run.restart();

    assertThatThrownBy(run::catchUp).hasMessageContaining("restored");
  }
}
