package io.picsou.rsm.etcd.rounds;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What others wrote: the copied keys of the target that its own clients changed last. */
final class ForeignWrites {
  /** By key: how many states the source had then. */
  private final Map<String, Integer> keys = new TreeMap<>();

  /** Those that a log may have taken over, because it was allowed to. */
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

  boolean contain(String key) {
    return keys.containsKey(key);
  }

  boolean containAll(Set<String> some) {
    return some.size() <= keys.size() && keys.keySet().containsAll(some);
  }

  /** They were replaced, as the user allowed. */
  void forget(String key) {
    keys.remove(key);
  }

  boolean isEmpty() {
    return keys.isEmpty();
  }

  Set<String> keys() {
    return keys.keySet();
  }

  /** Those that the target has in another way than the source. */
  Set<String> different(SourceStates source, Map<String, String> target) {
    Map<String, String> wanted = source.newest();
    Set<String> found = new TreeSet<>(keys.keySet());
    found.removeIf(key -> Objects.equals(wanted.get(key), target.get(key)));
    return found;
  }

  /** Whether the source has changed one of some keys later. */
  boolean precede(SourceStates source, Set<String> some) {
    return some.stream().anyMatch(key -> source.changedSince(keys.get(key), key));
  }

  /** Whether the source ever had one of these keys. */
  boolean touch(SourceStates source) {
    return keys.keySet().stream().anyMatch(key -> source.changedSince(0, key));
  }
}
