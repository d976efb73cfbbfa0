package io.picsou.standby.rounds;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The keys in the target's replicated range that its own clients changed last. */
final class ForeignWrites {
  /** The number of source states at the time when each key was written. */
  private final Map<String, Integer> keys = new TreeMap<>();

  /** The keys that a log may have overwritten while it was allowed to. */
  private final Set<String> released = new TreeSet<>();

  void add(String key, int sourceStates) {
    keys.put(key, sourceStates);
    released.remove(key);
  }

  void release() {
    released.addAll(keys.keySet());
  }

  boolean mayBeReplaced(String key) {
    return released.contains(key);
  }

  boolean contains(String key) {
    return keys.containsKey(key);
  }

  boolean containsAll(Set<String> some) {
    return some.size() <= keys.size() && keys.keySet().containsAll(some);
  }

  /** Removes a key that was overwritten with the user's permission. */
  void remove(String key) {
    keys.remove(key);
  }

  boolean isEmpty() {
    return keys.isEmpty();
  }

  Set<String> keys() {
    return keys.keySet();
  }

  /** Returns the foreign keys whose value differs from the source's. */
  Set<String> different(SourceStates source, Map<String, String> target) {
    Map<String, String> wanted = source.newest();
    Set<String> found = new TreeSet<>(keys.keySet());
    found.removeIf(key -> Objects.equals(wanted.get(key), target.get(key)));
    return found;
  }

  /** Returns whether the source has changed one of these keys after its foreign write. */
  boolean changedLaterAtSource(SourceStates source, Set<String> some, boolean restoreChangesAll) {
    return some.stream()
        .anyMatch(key -> source.changedSince(keys.get(key), key, restoreChangesAll));
  }

  /** Whether the source ever had one of these keys. */
  boolean everWrittenAtSource(SourceStates source) {
    return keys.keySet().stream()
        .anyMatch(key -> source.changedSince(0, key, /* restoreChangesAll= */ true));
  }
}
