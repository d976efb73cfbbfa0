package io.picsou.connect.sink;

import io.picsou.core.entry.Frame;
import io.picsou.core.picsou.EquivocationDetector;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.RunningChecksum;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Detects that a partition continues with another log, as it does if a source without an offset
 * reads a replaced file. A sender drops repeated sequence numbers, so it would otherwise send the
 * later entries of the new log after those of the old one.
 *
 * <p>Most logs differ in their fingerprints. One that shares its beginning with the old log must
 * still repeat the highest entries before it has a new one, so those are kept and compared, as is
 * the running checksum at the highest one. Only records with a fingerprint are checked, because
 * other sources may repeat an entry in another form. Not thread-safe.
 */
final class LogContinuity {
  /** How many records before its position a restarted task reads, to learn the highest entries. */
  static final int LOOKBACK_RECORDS = 64;

  /** The limits of the kept frames. One entry would not be enough, because lines can repeat. */
  private static final int MAX_FRAMES = 256;

  private static final int MAX_BYTES = 1 << 20;

  /** The frames with the highest entries, in ascending order. */
  private final ArrayDeque<Frame> recent = new ArrayDeque<>();

  private long recentBytes;
  private LogFingerprint known = LogFingerprint.UNKNOWN;

  /** That of the highest entry, or null. */
  private RunningChecksum checksum;

  /** The highest entry before the position at which the task started, or 0. */
  private long highestBeforeStart;

  /** Returns the longest fingerprint of the accepted records. */
  LogFingerprint fingerprint() {
    return known;
  }

  /** Takes a fingerprint that comes without a new record, unless it contradicts the known one. */
  void identify(LogFingerprint fingerprint) {
    if (known.matches(fingerprint)) {
      known = known.merge(fingerprint);
    }
  }

  /**
   * Takes a record before the position at which the task started. If the log changes among those,
   * somebody has moved the position past the change, so the later log counts.
   */
  void addEarlier(Frame entries, LogFingerprint fingerprint, RunningChecksum before) {
    if (add(entries, fingerprint, before).isPresent()) {
      recent.clear();
      recentBytes = 0;
      known = LogFingerprint.UNKNOWN;
      checksum = null;
      add(entries, fingerprint, before);
    }
    highestBeforeStart = recent.getLast().last();
  }

  /**
   * Takes the next record.
   *
   * @param before the checksum of the entries before the record, or null
   * @return where the two logs differ, unless the record continues the log
   */
  Optional<String> add(Frame entries, LogFingerprint fingerprint, RunningChecksum before) {
    if (!known.matches(fingerprint)) {
      return Optional.of(known.describeDifference(fingerprint));
    }
    long highest = recent.isEmpty() ? 0 : recent.getLast().last();
    if (fingerprint.length() > 0 && entries.first() <= highest) {
      long differing = firstDifference(entries);
      if (differing != EquivocationDetector.NONE) {
        return Optional.of("in entry " + differing);
      }
    }
    boolean reachesHighest = entries.first() <= highest + 1 && highest <= entries.last();
    if (reachesHighest
        && before != null
        && checksum != null
        && before.append(entries, highest).contradicts(checksum)) {
      return Optional.of(checksum.describeDifference());
    }
    known = known.merge(fingerprint);
    if (entries.last() > highest) {
      checksum = before == null ? null : before.append(entries);
      keep(entries);
    }
    return Optional.empty();
  }

  private long firstDifference(Frame repeated) {
    if (repeated.last() >= recent.getFirst().first()) {
      for (Frame kept : recent) {
        long differing = EquivocationDetector.find(repeated, kept);
        if (differing != EquivocationDetector.NONE) {
          return differing;
        }
      }
    }
    return EquivocationDetector.NONE;
  }

  private void keep(Frame entries) {
    recent.add(entries);
    recentBytes += entries.sizeBytes();
    while (recent.size() > MAX_FRAMES || (recentBytes > MAX_BYTES && recent.size() > 1)) {
      recentBytes -= recent.remove().sizeBytes();
    }
  }

  /**
   * Returns whether the offset of an entry may be committed. Among repeated entries it may not,
   * because the next task would no longer find the highest ones before its position.
   */
  boolean mayCommit(long sequence) {
    return sequence >= highestBeforeStart;
  }
}
