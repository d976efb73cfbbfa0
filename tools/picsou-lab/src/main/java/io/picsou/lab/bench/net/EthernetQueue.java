package io.picsou.lab.bench.net;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A bounded queue of Ethernet frames and their due times, stored in one ring buffer. It is safe for
 * one producer thread and one consumer thread, and allocates no memory after its construction.
 */
final class EthernetQueue {
  /** The largest frame that the kernel passes on: 64 KiB of coalesced segments, plus headers. */
  static final int MAX_FRAME_BYTES = (64 << 10) + 512;

  /** A header has the due time (8 bytes) and the length (4 bytes), and is padded for alignment. */
  private static final int HEADER_BYTES = 16;

  /** A length with this value means that the next frame is at the beginning of the ring. */
  private static final int WRAP = -1;

  private final ByteBuffer ring;
  private final ByteBuffer producerView;
  private final ByteBuffer consumerView;

  /**
   * The total bytes ever added and removed, including headers and the gaps at the end of the ring.
   */
  private final AtomicLong added = new AtomicLong();

  private final AtomicLong removed = new AtomicLong();

  EthernetQueue(int capacityBytes) {
    int capacity = Math.max(capacityBytes, 4 * MAX_FRAME_BYTES);
    ring = ByteBuffer.allocateDirect(align(capacity));
    producerView = ring.duplicate();
    consumerView = ring.duplicate();
  }

  /**
   * Returns a buffer of {@link #MAX_FRAME_BYTES} for the next frame, or null if the queue is full.
   * Only the producer may call it.
   */
  ByteBuffer reserve() {
    int at = position(added.get());
    int left = ring.capacity() - at;
    int needed = HEADER_BYTES + MAX_FRAME_BYTES;
    int gap = left < needed ? left : 0;
    if (added.get() - removed.get() + gap + needed > ring.capacity()) {
      return null;
    }
    if (gap > 0) {
      ring.putInt(at + Long.BYTES, WRAP);
      added.addAndGet(gap);
      at = 0;
    }
    int start = at + HEADER_BYTES;
    return producerView.clear().position(start).limit(start + MAX_FRAME_BYTES);
  }

  /** Publishes the frame that was written to the last buffer from {@link #reserve}. */
  void add(int bytes, long dueNanos) {
    int at = position(added.get());
    ring.putLong(at, dueNanos);
    ring.putInt(at + Long.BYTES, bytes);
    added.addAndGet(align(HEADER_BYTES + bytes));
  }

  /**
   * Returns true if the queue is empty. Only the consumer may call this and the following methods.
   */
  boolean isEmpty() {
    // The producer may add a gap at any time, so both checks must use the same reading.
    long end = added.get();
    skipGap(end);
    return removed.get() == end;
  }

  /** Returns the due time of the first frame. The queue must not be empty. */
  long dueNanos() {
    return ring.getLong(position(removed.get()));
  }

  /** Returns the first frame, which is valid until {@link #remove}. The queue must not be empty. */
  ByteBuffer first() {
    int at = position(removed.get());
    int start = at + HEADER_BYTES;
    return consumerView.clear().position(start).limit(start + ring.getInt(at + Long.BYTES));
  }

  void remove() {
    int bytes = ring.getInt(position(removed.get()) + Long.BYTES);
    removed.addAndGet(align(HEADER_BYTES + bytes));
  }

  private void skipGap(long end) {
    int at = position(removed.get());
    if (removed.get() != end && ring.getInt(at + Long.BYTES) == WRAP) {
      removed.addAndGet(ring.capacity() - at);
    }
  }

  private int position(long count) {
    return (int) (count % ring.capacity());
  }

  private static int align(int bytes) {
    return (bytes + HEADER_BYTES - 1) / HEADER_BYTES * HEADER_BYTES;
  }
}
