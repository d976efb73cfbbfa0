package io.picsou.transport.peer;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogTail;
import io.picsou.core.vouch.RunningChecksum;

/**
 * Compares one receiver's copy with a sender's log. The running checksums decide if they have the
 * same origin. Otherwise the tail of the copy is compared, and so is its checksum if the sender
 * passes all entries that it covers.
 *
 * <p>A sender that has passed the end of the copy computes its checksum from a later one. It needs
 * only entries that the receiver needs too, so the log may be trimmed up to the end of the copy.
 * Not thread-safe.
 */
final class CopyComparison {
  private final LogTail tail;
  private final RunningChecksum copy;
  private final ChecksumIndex index;
  private final boolean hasSameOrigin;

  /** The first entry of the tail that is neither compared nor given up, or 0. */
  private long nextInTail;

  /** The first entry of the tail that differs, or 0. */
  private long difference;

  /** The entries after the copy, as far as they were seen. It is null if none are needed. */
  private RunningChecksum afterCopy;

  /** Whether the log lacks the next of those entries. Its source may still write it again. */
  private boolean isGone;

  /** The entries after the origin of the copy's checksum, as far as they were seen. */
  private RunningChecksum sinceOrigin;

  /** The checksum of the log at the end of the copy, or null. */
  private RunningChecksum own;

  CopyComparison(LogTail tail, RunningChecksum copy, ChecksumIndex index) {
    this.tail = tail;
    this.copy = copy;
    this.index = index;
    this.nextInTail = tail.first();
    this.sinceOrigin = RunningChecksum.after(copy.origin());
    RunningChecksum latest = index.latest();
    this.hasSameOrigin = latest != null && latest.origin() == copy.origin() && !copy.isEmpty();
    if (latest != null && copy.last() > 0 && copy.last() >= latest.origin()) {
      afterCopy = RunningChecksum.after(copy.last());
      subtractIfIndexed();
    }
  }

  /** Returns whether this compares the same copy as another one. */
  boolean hasCopyOf(CopyComparison other) {
    return tail.equals(other.tail) && copy.equals(other.copy);
  }

  long end() {
    return copy.last();
  }

  /** Takes any entries of the log. */
  void add(Frame entries) {
    if (isTailOpen() && entries.first() <= tail.last() && entries.last() >= nextInTail) {
      difference = tail.firstDifference(entries);
      nextInTail = entries.last() + 1;
    }
    if (!hasSameOrigin && entries.first() <= sinceOrigin.last() + 1) {
      sinceOrigin = sinceOrigin.append(entries, Math.min(end(), entries.last()));
    }
    if (sinceOrigin.contradicts(copy)) {
      own = sinceOrigin;
      afterCopy = null;
    }
    if (afterCopy == null || entries.last() < end() || entries.first() > afterCopy.last() + 1) {
      return;
    }
    RunningChecksum before = index.floor(end());
    if (before != null && before.last() >= entries.first() - 1) {
      own = before.append(entries, end());
      afterCopy = null;
      return;
    }
    isGone &= entries.last() <= afterCopy.last();
    RunningChecksum later = index.ceiling(afterCopy.last());
    long upTo = later == null ? entries.last() : Math.min(later.last(), entries.last());
    afterCopy = afterCopy.append(entries, upTo);
    subtractIfIndexed();
  }

  private void subtractIfIndexed() {
    RunningChecksum later = index.ceiling(afterCopy.last());
    if (later != null && later.last() == afterCopy.last()) {
      own = later.origin() <= end() ? later.without(afterCopy) : null;
      afterCopy = null;
    }
  }

  private boolean isTailOpen() {
    return difference == 0 && nextInTail > 0 && nextInTail <= tail.last();
  }

  /** Returns the next entry of the tail that is not compared yet, or 0. */
  long nextInTail() {
    return isTailOpen() ? nextInTail : 0;
  }

  /** Returns the entry without which there is no verdict, or 0. */
  long needed() {
    if (difference > 0 || (own != null && own.isComparableTo(copy) && !copy.isEmpty())) {
      return 0;
    }
    if (afterCopy != null && !isGone) {
      return afterCopy.last() + 1;
    }
    // If the copy is ahead of the receiver, its sink compares the repeated entries instead.
    return tail.last() <= end() ? nextInTail() : 0;
  }

  /** Continues without the {@link #needed} entry. */
  void skipNeeded() {
    if (afterCopy != null && !isGone) {
      isGone = true;
    } else {
      nextInTail = 0;
    }
  }

  boolean hasDifferentTail() {
    return difference > 0;
  }

  /** Returns the verdict, or null while an entry is needed. */
  CopyVerdict verdict() {
    if (needed() > 0) {
      return null;
    }
    boolean abstains = hasSameOrigin && afterCopy != null && difference == 0;
    return new CopyVerdict(difference, abstains ? index.ceiling(end()) : own, abstains);
  }

  /** Returns where the log differs from the copy, or null if it is not known to. */
  String objection() {
    return new CopyVerdict(difference, own, false).objectionTo(copy);
  }
}
