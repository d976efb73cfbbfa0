package io.picsou.rsm.etcd.keys;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/** Reads one interval after the other, as if they were one range. Not thread-safe. */
public final class IntervalPages implements Page.Reader {
  private final Deque<KeyInterval> left;
  private final Function<KeyInterval, Page.Reader> open;
  private Page.Reader current;

  /**
   * Prepares to read; nothing is asked for yet.
   *
   * @param open gives a reader of an interval
   */
  public IntervalPages(KeyIntervals keys, Function<KeyInterval, Page.Reader> open) {
    this.left = new ArrayDeque<>(keys.intervals());
    this.open = open;
  }

  @Override
  public Page next() throws InterruptedException {
    if (left.isEmpty()) {
      return new Page(List.of(), true);
    }
    if (current == null) {
      current = open.apply(left.getFirst());
    }
    Page page = current.next();
    if (page.last()) {
      left.removeFirst();
      current = null;
    }
    return new Page(page.items(), left.isEmpty());
  }
}
