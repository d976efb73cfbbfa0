package io.picsou.etcd.client.keys;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/** Reads several intervals in sequence, as if they were one range. Not thread-safe. */
public final class IntervalPages implements Page.Reader {
  private final Deque<KeyInterval> remaining;
  private final Function<KeyInterval, Page.Reader> open;
  private Page.Reader current;

  /**
   * Creates a reader without sending a request.
   *
   * @param open opens a reader for one interval
   */
  public IntervalPages(KeyIntervals keys, Function<KeyInterval, Page.Reader> open) {
    this.remaining = new ArrayDeque<>(keys.intervals());
    this.open = open;
  }

  @Override
  public Page next() throws InterruptedException {
    if (remaining.isEmpty()) {
      return new Page(List.of(), true);
    }
    if (current == null) {
      current = open.apply(remaining.getFirst());
    }
    Page page = current.next();
    if (page.last()) {
      remaining.removeFirst();
      current = null;
    }
    return new Page(page.items(), remaining.isEmpty());
  }
}
