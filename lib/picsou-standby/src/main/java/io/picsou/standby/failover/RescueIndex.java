package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.picsou.standby.failover.RescueFile.Entry;
import io.picsou.standby.failover.RescueFile.Kind;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Knows which entry of a rescue file counts for each key. That is the last one, except that a
 * superseded value never hides a write that the primary never had. It holds all keys in memory, but
 * no values. Immutable.
 */
public final class RescueIndex {
  private record Choice(long position, Kind kind) {}

  private final Map<ByteString, Choice> choices = new HashMap<>();
  private final long entries;

  /** Reads a whole file, and so verifies that it is valid and complete. */
  public RescueIndex(RescueReader reader) throws IOException {
    long position = 0;
    for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
      choices.merge(entry.key(), new Choice(position++, entry.kind()), RescueIndex::choose);
    }
    entries = position;
  }

  private static Choice choose(Choice older, Choice newer) {
    return newer.kind() == Kind.SUPERSEDED && older.kind() != Kind.SUPERSEDED ? older : newer;
  }

  /** Returns the number of entries in the file. */
  public long entries() {
    return entries;
  }

  /**
   * Returns whether the entry at a position, counted from 0, is the one that counts for its key.
   */
  public boolean counts(long position, Entry entry) {
    return new Choice(position, entry.kind()).equals(choices.get(entry.key()));
  }
}
