package io.picsou.standby.rounds;

import io.picsou.standby.rounds.History.Revision;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Verifies the history of a target. Each of its states must be a state of the source with the
 * foreign writes on top, the source's states must appear in their original order, and foreign
 * writes must survive.
 */
final class TargetCheck {
  private static final int EXAMPLES = 5;

  private final History history;
  private final SourceStates source;
  private final ForeignWrites foreignWrites = new ForeignWrites();
  private final Range range;
  private final Predicate<Revision> isCopyComplete;
  private final Map<String, String> state;

  /** The keys in which the target differs from the current state of {@code source}. */
  private final Set<String> different = new TreeSet<>();

  private int next;
  private boolean unknownStatesAllowed;

  /**
   * Starts at the end of the recorded history.
   *
   * @param isCopyComplete whether the checkpoint in a revision says that all keys are copied
   */
  TargetCheck(
      History history, SourceStates source, Range range, Predicate<Revision> isCopyComplete) {
    this.history = history;
    this.source = source;
    this.range = range;
    this.isCopyComplete = isCopyComplete;
    this.state = range.filter(history.content());
    this.different.addAll(state.keySet());
    this.next = history.size();
  }

  ForeignWrites foreignWrites() {
    return foreignWrites;
  }

  SourceStates source() {
    return source;
  }

  /** Returns the foreign keys whose value differs from the source's. */
  Set<String> conflictingKeys() {
    return foreignWrites.different(source, state);
  }

  /** The keys that are in the target now count as foreign keys. */
  void treatExistingKeysAsForeign() {
    state.keySet().forEach(key -> foreignWrites.add(key, source.count()));
  }

  /** Allows the target to have states that the source never had, until it is up to date. */
  void allowUnknownStates() {
    unknownStatesAllowed = true;
  }

  /** Whether nothing is missing in the target. */
  boolean isUpToDate() {
    boolean equal = missing().isEmpty();
    unknownStatesAllowed &= !equal;
    return equal;
  }

  /**
   * Checks the revisions since the last call.
   *
   * @param tag the tag of the target's own clients
   * @param replaces whether their keys may be overwritten
   */
  void check(String tag, boolean replaces) {
    while (next < history.size()) {
      Revision revision = history.get(next++);
      boolean hasCheckpoint = changesCheckpoint(revision);
      if (revision.restored()) {
        restart(revision);
      } else if (!hasCheckpoint && wroteAny(revision, tag)) {
        overlay(revision);
      } else {
        copy(revision, replaces);
        // A revision without a checkpoint is either part of a later one, or an expired lease.
        if (hasCheckpoint && !unknownStatesAllowed && isCopyComplete.test(revision)) {
          findState(revision);
        }
      }
    }
  }

  private static boolean changesCheckpoint(Revision revision) {
    return revision.changes().keySet().stream()
        .anyMatch(key -> key.startsWith(Range.RESERVED_PREFIX));
  }

  private static boolean wroteAny(Revision revision, String tag) {
    return revision.changes().values().stream()
        .anyMatch(value -> value != null && value.startsWith(tag));
  }

  /** Handles a restore of the target. Foreign writes from before the backup are still there. */
  private void restart(Revision revision) {
    Map<String, String> found = range.filter(revision.changes());
    foreignWrites.keys().removeIf(key -> !Objects.equals(found.get(key), state.get(key)));
    state.clear();
    state.putAll(found);
    source.rewind();
    different.clear();
    different.addAll(state.keySet());
  }

  private void overlay(Revision revision) {
    revision
        .changes()
        .forEach((key, value) -> {
          if (range.contains(key)) {
            foreignWrites.add(key, source.count());
            put(key, value);
          }
        });
  }

  private void copy(Revision revision, boolean replaces) {
    revision
        .changes()
        .forEach((key, value) -> {
          if (!range.contains(key)) {
            require(key.startsWith(Range.RESERVED_PREFIX), revision, "changes %s", key);
            return;
          }
          if (foreignWrites.contains(key) && !Objects.equals(state.get(key), value)) {
            // A key that another client deleted may be written again.
            boolean allowed =
                replaces || !state.containsKey(key) || foreignWrites.mayBeReplaced(key);
            require(allowed, revision, "replaces %s, which is a foreign key", key);
            foreignWrites.remove(key);
          }
          put(key, value);
        });
  }

  private void put(String key, String value) {
    if (value == null) {
      state.remove(key);
    } else {
      state.put(key, value);
    }
    compare(key);
  }

  private void compare(String key) {
    if (Objects.equals(state.get(key), source.get(key))) {
      different.remove(key);
    } else {
      different.add(key);
    }
  }

  private void findState(Revision revision) {
    Set<String> least = new TreeSet<>(different);
    String nearest = source.toString();
    while (!foreignWrites.containsAll(different)) {
      Set<String> changed = source.advance();
      require(
          changed != null,
          revision,
          "is no state of the source: %s is nearest, but for %s",
          nearest,
          some(least));
      changed.stream().filter(range::contains).forEach(this::compare);
      if (different.size() < least.size()) {
        least = new TreeSet<>(different);
        nearest = source.toString();
      }
    }
  }

  private static String some(Set<String> keys) {
    return keys.stream().limit(EXAMPLES).toList() + " of " + keys.size() + " keys";
  }

  private static void require(boolean condition, Revision revision, String what, Object... more) {
    if (!condition) {
      Map<String, String> checkpoints = new TreeMap<>(revision.changes());
      checkpoints.keySet().removeIf(key -> !key.startsWith(Range.RESERVED_PREFIX));
      throw new AssertionError(
          "revision %s of the target, with the checkpoints %s, "
                  .formatted(revision.number(), checkpoints)
              + what.formatted(more));
    }
  }

  /** Returns the replicated keys that still differ from the source, except for foreign keys. */
  Set<String> missing() {
    Map<String, String> wanted = source.newest();
    Set<String> keys = new TreeSet<>(wanted.keySet());
    keys.addAll(state.keySet());
    keys.removeIf(
        key -> foreignWrites.contains(key) || Objects.equals(wanted.get(key), state.get(key)));
    return keys;
  }
}
