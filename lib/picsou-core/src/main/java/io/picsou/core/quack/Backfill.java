package io.picsou.core.quack;

import io.picsou.core.entry.Frame;
import io.picsou.core.gc.LogGaps;
import io.picsou.core.gc.SentLog;
import io.picsou.core.protocol.LinkOptions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Sends single chunks of old entries, or of their digests, directly to a receiver
 * (docs/protocol.md, section 7). The baseline strategies serve lagging receivers this way. For
 * Picsou, it is the last resort if a catch-up stalls. The entries come from the {@link SentLog} or,
 * if it has discarded them, from history, which means that the driver rereads the source log. Not
 * thread-safe.
 */
public final class Backfill {
  /**
   * How long a receiver's peers get to repair it before senders do. It is also the length of a
   * round.
   */
  public static final long START_DELAY_NANOS = 3_000_000_000L;

  /** The interval between reports to a receiver that its missing entry is unavailable. */
  private static final long REPORT_INTERVAL_NANOS = 1_000_000_000L;

  /** The maximum size of a chunk. Chunks are smaller if the receive window requires it. */
  static final int MAX_CHUNK_BYTES = 4 << 20;

  /** The chunk for a stalled receiver is small, because its entries or digests may only be late. */
  static final int TRIAL_CHUNK_BYTES = 8 << 10;

  /** The line counts as congested while entries have been in flight for longer than this. */
  static final long CONGESTED_NANOS = 500_000_000;

  /** The number of rounds for which a stalled receiver is left to its peers and its catch-up. */
  static final int QUIET_ROUNDS = 3;

  /**
   * How many times a receiver gets the same entries at full speed. A correct receiver needs them
   * again after each rollback.
   */
  static final int MAX_FULL_SPEED_COPIES = 8;

  /** What the sender knows about the line between the clusters. */
  public interface Line {
    /** Returns how long the oldest entries have been in flight, or 0 if no data is arriving. */
    long queueNanos();

    /** Returns whether data is arriving, so that missing entries may only be late. */
    boolean isBusy();
  }

  private final SentLog log;
  private final LogGaps gaps;
  private final long chunkBytes;

  /**
   * The streams that wait for history, in the order of their first request. This keeps a receiver
   * that asks repeatedly from starving the others.
   */
  private final Set<Stream> waiting = new LinkedHashSet<>();

  /**
   * @param gaps the entries that the source log lacks
   */
  public Backfill(SentLog log, LogGaps gaps, LinkOptions options) {
    this.log = log;
    this.gaps = gaps;
    this.chunkBytes = Math.min(MAX_CHUNK_BYTES, options.receiveWindowBytes() / 2);
  }

  /**
   * Sends a small chunk to a receiver that has just acknowledged, if it has long been stalled and
   * the rotation selects this sender. Delivery then depends on no estimate and no other replica. On
   * a quiet line this includes entries that have reached no quorum, because other senders may lack
   * them.
   *
   * @param overdue every receiver should have the entries up to this one by now
   * @return whether to report to the receiver that its missing entry is unavailable
   */
  public boolean onAck(
      ReceiverProgress receiver, int self, int senders, long overdue, Line line, long nowNanos) {
    long held = receiver.ack().held();
    if (gaps.isUnavailable(held + 1)) {
      return receiver.stalledPeriods(REPORT_INTERVAL_NANOS) >= 0;
    }
    // A receiver may ask about entries that it has, so only progress makes its request obsolete.
    if (held != receiver.heldAtDigestRequest) {
      receiver.digests.onAcknowledged(held);
    }
    receiver.entries.onAcknowledged(held);
    long round = receiver.stalledPeriods(START_DELAY_NANOS);
    boolean isResponsible = round > QUIET_ROUNDS && (held + round) % senders == self;
    if (isResponsible && !mustWait(receiver, line, nowNanos)) {
      long end = line.isBusy() ? overdue : log.offered();
      if (held < end) {
        receiver.entries.limitBytes = TRIAL_CHUNK_BYTES;
        receiver.entries.send(held + 1, end, nowNanos);
      }
    }
    return false;
  }

  /** Returns whether what a stalled receiver lacks is probably on its way. */
  private boolean mustWait(ReceiverProgress receiver, Line line, long nowNanos) {
    long next = receiver.ack().held() + 1;
    // A receiver that has the entry is waiting for digests.
    return isNewerThan(START_DELAY_NANOS, next, nowNanos)
        || (receiver.ack().shows(next) && line.queueNanos() > CONGESTED_NANOS)
        || (line.isBusy() && receiver.entries.isRecent(nowNanos));
  }

  /** The time in which a link was idle must not count as a stall. */
  private boolean isNewerThan(long nanos, long sequence, long nowNanos) {
    SentLog.Run run = log.run(sequence);
    return run != null && nowNanos - run.offeredAtNanos() < nanos;
  }

  /**
   * Periodically makes the driver read ahead in the log, to find snapshot starts at which a stalled
   * receiver can resume.
   *
   * @param all whether to continue although one start is known. With Byzantine replicas, several
   *     senders must list the same one.
   */
  public void searchStarts(ReceiverProgress receiver, boolean all) {
    long firstMissing = receiver.ack().held() + 1;
    boolean known = !all && gaps.startsAfter(firstMissing).length > 0;
    if (!known && receiver.stalledPeriods(START_DELAY_NANOS) > 0) {
      receiver.entries.awaitHistory(firstMissing, firstMissing);
    }
  }

