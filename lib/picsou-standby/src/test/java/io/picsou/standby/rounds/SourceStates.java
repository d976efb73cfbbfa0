package io.picsou.standby.rounds;

import io.picsou.standby.rounds.History.Revision;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Iterates over all states that the source's keys have had, in order. */
final class SourceStates {
  private final History history;
  private final Range range;
  private final Map<String, String> state = new TreeMap<>();
  private int next;

  SourceStates(History history, Range range) {
    this.history = history;
    this.range = range;
  }

  /**
   * Advances to the next state, and returns the keys that may have changed. Returns null if there
   * is no next state yet.
   */
  Set<String> advance() {
    if (next == history.size()) {
      return null;
    }
    Revision revision = history.get(next++);
    Set<String> changed = new TreeSet<>(revision.changes().keySet());
    if (revision.restored()) {
      changed.addAll(state.keySet());
    }
    revision.applyTo(state);
    return changed;
  }

  /** Begins with the first state again. */
  void rewind() {
    next = 0;
    state.clear();
  }

  String get(String key) {
    return state.get(key);
  }

  /** The copied keys of the newest state. */
  Map<String, String> newest() {
    return range.filter(history.content());
  }

  /** How many states there are. */
  int count() {
    return history.size();
  }

  /** Returns whether a key was changed after the first {@code count} states. */
  boolean changedSince(int count, String key, boolean restoreChangesAll) {
    for (int i = count; i < history.size(); i++) {
      if (history.get(i).restored()
          ? restoreChangesAll
          : history.get(i).changes().containsKey(key)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    return next == 0 ? "the beginning" : "revision " + history.get(next - 1).number();
  }
}
