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
 * Gives receivers old entries that they lack, a chunk at a time (docs/protocol.md, section 7): from
 * the sent log or, where that reaches back too little, from the log of the replicated state
 * machine, which the driver reads again. Not thread-safe.
 */
public final class Backfill {
  /** How long a receiver stays stuck before a sender helps: its peers come first. */
  public static final long START_DELAY_NANOS = 3_000_000_000L;

  /** The pause between two messages to a receiver that what it lacks is gone. */
  private static final long REPORT_INTERVAL_NANOS = 1_000_000_000L;

  /** The most that one receiver is given at a time; less if its window has no room for so much. */
  static final int MAX_CHUNK_BYTES = 4 << 20;

  /**
   * How many times a receiver is given the same entries at full speed. An honest one needs them
   * again each time that it rolls back.
   */
  static final int MAX_FULL_SPEED_COPIES = 8;

  /** No log has so many entries: what lies so far apart has a gap between. */
  private static final long MIN_JUMP = 1L << 40;

  private final SentLog log;
  private final LogGaps gaps;
  private final long chunkBytes;

  /**
   * The receivers that wait for history, in the order of asking. Otherwise a receiver that asks
   * again and again would be first.
   */
  private final Set<Stream> waiting = new LinkedHashSet<>();

  /**
   * @param gaps what the log lacks
   */
  public Backfill(SentLog log, LogGaps gaps, LinkOptions options) {
    this.log = log;
    this.gaps = gaps;
    this.chunkBytes = Math.min(MAX_CHUNK_BYTES, options.receiveWindowBytes() / 2);
  }

  /**
   * A receiver has reported. Gives it what it lacks if it has taken in what it was given, or makes
   * no progress and a sender's turn has come. Nobody complains about entries at a quorum, but some
   * receivers of it may be gone since. When every sender has had a turn, it gives the others, too:
   * other senders may lack them, and this one may always be due to send them to a dead receiver.
   *
   * @param arrived everything up to here is at a quorum
   * @return whether to tell the receiver that what it lacks is gone
   */
  public boolean onAck(
      ReceiverProgress receiver, int self, int senders, long arrived, long nowNanos) {
    long held = receiver.ack().held();
    if (gaps.isUnavailable(held + 1)) {
      return receiver.stalledPeriods(REPORT_INTERVAL_NANOS) >= 0;
    }
    receiver.digests.onAcknowledged(held);
    boolean continues =
        receiver.entries.onAcknowledged(held) && !receiver.entries.isThrottled(nowNanos);
    long round = receiver.stalledPeriods(START_DELAY_NANOS);
    boolean isResponsible = round > 0 && (held + round) % senders == self;
    long end = round > senders ? log.offered() : Math.min(arrived, log.offered());
    if ((continues || isResponsible) && held < end) {
      receiver.entries.send(held + 1, end, nowNanos);
    }
    return false;
  }

  /**
   * Has the log read on, once in a while, for starts at which a receiver can go on.
   *
   * @param all whether one is not enough: where replicas may lie, several senders have to name the
   *     same
   */
  public void searchStarts(ReceiverProgress receiver, boolean all) {
    long firstMissing = receiver.ack().held() + 1;
    boolean known = !all && gaps.startsAfter(firstMissing).length > 0;
    if (!known && receiver.stalledPeriods(START_DELAY_NANOS) > 0) {
      receiver.entries.awaitHistory(firstMissing, firstMissing);
    }
  }

  /** A receiver asks for digests of entries, be they old or new. */
  public void onDoubt(ReceiverProgress receiver, long first, long last, long nowNanos) {
    boolean available = first >= 1 && first <= log.offered() && !gaps.isUnavailable(first);
    if (available && !receiver.digests.isThrottled(nowNanos)) {
      receiver.digests.send(first, Math.min(last, log.offered()), nowNanos);
    }
  }

  /** How much one receiver is given at a time. */
  public long chunkBytes() {
    return chunkBytes;
  }

