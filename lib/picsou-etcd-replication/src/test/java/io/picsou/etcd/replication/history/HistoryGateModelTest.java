package io.picsou.etcd.replication.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.history.HistoryGate.Raft;
import io.picsou.etcd.replication.history.HistoryGate.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a mirror against random sources that compact, restart, and are restored or wiped. The mirror
 * keeps only its stored evidence between two runs.
 */
@Tag("slow")
class HistoryGateModelTest {
  private static final int SEEDS = 3_000;
  private static final int STEPS = 80;

  /** How the mirror decides, and what it may see. */
  private record Setup(boolean oldRule, boolean restores, boolean status, int maxRaftNoise) {}

  /**
   * The state of the source at one revision.
   *
   * @param writes the unique numbers of all writes that led to it
   */
  private record State(Map<String, Page.Item> keys, Set<Integer> writes) {}

  private record Backup(long revision, NavigableMap<Long, State> states) {}

  /** One random history, and what the mirror has done in it. */
  private static final class Run {
    private final Setup setup;
    private final Random random;
    private final List<Backup> backups = new ArrayList<>();
    private NavigableMap<Long, State> states = new TreeMap<>();
    private long term = 2;
    private long index = 4;
    private int writes;

    /** The mirrored key that each write has put or deleted. */
    private final Map<Integer, String> keyOfWrite = new HashMap<>();

    private State copy = new State(Map.of(), Set.of());
    private long checkpoint = 1;
    private String evidence = MirrorHistory.NONE.format(1);

    private final List<Verdict> verdicts = new ArrayList<>();
    private boolean lostValue;
    private boolean lostKey;

    /** Whether a value was lost although the Raft log showed the restore, or was not consulted. */
    private boolean lostValueDespiteRaft;

    Run(Setup setup, long seed) {
      this.setup = setup;
      this.random = new Random(seed);
      states.put(1L, copy);
      backups.add(new Backup(1, new TreeMap<>(states)));
      for (int step = 0; step < STEPS; step++) {
        step();
      }
    }

    private long revision() {
      return states.lastKey();
    }

    private State now() {
      return states.lastEntry().getValue();
    }

    private void step() {
      int choice = random.nextInt(100);
      if (choice < 62) {
        write();
      } else if (choice < 69) {
        states = new TreeMap<>(states.tailMap(revision(), true));
        index += Math.min(1, setup.maxRaftNoise());
      } else if (choice < 74) {
        index += random.nextInt(setup.maxRaftNoise() + 1);
      } else if (choice < 76) {
        term++;
      } else if (choice < 81) {
        backups.add(new Backup(revision(), new TreeMap<>(states)));
      } else if (choice < 86 && setup.restores()) {
        restore(backups.get(random.nextInt(backups.size())));
      } else if (choice >= 88) {
        replicate();
      }
    }

    /** Puts or deletes a key, or writes outside of the mirrored range. */
    private void write() {
      long revision = revision() + 1;
      Map<String, Page.Item> keys = new HashMap<>(now().keys());
      int choice = random.nextInt(10);
      String key = choice < 2 ? "new" + writes : "key" + random.nextInt(4);
      Page.Item old = keys.get(key);
      if (choice < 7) {
        ByteString value = ByteString.copyFromUtf8(Integer.toString(writes));
        long created = old == null ? revision : old.created();
        keys.put(key, new Page.Item(ByteString.copyFromUtf8(key), value, revision, 0, created));
      } else if (choice < 8) {
        keys.remove(key);
      }
      if (!keys.equals(now().keys())) {
        keyOfWrite.put(writes, key);
      }
      Set<Integer> all = new HashSet<>(now().writes());
      all.add(writes++);
      states.put(revision, new State(keys, all));
      index++;
    }

    /** The first backup is empty, which is the same as a wipe. */
    private void restore(Backup backup) {
      states = new TreeMap<>(backup.states());
      if (random.nextBoolean()) {
        long bump = random.nextBoolean() ? 1_000_000 : 1 + random.nextInt(30);
        states = new TreeMap<>(Map.of(backup.revision() + bump, now()));
      }
      term = 2;
      index = 4;
    }

