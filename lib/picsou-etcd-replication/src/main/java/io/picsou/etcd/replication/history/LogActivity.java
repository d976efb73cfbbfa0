package io.picsou.etcd.replication.history;

import io.picsou.core.entry.Frame;
import java.time.Duration;

/**
 * Distinguishes a log that changes from one that only has {@link Heartbeats}. A backlog of
 * heartbeats counts as activity, because changes may follow it. One thread adds frames, but any
 * thread may read the result.
 *
 * <p>The receiver of a link recognizes heartbeats only by their form. It can take an entry of
 * another log for one, until it has sampled an entry that etcd cannot produce.
 */
public final class LogActivity {
  private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

  /** Larger frames are not decoded. */
  private static final int MAX_HEARTBEAT_BYTES = 64 << 10;

  /** Whether a sampled entry has shown that the log is not from etcd, and so has no heartbeats. */
  private boolean otherKind;

  private long windowStartNanos;
  private long windowEntries;
  private volatile long lastActive;

  /** Adds the next frame, and returns whether it counts as activity. */
  public boolean add(Frame frame, long nowNanos) {
    if (windowEntries == 0 || nowNanos - windowStartNanos >= WINDOW_NANOS) {
      windowStartNanos = nowNanos;
      windowEntries = 0;
      otherKind =
          otherKind
              || !Heartbeats.mayBeOfEtcd(
                  frame.slice(frame.first(), frame.first()).entries().get(0));
    }
    windowEntries += frame.count();
    boolean active =
        otherKind
            || windowEntries > Heartbeats.MAX_STEP
            || frame.sizeBytes() > MAX_HEARTBEAT_BYTES
            || !frame.entries().stream().allMatch(Heartbeats::isHeartbeat);
    if (active) {
      lastActive = frame.last();
    }
    return active;
  }

  /** Returns the sequence number after which the log has been idle, or 0. */
  public long lastActive() {
    return lastActive;
  }
}
