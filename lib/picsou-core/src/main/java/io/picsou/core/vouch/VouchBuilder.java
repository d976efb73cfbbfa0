package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Message;
import io.picsou.core.schedule.Stripes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Vouches for entries, whoever sends them (docs/protocol.md, section 4). Runs begin at the same
 * entries everywhere, so that all who vouch have the same digests. That of a run which may go on is
 * told, too, and that of all of it later. Not thread-safe.
 */
public final class VouchBuilder {
  /** The most entries of a run. */
  public static final int MAX_RUN_ENTRIES = 1 << 8;

  /** The most runs of a message. */
  private static final int MAX_RUNS = 1 << 10;

  private static final Stripes RUNS = new Stripes(MAX_RUN_ENTRIES, 1 << 18);
  private static final Stripes ENTRIES = new Stripes(1, 1);

  private final Stripes runs;

  /** Null if it vouches for all that it is given. */
  private final VouchingSchedule schedule;

  private final Consumer<Message.Vouch> out;
  private List<Message.Run> pending = new ArrayList<>();

  /** Where the run of the last entry begins, as the next one is cut off; 0 at first. */
  private long start;

  /** Null if this replica does not vouch for that run. */
  private RunDigest run;

  private long first;
  private long next;
  private boolean digestChanged;

  private VouchBuilder(Stripes runs, VouchingSchedule schedule, Consumer<Message.Vouch> out) {
    this.runs = runs;
    this.schedule = schedule;
    this.out = out;
  }

  /**
   * Vouches for a sender's share of the runs.
   *
   * @param out takes what all receivers are to hear
   */
  public static VouchBuilder of(Cluster senders, int self, Consumer<Message.Vouch> out) {
    return new VouchBuilder(RUNS, new VouchingSchedule(senders, self), out);
  }

  /**
   * Answers a question. If that is about few entries, each is a run: some of them may be forged, or
   * others may know only a part of them.
   */
  public static VouchBuilder answering(Message.Doubt doubt, Consumer<Message.Vouch> out) {
    return new VouchBuilder(
        doubt.last() - doubt.first() < MAX_RUN_ENTRIES ? ENTRIES : RUNS, null, out);
  }

  /** Receivers had to ask: this replica vouches for more from the next run on. */
  public void onRequest(long nowNanos) {
    schedule.onRequest(nowNanos);
  }

  /** Takes in the next entries of the log. */
  public void add(Frame entries, long nowNanos) {
    if (next != entries.first()) {
      flush();
      start = 0;
    }
    next = entries.last() + 1;
    entries.cut(
        this::runStart, runs::remainingInStripe, (piece, begin) -> add(piece, begin, nowNanos));
  }

  /** Where the run of an entry begins, given that of the entry before. */
  private long runStart(long sequence, int bytes) {
    if (start == 0 || runs.isFirstOfStripe(sequence, bytes)) {
      start = sequence;
    }
    return start;
  }

  private void add(Frame piece, long begin, long nowNanos) {
    if (begin != first) {
      queueDigest();
      first = begin;
      long number = runs.stripe(begin, piece.sizeAt(0));
      run = schedule == null || schedule.vouchesFor(number, nowNanos) ? new RunDigest(begin) : null;
    }
    if (run != null) {
      run.add(piece);
      digestChanged = true;
    }
  }

  private void queueDigest() {
    if (digestChanged) {
      digestChanged = false;
      pending.add(new Message.Run(first, run.next() - 1, run.value()));
      if (pending.size() == MAX_RUNS) {
        flush();
      }
    }
  }

  /** Whether {@link #flush} has something to tell. */
  public boolean hasPending() {
    return digestChanged || !pending.isEmpty();
  }

  /** Vouches for all that was taken in since the last time. */
  public void flush() {
    queueDigest();
    if (!pending.isEmpty()) {
      List<Message.Run> batch = pending;
      pending = new ArrayList<>();
      out.accept(new Message.Vouch(batch));
    }
  }
}