  /** The next entry wanted from history, or 0. */
  public long historyWanted() {
    return waiting.isEmpty() ? 0 : waiting.iterator().next().from;
  }

  /** Takes in history and passes it on to whom it is for. */
  public void history(Frame run) {
    gaps.learnStarts(run);
    List.copyOf(waiting).forEach(stream -> stream.history(run));
  }

  /**
   * The log no longer has an entry that was wanted: nobody waits for it any more.
   *
   * @param starts as {@link LogGaps#onUnavailable} has them
   */
  public void onUnavailable(long sequence, long[] starts) {
    gaps.onUnavailable(sequence, starts);
    waiting.removeIf(stream -> stream.from == sequence);
  }

  /** What one receiver is given. */
  public final class Stream {
    private final Consumer<List<Frame>> output;

    /** The end of what was sent last and is not acknowledged; -1 for nothing. */
    private long sentUpTo = -1;

    private long sentAtNanos;

    /** What it waits for, if it does; some of what it asked for may have come. */
    private long start;

    private long from;

    private long to;
    private int historyBytes;

    /** How many entries it was given in all, the first and last of them, and gaps between. */
    private long sentEntries;

    private long lowestSent;
    private long highestSent;
    private long gaps;

    /**
     * @param output takes consecutive entries
     */
    public Stream(Consumer<List<Frame>> output) {
      this.output = output;
    }

    /**
     * Sends a chunk of a range at once, or remembers what must come from history first, unless that
     * is awaited already.
     *
     * @return the bytes sent at once
     */
    public int send(long first, long last, long nowNanos) {
      sentAtNanos = nowNanos;
      if (first < log.first()) {
        awaitHistory(first, Math.min(last, log.first() - 1));
        return 0;
      }
      List<Frame> chunk = new ArrayList<>();
      int bytes = 0;
      for (long next = first; next <= last && bytes < chunkBytes; ) {
        Frame piece = log.piece(next, last);
        chunk.add(piece);
        bytes += piece.sizeBytes();
        next = piece.last() + 1;
      }
      emit(chunk);
      return bytes;
    }

    private void awaitHistory(long first, long last) {
      if (waiting.add(this) || first < start) {
        start = first;
        from = first;
        to = last;
        historyBytes = 0;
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
      if (from > to || historyBytes >= chunkBytes) {
        waiting.remove(this);
      }
    }

    private void emit(List<Frame> frames) {
      output.accept(frames);
      long first = frames.get(0).first();
      sentUpTo = frames.get(frames.size() - 1).last();
      if (sentEntries == 0) {
        lowestSent = first;
        highestSent = sentUpTo;
      }
      sentEntries += sentUpTo - first + 1;
      long gap = Math.max(first - highestSent, lowestSent - sentUpTo);
      gaps += gap > MIN_JUMP ? gap - 1 : 0;
      lowestSent = Math.min(lowestSent, first);
      highestSent = Math.max(highestSent, sentUpTo);
    }

    /**
     * The receiver has everything up to here, and waits for no part of it any more.
     *
     * @return whether that is the first to show that all that was sent has arrived
     */
    public boolean onAcknowledged(long held) {
      if (held >= from) {
        waiting.remove(this);
      }
      boolean done = sentUpTo >= 0 && held >= sentUpTo;
      sentUpTo = done ? -1 : sentUpTo;
      return done;
    }

    /**
     * Whether the next chunk has to wait: something was sent lately, and the same entries more than
     * {@link #MAX_FULL_SPEED_COPIES} times on average. A liar could have the whole log sent again
     * for ever.
     */
    public boolean isThrottled(long nowNanos) {
      long distinct = highestSent - lowestSent + 1 - gaps;
      boolean overLimit = sentEntries > 0 && sentEntries / MAX_FULL_SPEED_COPIES >= distinct;
      return overLimit && nowNanos - sentAtNanos < START_DELAY_NANOS;
    }
  }
}
