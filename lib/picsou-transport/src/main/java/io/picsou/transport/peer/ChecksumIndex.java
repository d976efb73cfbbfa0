package io.picsou.transport.peer;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.RunningChecksum;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;

/**
 * The {@link RunningChecksum} of a sender's log at a bounded number of positions, which are denser
 * near its end. It stays empty unless the log is a file. Thread-safe.
 */
public final class ChecksumIndex {
  static final int MAX_POSITIONS = 4096;

  private final TreeMap<Long, RunningChecksum> positions = new TreeMap<>();

  /** Adds a position. An earlier one counts only if it has the origin of the latest one. */
  public synchronized void add(RunningChecksum checksum) {
    RunningChecksum latest = latest();
    if (latest == null
        || checksum.last() >= latest.last()
        || checksum.origin() == latest.origin()) {
      positions.put(checksum.last(), checksum);
    }
    if (positions.size() > MAX_POSITIONS) {
      removeEverySecond();
    }
  }

  /** Adds the position after a frame that was offered. */
  public synchronized void advance(Frame offered) {
    RunningChecksum before = floor(offered.last());
    if (before != null) {
      positions.put(offered.last(), before.append(offered));
    }
    if (positions.size() > MAX_POSITIONS) {
      removeEverySecond();
    }
  }

  /** Spares the latest quarter, which has the position from which the next frame continues. */
  private void removeEverySecond() {
    Iterator<Long> each = positions.keySet().iterator();
    for (int i = 0; i < MAX_POSITIONS * 3 / 4; i++) {
      each.next();
      if (i % 2 == 1) {
        each.remove();
      }
    }
  }

  /** This method and the next two return null if there is no such position. */
  synchronized RunningChecksum latest() {
    return checksum(positions.lastEntry());
  }

  synchronized RunningChecksum floor(long sequence) {
    return checksum(positions.floorEntry(sequence));
  }

  synchronized RunningChecksum ceiling(long sequence) {
    return checksum(positions.ceilingEntry(sequence));
  }

  private static RunningChecksum checksum(Map.Entry<Long, RunningChecksum> position) {
    return position == null ? null : position.getValue();
  }
}
