package io.picsou.transport.loop;

import io.picsou.core.entry.Frame;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A blocking queue that passes frames between the application and the driver. It is bounded in
 * bytes, but an empty queue accepts a frame of any size. Thread-safe; it locks once per frame, not
 * per entry.
 */
public final class FrameQueue {
  private final long capacityBytes;
  private final ArrayDeque<Frame> frames = new ArrayDeque<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private long bytes;
  private boolean closed;

  public FrameQueue(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /** Adds a frame, waiting for room. Returns false on timeout or if the queue is closed. */
  public boolean offer(Frame frame, long timeoutNanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = timeoutNanos;
      while (!closed && !fits(frame)) {
        if (left <= 0) {
          return false;
        }
        left = changed.awaitNanos(left);
      }
      if (closed) {
        return false;
      }
      frames.add(frame);
      bytes += frame.sizeBytes();
      changed.signalAll();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Removes the next frame, waiting for one. Returns null on timeout or if the queue is closed. */
  public Frame poll(long timeoutNanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = timeoutNanos;
      while (!closed && frames.isEmpty()) {
        if (left <= 0) {
          return null;
        }
        left = changed.awaitNanos(left);
      }
      return closed ? null : take();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the next frame without removing it, or null if the queue is empty. */
  public Frame peek() {
    lock.lock();
    try {
      return frames.peek();
    } finally {
      lock.unlock();
    }
  }

  /** Removes the frame that {@link #peek} returned. */
  public void remove() {
    lock.lock();
    try {
      take();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Adds frames without checking the bound, so the caller must check {@link #roomBytes} first.
   * Waiting threads are signaled once for all frames.
   */
  public void addAll(Collection<Frame> more) {
    if (more.isEmpty()) {
      return;
    }
    lock.lock();
    try {
      for (Frame frame : more) {
        frames.add(frame);
        bytes += frame.sizeBytes();
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the free capacity, which is zero or negative if the queue is full. */
  public long roomBytes() {
    lock.lock();
    try {
      return capacityBytes - bytes;
    } finally {
      lock.unlock();
    }
  }

  /** Drops all frames and releases waiting threads. Later calls do not wait. */
  public void close() {
    lock.lock();
    try {
      closed = true;
      frames.clear();
      bytes = 0;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private boolean fits(Frame frame) {
    return frames.isEmpty() || bytes + frame.sizeBytes() <= capacityBytes;
  }

  private Frame take() {
    Frame frame = frames.poll();
    if (frame != null) {
      bytes -= frame.sizeBytes();
      changed.signalAll();
    }
    return frame;
  }
}
