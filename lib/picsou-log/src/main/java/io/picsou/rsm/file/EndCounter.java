package io.picsou.rsm.file;

import io.picsou.log.ReachedEnds;

/**
 * Counts the {@link ReachedEnds}. A steady writer may never let a read find nothing, so it also
 * counts when the reader passes a size that the newest file has had since the previous end.
 */
final class EndCounter {
  private static final long UNKNOWN = -1;

  private volatile ReachedEnds reached = new ReachedEnds(0, 0);
  private long sizeToPass = UNKNOWN;

  /** Any thread may call this. */
  ReachedEnds reached() {
    return reached;
  }

  void onOpen() {
    sizeToPass = UNKNOWN;
  }

  /** Records a frame that no later file is known to follow. */
  void onFrame(long last, long position, long fileSize) {
    if (sizeToPass == UNKNOWN) {
      sizeToPass = fileSize;
    }
    if (position >= sizeToPass) {
      onEnd(last);
    }
  }

  /** Records that the log has nothing after an entry. */
  void onEnd(long last) {
    reached = new ReachedEnds(reached.endsReached() + 1, last);
    sizeToPass = UNKNOWN;
  }
}
