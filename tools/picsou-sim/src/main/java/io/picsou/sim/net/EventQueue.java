package io.picsou.sim.net;

import java.util.Arrays;

/**
 * The virtual clock of a simulation, and its pending events. Events are ordered by time, and then
 * by insertion. The queue is a binary heap in three arrays, because a history has millions of
 * events. Not thread-safe: each history has its own queue.
 */
public final class EventQueue {
  private long[] times = new long[1024];
  private long[] orders = new long[1024];
  private Runnable[] actions = new Runnable[1024];
  private int size;
  private long nextOrder;
  private long nowNanos;
  private long executed;

  /** Virtual time since the start, in nanoseconds. */
  public long nowNanos() {
    return nowNanos;
  }

  /** How many actions have run. */
  public long executed() {
    return executed;
  }

  /** When the next action runs, or {@link Long#MAX_VALUE} if there is none. */
  public long nextNanos() {
    return size == 0 ? Long.MAX_VALUE : times[0];
  }

  /** Schedules an action; a time in the past means now. */
  public void at(long atNanos, Runnable action) {
    if (size == times.length) {
      grow();
    }
    long time = Math.max(atNanos, nowNanos);
    long order = nextOrder++;
    int hole = size++;
    for (; hole > 0 && before(time, order, (hole - 1) / 2); hole = (hole - 1) / 2) {
      copy((hole - 1) / 2, hole);
    }
    put(hole, time, order, action);
  }

  /** Schedules an action relative to now. */
  public void in(long nanos, Runnable action) {
    at(nowNanos + nanos, action);
  }

  /** Runs the next action; the queue must not be empty. */
  public void step() {
    nowNanos = times[0];
    Runnable action = actions[0];
    removeFirst();
    executed++;
    action.run();
  }

  /** Advances the clock. No action may be scheduled before that time. */
  public void advanceTo(long atNanos) {
    if (nextNanos() < atNanos) {
      throw new IllegalStateException("an action is scheduled before " + atNanos);
    }
    nowNanos = Math.max(nowNanos, atNanos);
  }

  private void removeFirst() {
    size--;
    long time = times[size];
    long order = orders[size];
    Runnable action = actions[size];
    actions[size] = null;
    if (size == 0) {
      return;
    }
    int hole = 0;
    for (int child = 1; child < size; child = 2 * hole + 1) {
      if (child + 1 < size && before(times[child + 1], orders[child + 1], child)) {
        child++;
      }
      if (before(time, order, child)) {
        break;
      }
      copy(child, hole);
      hole = child;
    }
    put(hole, time, order, action);
  }

  private boolean before(long time, long order, int other) {
    return time != times[other] ? time < times[other] : order < orders[other];
  }

  private void copy(int from, int to) {
    put(to, times[from], orders[from], actions[from]);
  }

  private void put(int at, long time, long order, Runnable action) {
    times[at] = time;
    orders[at] = order;
    actions[at] = action;
  }

  private void grow() {
    times = Arrays.copyOf(times, 2 * size);
    orders = Arrays.copyOf(orders, 2 * size);
    actions = Arrays.copyOf(actions, 2 * size);
  }
}