    private void replicate() {
      MirrorHistory history = MirrorHistory.parse(evidence, 1);
      RaftSample sample =
          setup.status() ? new RaftSample(term, index, revision(), revision()) : null;
      State atCheckpoint = states.get(checkpoint);
      Set<String> lost = new HashSet<>();
      KeyEvidence keys = compare(atCheckpoint, history.newestCreated(), new HashSet<>());
      compare(null, 0, lost);
      Verdict verdict;
      if (setup.oldRule()) {
        boolean recognized =
            revision() < checkpoint || (atCheckpoint != null && !atCheckpoint.equals(copy));
        verdict = recognized ? Verdict.OTHER : Verdict.CONTINUES;
      } else {
        String rewritten = revision() < checkpoint ? "it went back" : null;
        verdict =
            HistoryGate.judge(rewritten, Raft.of(history.raft(), sample, checkpoint), keys)
                .verdict();
      }
      verdicts.add(verdict);
      if (verdict == Verdict.CONTINUES) {
        lostValue = false;
        lost.forEach(this::overwrite);
        lostValueDespiteRaft |=
            lostValue && Raft.of(history.raft(), sample, checkpoint) != Raft.CONSISTENT;
      }
      copy = now();
      checkpoint = revision();
      history = new MirrorHistory(0, sample == null ? null : sample.position());
      for (Page.Item each : copy.keys().values()) {
        history = history.afterCopy(each.created());
      }
      evidence = history.format(1);
    }

    /** Compares a past state of the source, or the current one, with the copy. */
    private KeyEvidence compare(State past, long newestCreated, Set<String> lost) {
      Map<String, Page.Item> source = (past == null ? now() : past).keys();
      KeyEvidence keys = new KeyEvidence(checkpoint, past != null, newestCreated);
      Set<String> all = new TreeSet<>(source.keySet());
      all.addAll(copy.keys().keySet());
      for (String key : all) {
        if (keys.add(source.get(key), copy.keys().get(key), true)) {
          lost.add(key);
        }
      }
      return keys;
    }

    /** Notes a loss, unless the source's history includes the copy's last write to the key. */
    private void overwrite(String key) {
      int last =
          copy.writes().stream()
              .filter(each -> key.equals(keyOfWrite.get(each)))
              .max(Integer::compare)
              .orElse(-1);
      if (last >= 0 && !now().writes().contains(last)) {
        lostValue = true;
        lostKey |= key.startsWith("new");
      }
    }
  }

  private static List<Long> seedsWhere(Setup setup, Predicate<Run> condition) {
    return LongStream.range(0, SEEDS)
        .filter(seed -> condition.test(new Run(setup, seed)))
        .boxed()
        .toList();
  }

  @Test
  void takingEveryUnrecognizedGapForACompactionLosesKeys() {
    assertThat(seedsWhere(new Setup(true, true, true, 0), run -> run.lostKey)).isNotEmpty();
  }

  @Test
  void withoutTheRaftIndexNoWriteIsLost() {
    assertThat(seedsWhere(new Setup(false, true, false, 0), run -> run.lostValueDespiteRaft))
        .isEmpty();
  }

  /** A value can be lost only if the Raft log hides the restore, and the source replaces it too. */
  @Test
  void noKeyIsLostEvenIfTheRaftLogHidesARestore() {
    assertThat(
            seedsWhere(
                new Setup(false, true, true, 200), run -> run.lostKey || run.lostValueDespiteRaft))
        .isEmpty();
  }

  @Test
  void aSourceThatIsNeverRestoredNeverStopsTheMirror() {
    for (boolean status : List.of(true, false)) {
      Setup setup = new Setup(false, false, status, 200);
      assertThat(seedsWhere(setup, run -> run.verdicts.contains(Verdict.OTHER))).isEmpty();
    }
    Setup setup = new Setup(false, false, true, 200);
    assertThat(seedsWhere(setup, run -> run.verdicts.contains(Verdict.UNKNOWN))).isEmpty();
  }
}
