package io.picsou.transport.peer;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogTail;
import java.util.ArrayDeque;

/**
 * The {@link LogTail} of what a receiver has delivered. It is computed only for a handshake, so
 * that delivery costs nothing. Only the driver thread may use this class once it has started.
 *
 * <p>A receiver starts with the tail in its offset, or with {@code picsou run} in its copy. It
 * keeps the tail up to date unless the senders vote.
 */
public final class DeliveredTail {
  /** Further frames are dropped, because they would keep their memory in use. */
  private static final long MAX_BYTES = 1 << 20;

  private final ArrayDeque<Frame> recent = new ArrayDeque<>();
  private long recentBytes;
  private LogTail copy = LogTail.NONE;

  /** Sets the tail of the entries that the receiver has delivered before its start. */
  public void continueCopy(LogTail tail) {
    copy = tail;
  }

  /** Whether the receiver has started with a tail, which only the copy of a log file has. */
  boolean continuesCopy() {
    return !copy.equals(LogTail.NONE);
  }

  public void onDelivered(Frame frame) {
    recent.add(frame);
    recentBytes += frame.sizeBytes();
    while (recent.size() > LogTail.MAX_ENTRIES || (recentBytes > MAX_BYTES && recent.size() > 1)) {
      recentBytes -= recent.remove().sizeBytes();
    }
  }

  LogTail get() {
    LogTail tail = copy;
    for (Frame frame : recent) {
      tail = tail.append(frame);
    }
    return tail;
  }
}
