package io.picsou.core.gc;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.LinkOptions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The part of the log that a sender holds in memory. Entries that are not QUACKed yet are bounded
 * by the send window. QUACKed entries that slow receivers may need are bounded by the retention
 * buffer. It includes the entries that other senders send, because any sender may have to resend
 * them. Not thread-safe.
 */
public final class SentLog {
  /**
   * Entries that were offered together and belong to one stripe.
   *
   * @param bytesBefore how many bytes were offered before this run
   */
  public record Run(Frame frame, long offeredAtNanos, long bytesBefore) {}

  private final long retentionBytes;
  private final TreeMap<Long, Run> runs = new TreeMap<>();
  private final long beganAfter;
  private long offered;
  private long offeredBytes;

  /** The end of the last run that is fully QUACKed. */
  private long released;

  private long unquackedBytes;
  private long retainedBytes;

  /**
   * @param after the sequence number after which this log starts
   */
  public SentLog(LinkOptions options, long after) {
    this.retentionBytes = options.retentionBytes();
    this.beganAfter = after;
    this.offered = after;
    this.released = after;
  }

  /**
   * Returns whether the next frame fits into a window for the bytes that are not QUACKed. One frame
   * always fits.
   *
   * @throws IllegalArgumentException if the frame does not directly follow the last one
   */
  public boolean fits(Frame next, long windowBytes) {
    if (next.first() != offered + 1) {
      throw new IllegalArgumentException(
          next + " offered where entry " + (offered + 1) + " belongs");
    }
    return unquackedBytes == 0 || unquackedBytes + next.sizeBytes() <= windowBytes;
  }

  /** Appends the next frame without checking the window. */
  public void append(Frame frame, long nowNanos) {
    Run run = new Run(frame, nowNanos, offeredBytes);
    runs.put(frame.first(), run);
    offered = frame.last();
    offeredBytes += frame.sizeBytes();
    unquackedBytes += frame.sizeBytes();
  }

  /** Discards all entries, and continues after a later sequence number. */
  public void skipTo(long after) {
    release(offered, Long.MAX_VALUE, run -> {});
    offered = after;
    released = after;
  }

  /** Returns the size of the runs that are not QUACKed. */
  public long unquackedBytes() {
    return unquackedBytes;
  }

  /** Returns the average size of the entries that are held, or of all earlier ones if none is. */
  public long entryBytes() {
    return runs.isEmpty()
        ? Math.max(EntryCodec.OVERHEAD_BYTES, offeredBytes / Math.max(1, offered - beganAfter))
        : (unquackedBytes + retainedBytes) / (offered + 1 - first());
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

  /**
   * Returns how many bytes were offered before the run that contains an entry. For a discarded
   * entry, the oldest held run counts instead.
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

  /**
   * Returns the entries from {@code from} to {@code to} or to the end of their run, whichever comes
   * first. Returns null if {@code from} is not held.
   */
  public Frame piece(long from, long to) {
    Run run = run(from);
    return run == null ? null : run.frame().slice(from, Math.min(to, run.frame().last()));
  }

  /**
   * Returns whether a receiver at this position needs entries that this log has discarded. Entries
   * from before the start of this log do not count.
   */
  public boolean needsHistory(long durable) {
    return Math.max(beganAfter, durable) < first() - 1;
  }

  /**
   * Discards runs that are no longer needed or exceed the retention buffer.
   *
   * @param quacked the QUACK, at most {@link #offered}
   * @param neededAfter QUACKed entries after this one are retained if there is room
   * @param onQuacked receives each newly QUACKed run
   */
  public void release(long quacked, long neededAfter, Consumer<Run> onQuacked) {
    for (Run run = runs.get(released + 1);
        run != null && run.frame().last() <= quacked;
        run = runs.get(released + 1)) {
      released = run.frame().last();
      unquackedBytes -= run.frame().sizeBytes();
      retainedBytes += run.frame().sizeBytes();
      onQuacked.accept(run);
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
