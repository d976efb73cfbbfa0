package io.picsou.transport.peer;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogTail;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.core.vouch.SenderOrigins;
import java.util.ArrayDeque;

/**
 * The {@link RunningChecksum} and the {@link LogTail} of what a receiver has delivered. The tail is
 * computed only for a handshake. Only the driver thread may use this class once it has started,
 * unless a method says otherwise.
 */
public final class DeliveredTail {
  /** Further frames are dropped, because they would keep their memory in use. */
  private static final long MAX_BYTES = 1 << 20;

  private final boolean sendersVote;
  private final ArrayDeque<Frame> recent = new ArrayDeque<>();
  private long recentBytes;
  private LogTail copy = LogTail.NONE;
  private RunningChecksum checksum = RunningChecksum.after(0);
  private volatile SenderOrigins origins = SenderOrigins.NONE;

  DeliveredTail(boolean sendersVote) {
    this.sendersVote = sendersVote;
  }

  /** Describes the entries that the receiver has delivered before its start. */
  public void continueCopy(LogTail tail, RunningChecksum delivered, SenderOrigins known) {
    origins = known;
    copy = tail;
    checksum = delivered;
  }

  /**
   * Takes the next delivered entries.
   *
   * @param isLogFile whether the log has a fingerprint. The entries of other logs may change when
   *     they are read again
   */
  public void onDelivered(Frame frame, boolean isLogFile) {
    checksum = isLogFile ? checksum.append(frame) : RunningChecksum.after(frame.last());
    if (sendersVote || !isLogFile) {
      copy = LogTail.NONE; // A tail would stop a sender that the vote can outvote and report.
      return;
    }
    recent.add(frame);
    recentBytes += frame.sizeBytes();
    while (recent.size() > LogTail.MAX_ENTRIES || (recentBytes > MAX_BYTES && recent.size() > 1)) {
      recentBytes -= recent.remove().sizeBytes();
    }
  }

  boolean isEmpty() {
    return checksum.last() == 0 && copy.equals(LogTail.NONE);
  }

  /** Returns whether delivered entries are known that another log could contradict. */
  boolean isComparable() {
    return !checksum.isEmpty() || (!copy.equals(LogTail.NONE) && copy.last() <= checksum.last());
  }

  LogTail tail() {
    LogTail tail = copy;
    for (Frame frame : recent) {
      tail = tail.append(frame);
    }
    return tail;
  }

  RunningChecksum checksum() {
    return checksum;
  }

  /** Returns the checksum that a sender should have at the end of the copy. */
  RunningChecksum checksumFor(int sender) {
    return origins.convert(checksum, sender);
  }

  /** See {@link SenderOrigins#with}. */
  void learn(int sender, RunningChecksum own, RunningChecksum ofSender) {
    origins = origins.with(sender, own, ofSender);
  }

  /** Any thread may call this. */
  public SenderOrigins origins() {
    return origins;
  }
}
