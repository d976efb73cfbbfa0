package io.picsou.standby.planner;

import static io.picsou.standby.planner.ModelCommand.require;

import io.picsou.standby.planner.WalkCluster.Lineage;
import io.picsou.standby.planner.WalkCluster.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The clusters of {@link RandomWalkModelTest}, and the truth that the invariants are checked by.
 */
final class WalkWorld {
  static final List<String> RANGES = List.of("x/", "y/");
  static final List<String> KEYS = List.of("x/1", "x/2", "x/3", "y/1", "y/2");

  final List<WalkCluster> clusters = new ArrayList<>();

  /** The writes in all rescue files. */
  final List<Write> rescued = new ArrayList<>();

  /** Puts whose deletion has become irrelevant, because the key is absent or was created again. */
  private final List<Write> deleted = new ArrayList<>();

  /** For each promotion, those that had reached its cluster before it. */
  private final Map<Integer, Set<Integer>> ancestors = new HashMap<>();

  private int ids;

  /** How often an old primary has become a standby without a new copy. */
  int rejoins;

  int nextId() {
    return ++ids;
  }

  static List<String> keys(String prefix) {
    return KEYS.stream().filter(key -> key.startsWith(prefix)).toList();
  }

  static List<String> ranges(String prefix) {
    return RANGES.stream().filter(range -> range.startsWith(prefix)).toList();
  }

  /** A client puts or deletes a key. */
  void write(WalkCluster cluster, String key, boolean deletion) {
    Write old = cluster.lastWrite(key);
    boolean exists = old != null && !old.deletion();
    if (exists || !deletion) {
      int id = nextId();
      cluster.commit(id, Map.of(key, new Write(id, deletion, old, exists ? old.creation() : id)));
    }
  }

  /** Returns whether one state of a key takes back a write, instead of continuing it. */
  static boolean undoes(Write next, Write old) {
    if (old == null || (next != null && next.isOrReplaces(old))) {
      return false;
    }
    // A key that was created independently does not bring back the deleted one.
    return !old.deletion()
        || (next != null && !next.deletion() && next.creation() == old.creation());
  }

  boolean isRescued(Write write) {
    return write != null && rescued.stream().anyMatch(each -> each.isOrReplaces(write));
  }

  /** Replication has replaced a write in some cluster. */
  void checkOverwritten(String key, Write old, Write next) {
    if (!undoes(next, old)) {
      if (old != null && old.deletion()) {
        deleted.add(old.replaced());
      }
      return;
    }
    require(
        isRescued(old)
            || deleted.stream().anyMatch(each -> each.isOrReplaces(old))
            || clusters.stream()
                .map(each -> each.lastWrite(key))
                .anyMatch(each -> each != null && each.isOrReplaces(old)),
        "1: %s of %s is in no cluster and no rescue file".formatted(old, key));
  }

  void promote(WalkCluster cluster, String prefix) {
    for (String range : ranges(prefix)) {
      int promotion = nextId();
      Set<Integer> known = new HashSet<>(cluster.lineage(range).known());
      ancestors.put(promotion, Set.copyOf(known));
      known.add(promotion);
      cluster.lineages.put(range, new Lineage(promotion, known));
    }
  }

  /** A cluster stops being the primary, and takes on the history of another. */
  void subordinate(WalkCluster cluster, WalkCluster primary, String prefix) {
    for (String range : ranges(prefix)) {
      Set<Integer> known = new HashSet<>(cluster.lineage(range).known());
      known.addAll(primary.lineage(range).known());
      cluster.lineages.put(range, new Lineage(0, known));
    }
  }

  /** Returns the promotions that make a cluster the primary for some keys. */
  static Set<Integer> promotions(WalkCluster cluster, String prefix) {
    Set<Integer> promotions = new HashSet<>();
    ranges(prefix).forEach(range -> promotions.add(cluster.lineage(range).promotion()));
    return promotions;
  }

  /** A new copy may end a promotion only if it was superseded, or if consent was given for it. */
  void checkMayOverwrite(
      WalkCluster source, WalkCluster target, String prefix, Set<Integer> consent) {
    for (String range : ranges(prefix)) {
      int promotion = target.lineage(range).promotion();
      require(
          promotion == 0
              || consent.contains(promotion)
              || source.lineage(range).known().stream()
                  .anyMatch(each -> ancestors.get(each).contains(promotion)),
          "1: a promoted cluster is overwritten without consent");
    }
  }
}
