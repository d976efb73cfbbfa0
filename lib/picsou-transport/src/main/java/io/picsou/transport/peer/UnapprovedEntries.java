package io.picsou.transport.peer;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.RunningChecksum;
import java.util.ArrayDeque;

/**
 * The entries after a copy that a receiver holds back. They lead from the checksum of the copy to a
 * later one, so they let it check a sender that no longer has them. Not thread-safe.
 */
final class UnapprovedEntries {
  private final long maxBytes;
  private final ArrayDeque<Frame> frames = new ArrayDeque<>();
  private long bytes;

  UnapprovedEntries(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  boolean hasRoom() {
    return bytes < maxBytes;
  }

  boolean isEmpty() {
    return frames.isEmpty();
  }

  void add(Frame next) {
    frames.add(next);
    bytes += next.sizeBytes();
  }

  /** Removes the first frame, or returns null. */
  Frame poll() {
    Frame first = frames.poll();
    bytes -= first == null ? 0 : first.sizeBytes();
    return first;
  }

  boolean reaches(long sequence) {
    return !frames.isEmpty() && frames.getLast().last() >= sequence;
  }

  /** Continues the checksum of the copy up to an entry. */
  RunningChecksum extend(RunningChecksum copy, long last) {
    RunningChecksum checksum = copy;
    for (Frame frame : frames) {
      if (checksum.last() < last) {
        checksum = checksum.append(frame, Math.min(last, frame.last()));
      }
    }
    return checksum;
  }
}
