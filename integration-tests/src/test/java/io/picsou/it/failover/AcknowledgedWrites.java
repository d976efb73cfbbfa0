package io.picsou.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.it.fixtures.RescueFiles;
import io.picsou.standby.failover.RescueFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The puts and deletions that clients of a {@link FailoverRound} made and that must not be lost.
 * Every put has a unique value, and a deleted key is never written again. Not thread-safe.
 */
final class AcknowledgedWrites {
  private final Set<String> values = new HashSet<>();

  /** For each deleted key, the sites that had it before, and so can show that it was deleted. */
  private final Map<String, Set<Integer>> deletions = new HashMap<>();

  /** Records a put that has replaced another value, or null. */
  void put(String value, String replaced) {
    values.remove(replaced);
    values.add(value);
  }

  /** Records the deletion of a key that the given sites had. */
  void delete(String key, String replaced, Collection<Integer> witnesses) {
    values.remove(replaced);
    deletions.put(key, new HashSet<>(witnesses));
  }

  /** Returns those of the given values that no client has replaced. */
  Set<String> among(Collection<String> candidates) {
    Set<String> found = new HashSet<>(candidates);
    found.retainAll(values);
    return found;
  }

  /**
   * Forgets the writes that only one site has, because an operator is about to destroy its data.
   *
   * @param contents the keys of all sites
   */
  void forgetOnlyAt(int site, List<Map<String, String>> contents) {
    Set<String> destroyed = new HashSet<>(contents.get(site).values());
    for (int other = 0; other < contents.size(); other++) {
      if (other != site) {
        destroyed.removeAll(contents.get(other).values());
      }
    }
    values.removeAll(destroyed);
    deletions.values().forEach(witnesses -> witnesses.remove(site));
    deletions
        .entrySet()
        .removeIf(each ->
            each.getValue().stream()
                .allMatch(witness -> contents.get(witness).containsKey(each.getKey())));
  }

  /** Asserts that every write is in the given keys, or in a rescue file of the directory. */
  void assertKept(Map<String, String> content, Path directory) throws IOException {
    Set<String> lost = new TreeSet<>(values);
    lost.removeAll(content.values());
    Set<String> undone = new TreeSet<>(deletions.keySet());
    undone.retainAll(content.keySet());
    for (RescueFile.Entry entry : RescueFiles.read(directory)) {
      if (entry.value() == null) {
        undone.remove(entry.key().toStringUtf8());
      } else {
        lost.remove(entry.value().toStringUtf8());
      }
    }
    assertThat(lost).as("acknowledged puts in no cluster and no rescue file").isEmpty();
    assertThat(undone).as("acknowledged deletions that were undone and not saved").isEmpty();
  }
}
