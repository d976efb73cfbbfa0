package io.picsou.it.life;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Every state that a primary may have had, and what its clients know. Thread-safe. */
final class History {
  private final SetMultimap<Long, State> statesByPosition = HashMultimap.create();
  private final NavigableMap<Instant, Long> positionsByTime = new TreeMap<>();
  private final NavigableMap<Long, Long> revisionsByPosition = new TreeMap<>();
  private final SetMultimap<String, Long> revokedTtlsByKey = HashMultimap.create();
  private State acknowledged = State.EMPTY;
  private State proposed = State.EMPTY;

  /** Continues from the state of a new primary. */
  synchronized void continueFrom(State state) {
    positionsByTime.clear();
    revisionsByPosition.clear();
    revokedTtlsByKey.clear();
    propose(state);
    acknowledged = state;
  }

  /** Records the result of a write that is about to be sent. */
  synchronized void propose(State state) {
    statesByPosition.put(state.position(), state);
    proposed = state;
  }

  /** Records that the lease of a key is about to be revoked. The TTL identifies the lease. */
  synchronized void proposeRevocation(String key, long ttl) {
    revokedTtlsByKey.put(key, ttl);
  }

  /** Returns the TTLs of a state, except for leases that the current primary may have revoked. */
  synchronized Map<String, Long> unrevokedTtls(State state) {
    Map<String, Long> ttls = new HashMap<>(state.ttls());
    revokedTtlsByKey.forEach(ttls::remove);
    return ttls;
  }

  synchronized void acknowledge(long revision) {
    acknowledged = proposed;
    positionsByTime.put(Instant.now(), acknowledged.position());
    revisionsByPosition.putIfAbsent(acknowledged.position(), revision);
  }

  /** Forgets a proposed write that etcd has certainly not applied. */
  synchronized void reject() {
    if (!proposed.equals(acknowledged)) {
      statesByPosition.remove(proposed.position(), proposed);
      proposed = acknowledged;
    }
  }

  synchronized State acknowledged() {
    return acknowledged;
  }

  /** Returns the acknowledged state, or the next one if a write has had no answer. */
  synchronized State proposed() {
    return proposed;
  }

  /** Returns the state with the same values as a cluster, if a primary has had one. */
  synchronized Optional<State> find(Keyspace keys) {
    Map<String, String> values = keys.values(State.PREFIX);
    return statesByPosition.get(State.positionOf(keys)).stream()
        .filter(state -> state.values().equals(values))
        .findAny();
  }

  /** Returns the last position that the current primary had acknowledged at a time, or 0. */
  synchronized long positionAt(Instant time) {
    return floor(positionsByTime, time);
  }

  /** Returns the revision at which the current primary reached a position, or 0. */
  synchronized long revisionAt(long position) {
    return floor(revisionsByPosition, position);
  }

  private static <K> long floor(NavigableMap<K, Long> map, K key) {
    Map.Entry<K, Long> entry = map.floorEntry(key);
    return entry == null ? 0 : entry.getValue();
  }
}
