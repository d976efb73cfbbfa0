package io.picsou.core.gc;

import io.picsou.core.entry.Frame;
import io.picsou.core.pace.CongestionWindow;
import io.picsou.core.protocol.LinkOptions;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of the stream that a sender still holds: what is not QUACKed yet, which is bounded by
 * the congestion window, and behind it what receivers that lag may need, which is bounded by the
 * retention.
 */
public final class SentLog {
  /**
   * Entries that were offered together and belong to one turn.
   *
   * @param stripe as the schedule counts turns; of no meaning to this class
   * @param bytesBefore how many bytes were offered before it
   */
  public record Run(Frame frame, long stripe, long offeredAtNanos, long bytesBefore) {}

  private final CongestionWindow window;
  private final long maxBytes;
  private final long retentionBytes;
  private final TreeMap<Long, Run> runs = new TreeMap<>();
  private final long beganAfter;
  private long offered;
  private long offeredBytes;

  /** The end of the last run that is QUACKed as a whole. */
  private long released;

  /** The last entry that was lost, and how many bytes were offered up to its end. */
  private long lostUpTo;

  private long lostEndBytes;

  /** Other senders have visibly gone this far. */
  private long othersSentUpTo;

  private long unquackedBytes;
  private long retainedBytes;

  /**
   * @param senders how many senders share the stream
   * @param after everything up to this sequence is not held
   */
  public SentLog(int senders, LinkOptions options, long after) {
    this.window = new CongestionWindow(senders, options);
    this.maxBytes = options.sendWindowBytes();
    this.retentionBytes = options.retentionBytes();
    this.beganAfter = after;
    this.offered = after;
    this.released = after;
  }

  /**
   * Whether the window has room for the next run. Behind a loss, only bytes after the lost entry
   * count. Otherwise nothing newer would arrive to reveal the next loss.
   *
   * @throws IllegalArgumentException if it is not the next one
   */
  public boolean fits(Frame next) {
    if (next.first() != offered + 1) {
      throw new IllegalArgumentException(
          next + " offered where entry " + (offered + 1) + " belongs");
    }
    int bytes = next.sizeBytes();
    if (unquackedBytes == 0 || unquackedBytes + bytes > maxBytes) {
      return unquackedBytes == 0;
    }
    if (lostUpTo <= released) {
      return unquackedBytes + bytes <= window.bytes();
    }
    return next.first() <= othersSentUpTo || offeredBytes - lostEndBytes + bytes <= window.bytes();
  }

  /** Takes what comes next, whether it fits or not. */
  public Run append(Frame frame, long stripe, long nowNanos) {
    Run run = new Run(frame, stripe, nowNanos, offeredBytes);
    runs.put(frame.first(), run);
    offered = frame.last();
    offeredBytes += frame.sizeBytes();
    unquackedBytes += frame.sizeBytes();
    window.onOffered(frame.sizeBytes());
    return run;
  }

  public long offered() {
    return offered;
  }

  /** The lowest sequence still held, or {@code offered + 1}. */
  public long first() {
    return runs.isEmpty() ? offered + 1 : runs.firstKey();
  }

  /** The run of an entry, or null if it is not held. */
  public Run run(long sequence) {
    Map.Entry<Long, Run> run = runs.floorEntry(sequence);
    return run == null || run.getValue().frame().last() < sequence ? null : run.getValue();
  }

  /** The runs that have entries of a range, in order. */
  public Collection<Run> runs(long first, long last) {
    Run start = run(first);
    long from = start == null ? first : start.frame().first();
    return from > last ? List.of() : runs.subMap(from, true, last, true).values();
  }

  /**
   * How many bytes were offered before the run that a sequence belongs to; before the oldest run
   * for one that is not held any more.
   */
  public long bytesBefore(long sequence) {
    if (sequence > offered || runs.isEmpty()) {
      return offeredBytes;
    }
    Map.Entry<Long, Run> run = runs.floorEntry(sequence);
    return (run == null ? runs.firstEntry() : run).getValue().bytesBefore();
  }

  /** All runs that are still held, in order. */
  public List<Frame> frames() {
    return runs.values().stream().map(Run::frame).toList();
  }

  /** The longest piece that starts at a sequence, ends by another and lies in one run, or null. */
  public Frame piece(long from, long to) {
    Run run = run(from);
    return run == null ? null : run.frame().slice(from, Math.min(to, run.frame().last()));
  }

  /**
   * An honest receiver has an entry, so other senders have gone that far. Behind a loss this sender
   * follows them, or it looks dead.
   */
  public void setOthersSentUpTo(long upTo) {
    othersSentUpTo = upTo;
  }

  /** A run, or a part of it, was lost. */
  public void onLost(Run run) {
    if (run.frame().last() > lostUpTo) {
      lostUpTo = run.frame().last();
      lostEndBytes = run.bytesBefore() + run.frame().sizeBytes();
    }
  }

  /** Whether someone lacks what is not held any more, for all that is known of it. */
  public boolean needsHistory(long durable) {
    return Math.max(beganAfter, durable) < first() - 1;
  }

  /**
   * Notes progress and lets go of what nobody needs.
   *
   * @param quacked the highest contiguous QUACK, at most {@link #offered}
   * @param neededAfter what every receiver has durably
   */
  public void release(long quacked, long neededAfter, long nowNanos) {
    for (Run run = runs.get(released + 1);
        run != null && run.frame().last() <= quacked;
        run = runs.get(released + 1)) {
      released = run.frame().last();
      unquackedBytes -= run.frame().sizeBytes();
      retainedBytes += run.frame().sizeBytes();
      window.onQuacked(run.frame().sizeBytes(), run.offeredAtNanos(), nowNanos);
    }
    while (retainedBytes > 0) {
      Frame oldest = runs.firstEntry().getValue().frame();
      if (oldest.last() > quacked
          || (oldest.last() > neededAfter && retainedBytes <= retentionBytes)) {
        return;
      }
      runs.pollFirstEntry();
      retainedBytes -= oldest.sizeBytes();
    }
  }
}
