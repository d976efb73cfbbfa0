package io.picsou.sim.net;

import java.util.ArrayDeque;

/** One direction between two replicas, with its queue and its bandwidth. */
final class Pipe {
  private record Waiting(long leavesAtNanos, int bytes) {}

  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
  private long queuedBytes;
  private long freeAtNanos;
  private long lastArrivalNanos;
  private int blocks;

  /** Whether entries of this size still fit into the queue. */
  boolean fits(int bytes, long queueBytes, long nowNanos) {
    while (!queue.isEmpty() && queue.peek().leavesAtNanos <= nowNanos) {
      queuedBytes -= queue.poll().bytes;
    }
    return queue.isEmpty() || queuedBytes + bytes <= queueBytes;
  }

  /**
   * Sends bytes through.
   *
   * @param readyNanos when they have passed the network card
   * @param ahead whether they go ahead of what waits
   * @return when the last of them leaves
   */
  long leaves(long readyNanos, long transferNanos, boolean ahead) {
    long start = ahead ? readyNanos : Math.max(readyNanos, freeAtNanos);
    freeAtNanos = Math.max(readyNanos, freeAtNanos) + transferNanos;
    return start + transferNanos;
  }

  void queue(int bytes, long leavesAtNanos, long nowNanos) {
    if (leavesAtNanos > nowNanos) {
      queue.add(new Waiting(leavesAtNanos, bytes));
      queuedBytes += bytes;
    }
  }

  /** Delays an arrival if necessary, so that it does not overtake an earlier message. */
  long inOrder(long arrivalNanos) {
    lastArrivalNanos = Math.max(arrivalNanos, lastArrivalNanos);
    return lastArrivalNanos;
  }

  void block(int by) {
    blocks += by;
  }

  boolean blocked() {
    return blocks > 0;
  }
}
