package io.picsou.rsm.etcd.rounds;

import io.picsou.rsm.etcd.rounds.History.Revision;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the source had: all states of its copied keys, one after the other. */
final class SourceStates {
  private final History history;
  private final Range range;
  private final Map<String, String> state = new TreeMap<>();
  private int next;

  SourceStates(History history, Range range) {
    this.history = history;
    this.range = range;
  }

  /** Goes on to the next state, and returns the keys that may differ; null if there is none yet. */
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
    return range.of(history.content());
  }

  /** How many states there are. */
  int count() {
    return history.size();
  }

  /** Whether a key was changed behind a state. */
  boolean changedSince(int count, String key) {
    for (int i = count; i < history.size(); i++) {
      if (history.get(i).restored() || history.get(i).changes().containsKey(key)) {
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
