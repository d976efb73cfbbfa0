package io.picsou.rsm.etcd.keys;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Remembers what a reader has learned about a range: how many keys fit into a page, and how far one
 * may reach. It is of use to the next one who reads there, also at another revision.
 *
 * <p>etcd walks over all keys of the asked range, whatever the limit, and says how many they are.
 * So this keeps ends within ends, with the keys left before each. If too many are left, it makes a
 * nearer end from the next key: one byte is raised, at the depth where keys have changed as often
 * as a near end needs. Not thread-safe.
 */
public final class RangeMemory {
  private static final int PAGE_BYTES = 1 << 20;
  private static final int FIRST_COUNT = 16;

  /** With values of any size, etcd gets through so many. */
  private static final int MOST_COUNT = 1_000;

  /** So many keys cost etcd little. */
  private static final long FEW = 4_000;

  /** So many should be left before a new end. */
  private static final int WANTED = 2_000;

  /** After so many new ends without keys, those that should be left may have been deleted. */
  private static final int MOST_POOR = 50;

  /** The keys that are left up to an end. */
  private static final class Stretch {
    private final ByteString end;
    private long left = -1;

    private Stretch(ByteString end) {
      this.end = end;
    }
  }

  private final int pageBytes;
  private int count = FIRST_COUNT;
  private volatile long left = -1;

  /** The innermost first, the whole range last. */
  private final Deque<Stretch> stretches = new ArrayDeque<>();

  private final KeyDensityEstimator changes = new KeyDensityEstimator();

  /** How many new ends in a row had hardly any keys before them. */
  private int poor;

  private boolean isNew;

  /** For pages of the usual size. */
  public RangeMemory() {
    this(PAGE_BYTES);
  }

  /**
   * @param pageBytes how large a page should be, about
   */
  public RangeMemory(int pageBytes) {
    this.pageBytes = pageBytes;
  }

  /** About how many keys were left behind the last answer; -1 before the first. Any thread. */
  public long keysLeft() {
    return left;
  }

  /**
   * The end up to which to ask.
   *
   * @param from the first key that is wanted
   * @param last the end of the whole range; empty if there is none
   */
  ByteString end(ByteString from, ByteString last) {
    if (stretches.isEmpty() || !stretches.getLast().end.equals(last)) {
      stretches.clear();
      stretches.add(new Stretch(last));
    }
    while (stretches.size() > 1 && isPassed(stretches.getFirst(), from)) {
      stretches.removeFirst();
    }
    Stretch inner = stretches.getFirst();
    isNew = inner.left > FEW && poor < MOST_POOR;
    if (isNew) {
      stretches.addFirst(new Stretch(nearer(from, inner.end)));
    }
    return stretches.getFirst().end;
  }

  private static boolean isPassed(Stretch stretch, ByteString from) {
    return stretch.left == 0 || KeyInterval.ORDER.compare(stretch.end, from) <= 0;
  }

  private ByteString nearer(ByteString from, ByteString end) {
    int least = KeyInterval.common(from, end);
    int wider = Math.max(0, poor - 1);
    int depth = Math.max(least, changes.depth(least, WANTED) - wider);
    int steps = Math.max(changes.steps(least, depth, WANTED), wider);
    ByteString cut = changes.raise(new KeyInterval(from, end), depth, steps);
    return new KeyInterval(from, end).contains(cut) ? cut : end;
  }

  /** How many keys to ask for: fewer each time, in case that the answer was too large. */
  int count() {
    int next = count;
    count = Math.max(1, count / 4);
    return next;
  }

  /** Learns from an answer to a request for so many keys up to {@link #end}. */
  void answered(RangeResponse answer, int limit) {
    int got = answer.getKvsCount();
    long there = answer.getCount();
    Stretch asked = stretches.getFirst();
    long more = asked.left < 0 ? 0 : there - asked.left;
    asked.left = there - more;
    for (Stretch each : stretches) {
      each.left = Math.max(0, each.left + more - got);
    }
    left = stretches.getLast().left;
    if (isNew && there > FEW) {
      changes.forget();
    }
    for (KeyValue each : answer.getKvsList()) {
      changes.add(each.getKey());
    }
    poor = isNew && there < limit / 4 ? poor + 1 : 0;
    long fitting = (long) pageBytes * got / Math.max(1, answer.getSerializedSize());
    long next = got == 0 ? limit : Math.min(fitting, 4L * limit);
    count = (int) Math.max(1, Math.min(next, MOST_COUNT));
  }
}
