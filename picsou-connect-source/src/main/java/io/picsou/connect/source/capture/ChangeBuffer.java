package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import io.picsou.common.Timer;
import io.picsou.etcd.replication.capture.Change;
import io.picsou.etcd.replication.capture.KeyDigest;
import io.picsou.etcd.replication.capture.Position;
import io.picsou.etcd.replication.history.Heartbeats;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The bounded queue between the readers of the prefixes and the task. Thread-safe. */
public final class ChangeBuffer {
  /** Readers wait above this size, which therefore also bounds a poll. */
  private static final long MAX_BYTES = 16 << 20;

  /** Snapshots wait above this size, which leaves the rest to the watches. */
  private static final long SNAPSHOT_BYTES = 2 << 20;

  /** An estimate of the heap that a change takes besides its keys and values. */
  private static final int CHANGE_OVERHEAD_BYTES = 400;

  /**
   * The changes of one response from etcd, or a heartbeat if there are none.
   *
   * @param position where to resume after the batch
   * @param digest the digest of the keys at that position, or null
   */
  public record Batch(
      ByteString prefix, List<Change> changes, Position position, KeyDigest digest) {
    public Batch(ByteString prefix, List<Change> changes, Position position) {
      this(prefix, changes, position, null);
    }

    /** Returns whether this is a heartbeat of the capture, or one that it has read from etcd. */
    public boolean isHeartbeat() {
      return changes.isEmpty()
          || (changes.size() <= Heartbeats.MAX_STEP
              && Heartbeats.isHeartbeat(
                  changes.stream().map(Change::key).toList(), Heartbeats.DEFAULT_KEYS));
    }

    private long bytes() {
      return changes.stream().mapToLong(Change::bytes).sum()
          + (changes.size() + 1L) * CHANGE_OVERHEAD_BYTES;
    }
  }

  private final Deque<Batch> batches = new ArrayDeque<>();
  private long bytes;
  private RuntimeException failure;

  synchronized void add(Batch batch) throws InterruptedException {
    while (bytes >= MAX_BYTES) {
      wait();
    }
    batches.add(batch);
    bytes += batch.bytes();
    notifyAll();
  }

  synchronized boolean hasRoomForSnapshot() {
    return bytes < SNAPSHOT_BYTES;
  }

  /** Makes {@link #take} throw, after it has returned all batches. */
  synchronized void fail(RuntimeException cause) {
    if (failure == null) {
      failure = cause;
    }
    notifyAll();
  }

  synchronized boolean hasFailed() {
    return failure != null;
  }

  /** Lets changes accumulate for a time. It returns early instead of holding up a snapshot. */
  public synchronized void linger(Duration time) throws InterruptedException {
    Timer deadline = Timer.start(time);
    while (hasRoomForSnapshot() && failure == null && !deadline.isExpired()) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
    }
  }

  /** Returns all waiting batches, or none after the timeout. */
  public synchronized List<Batch> take(Duration timeout) throws InterruptedException {
    Timer deadline = Timer.start(timeout);
    while (batches.isEmpty() && failure == null && !deadline.isExpired()) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
    }
    if (batches.isEmpty() && failure != null) {
      throw failure;
    }
    List<Batch> taken = List.copyOf(batches);
    batches.clear();
    bytes = 0;
    notifyAll();
    return taken;
  }
}
