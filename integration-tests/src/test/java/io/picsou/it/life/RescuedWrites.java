package io.picsou.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.it.fixtures.RescueFiles;
import io.picsou.standby.failover.RescueFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Checks that the writes which a new copy undoes are in the rescue files. Not thread-safe. */
final class RescuedWrites {
  private final Path directory;
  private final Map<String, String> puts = new TreeMap<>();

  /** The keys that only the old primary has deleted, with their values at the new one. */
  private final Map<String, String> deletions = new TreeMap<>();

  /** Whether the puts must be marked as writes that the primary never had. */
  private boolean diverged;

  RescuedWrites(Path directory) {
    this.directory = directory;
  }

  /** Expects each value of an overwritten cluster that the other one lacks. */
  void expectValues(State overwritten, State kept) {
    puts.putAll(overwritten.values());
    puts.entrySet().removeAll(kept.values().entrySet());
    diverged = false;
  }

  /**
   * Expects the acknowledged writes that a promoted copy lacks, unless an unanswered write may have
   * replaced them.
   */
  void expectLastWrites(History history, State promoted) {
    expectValues(history.acknowledged(), promoted);
    puts.entrySet().retainAll(history.proposed().values().entrySet());
    diverged = true;
    deletions.putAll(promoted.values());
    deletions.keySet().removeAll(history.acknowledged().values().keySet());
    deletions.keySet().removeAll(history.proposed().values().keySet());
    // The deletion of a leased key cannot be told from its expiry.
    deletions.keySet().removeAll(promoted.ttls().keySet());
  }

  /** A deletion needs no entry if the primary's clients have changed the key since. */
  void assertSaved(State primary) throws IOException {
    deletions.entrySet().retainAll(primary.values().entrySet());
    deletions.keySet().removeAll(primary.ttls().keySet());
    for (RescueFile.Entry entry : RescueFiles.read(directory)) {
      String key = entry.key().toStringUtf8();
      if (entry.value() == null) {
        deletions.remove(key);
      } else if (!diverged || entry.kind() != RescueFile.Kind.SUPERSEDED) {
        puts.remove(key, entry.value().toStringUtf8());
      }
    }
    assertThat(puts).as("acknowledged puts in no cluster and no rescue file").isEmpty();
    assertThat(deletions).as("acknowledged deletions that were undone and not saved").isEmpty();
    // These files must not count for the next failback.
    for (Path file : RescueFiles.list(directory)) {
      Files.delete(file);
    }
  }
}