  /**
   * Answers a receiver's request for the digests of a range, from memory or from history. On a
   * congested line the missing digests are probably queued, and answers to every retry would fill
   * the line. If they are really missing, the send window soon fills up, which ends the congestion.
   */
  public void onVouchRequest(
      ReceiverProgress receiver, long first, long last, Line line, long nowNanos) {
    long quietNanos = QUIET_ROUNDS * START_DELAY_NANOS;
    boolean overdue =
        nowNanos - receiver.progressAtNanos > quietNanos
            && !isNewerThan(quietNanos, first, nowNanos);
    if (line.queueNanos() > CONGESTED_NANOS && (!overdue || receiver.digests.isRecent(nowNanos))) {
      return;
    }
    sendDigests(receiver, first, last, nowNanos);
  }

  /** Sends the digests of a range, whether or not the line is congested. */
  public void sendDigests(ReceiverProgress receiver, long first, long last, long nowNanos) {
    boolean available = first >= 1 && first <= log.offered() && !gaps.isUnavailable(first);
    if (available && !receiver.digests.isThrottled(nowNanos)) {
      receiver.heldAtDigestRequest = receiver.ack().held();
      receiver.digests.send(first, Math.min(last, log.offered()), nowNanos);
    }
  }

  public long chunkBytes() {
    return chunkBytes;
  }

  /** Returns the next entry that is needed from history, or 0. */
  public long historyWanted() {
    return waiting.isEmpty() ? 0 : waiting.iterator().next().from;
  }

  /** Passes reread entries to the streams that wait for them. */
  public void history(Frame run) {
    gaps.onHistory(run);
    List.copyOf(waiting).forEach(stream -> stream.history(run));
  }

  /**
   * Records that the log no longer has a requested entry, and cancels the requests for it.
   *
   * @param starts as in {@link LogGaps#onUnavailable}
   */
  public void onUnavailable(long sequence, long[] starts) {
    gaps.onUnavailable(sequence, starts);
    waiting.removeIf(stream -> stream.from == sequence);
  }

  /** The backfill of one receiver, with either entries or their digests. */
  public final class Stream {
    private final Consumer<List<Frame>> output;

    /** The end of the last chunk while it is unacknowledged, and otherwise -1. */
    private long sentUpTo = -1;

    private long sentAtNanos;

    /** The size at which the next chunk ends. */
    private long limitBytes = chunkBytes;

    /**
     * The range from {@code start} to {@code to} was requested from history, and {@code from} is
     * its first entry that has not been read yet.
     */
    private long start;

    private long from;

    private long to;
    private int historyBytes;

    private final CopyCounter sent = new CopyCounter();

    /**
     * @param output takes consecutive entries
     */
    public Stream(Consumer<List<Frame>> output) {
      this.output = output;
    }

    private boolean isRecent(long nowNanos) {
      return sent.copies() > 0 && nowNanos - sentAtNanos <= QUIET_ROUNDS * START_DELAY_NANOS;
    }

    /**
     * Sends the first chunk of a range from memory. If it is no longer in memory, this requests it
     * from history, unless such a request is already pending. An adjacent range extends that
     * request.
     *
     * @return the number of bytes that were sent immediately
     */
    public int send(long first, long last, long nowNanos) {
      sentAtNanos = nowNanos;
      if (first < log.first()) {
        awaitHistory(first, Math.min(last, log.first() - 1));
        return 0;
      }
      List<Frame> chunk = new ArrayList<>();
      int bytes = 0;
      for (long next = first; next <= last && bytes < limitBytes; ) {
        Frame piece = log.piece(next, last);
        chunk.add(piece);
        bytes += piece.sizeBytes();
        next = piece.last() + 1;
      }
      emit(chunk);
      return bytes;
    }

    private void awaitHistory(long first, long last) {
      boolean isNewRequest = waiting.add(this);
      if (isNewRequest || first < start) {
        start = first;
        from = first;
        to = last;
        historyBytes = 0;
      } else if (first == to + 1) {
        to = last;
      }
    }

    private void history(Frame run) {
      if (from < run.first() || from > run.last()) {
        return;
      }
      Frame part = run.slice(from, Math.min(run.last(), to));
      emit(List.of(part));
      historyBytes += part.sizeBytes();
      from = part.last() + 1;
      if (from > to || historyBytes >= limitBytes) {
        waiting.remove(this);
      }
    }

    private void emit(List<Frame> frames) {
      output.accept(frames);
      sentUpTo = frames.get(frames.size() - 1).last();
      sent.add(frames.get(0).first(), sentUpTo);
    }

    /**
     * Records that the receiver has all entries up to {@code held}, and cancels a history request
     * that this makes obsolete.
     *
     * @return whether this is the first acknowledgment that covers the last chunk
     */
    public boolean onAcknowledged(long held) {
      if (held >= from) {
        waiting.remove(this);
      }
      boolean done = sentUpTo >= 0 && held >= sentUpTo;
      if (done) {
        sentUpTo = -1;
      }
      return done;
    }

    /**
     * Returns whether the next chunk must wait, because one was sent recently and each entry was
     * already sent {@link #MAX_FULL_SPEED_COPIES} times on average. Otherwise a Byzantine receiver
     * could have the whole log resent forever.
     */
    public boolean isThrottled(long nowNanos) {
      return sent.copies() >= MAX_FULL_SPEED_COPIES && nowNanos - sentAtNanos < START_DELAY_NANOS;
    }
  }
}
