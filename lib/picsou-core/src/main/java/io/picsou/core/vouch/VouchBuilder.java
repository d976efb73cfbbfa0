package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Message;
import io.picsou.core.schedule.Stripes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Builds {@link Message.Vouch} messages from entries (docs/protocol.md, section 4). All replicas
 * start runs at the same entries, so their digests match. A flush also sends the digest of an
 * incomplete run, and a later flush sends the digest of the longer run. Not thread-safe.
 *
 * <p>The boundaries of a run depend on no state, so a sender can restart at any entry.
 */
public final class VouchBuilder {

  public static final int MAX_RUN_ENTRIES = 1 << 8;

  /** The maximum number of runs in one message. */
  private static final int MAX_RUNS = 1 << 10;

  private static final Stripes RUNS = new Stripes(MAX_RUN_ENTRIES, 1 << 18);
  private static final Stripes ENTRIES = new Stripes(1, 1);

  private final Stripes runs;

  /** Selects the runs for which this builder vouches, by their number. */
  private final LongPredicate schedule;

  private final Consumer<Message.Vouch> out;
  private List<Message.Run> pending = new ArrayList<>();

  /** The start of the latest run that {@link #runStart} has found while cutting a frame, or 0. */
  private long start;

  /** The digest of the current run, or null if this replica does not vouch for it. */
  private RunDigest run;

  private long first;
  private long next;
  private boolean digestChanged;

  private VouchBuilder(Stripes runs, LongPredicate schedule, Consumer<Message.Vouch> out) {
    this.runs = runs;
    this.schedule = schedule;
    this.out = out;
  }

  /**
   * Creates a builder for a sender's share of the runs.
   *
   * @param out receives the messages for all receivers
   */
  public static VouchBuilder of(Cluster senders, int self, Consumer<Message.Vouch> out) {
    return new VouchBuilder(RUNS, run -> vouchesFor(senders, self, run), out);
  }

  /**
   * Senders with a stake of u + r + 1 vouch for each run, in rotation. The r + 1 that a receiver
   * needs then arrive without a request, whichever senders fail.
   */
  private static boolean vouchesFor(Cluster senders, int self, long run) {
    long stakeBefore = 0;
    for (int id = (int) (run % senders.size()); id != self; id = (id + 1) % senders.size()) {
      stakeBefore += senders.stake(id);
    }
    return stakeBefore < senders.thresholds().u() + senders.honestStake();
  }

  /**
   * Creates a builder that answers a request. A short range gets one digest per entry, because the
   * receiver may be looking for a forged entry, or other replicas may have only part of the range.
   */
  public static VouchBuilder answering(Message.Doubt request, Consumer<Message.Vouch> out) {
    return new VouchBuilder(
        request.last() - request.first() < MAX_RUN_ENTRIES ? ENTRIES : RUNS, run -> true, out);
  }

  /**
   * Returns whether a request is for less than a full run. Its receiver is then looking for a
   * forged entry, and needs digests that no sender sends without a request.
   */
  public static boolean locatesForgery(Message.Doubt request) {
    return request.last() - request.first() < MAX_RUN_ENTRIES - 1;
  }

  /** Adds the next entries of the log. */
  public void add(Frame entries) {
    if (next != entries.first()) {
      flush();
      start = 0;
    }
    next = entries.last() + 1;
    entries.cut(this::runStart, runs::remainingInStripe, (piece, begin) -> add(piece, begin));
  }

  /** Returns the start of an entry's run. It must be called in the order of the entries. */
  private long runStart(long sequence, int bytes) {
    if (start == 0 || runs.isFirstOfStripe(sequence, bytes)) {
      start = sequence;
    }
    return start;
  }

  private void add(Frame piece, long begin) {
    if (begin != first) {
      queueDigest();
      first = begin;
      long number = runs.stripe(begin, piece.sizeAt(0));
      run = schedule.test(number) ? new RunDigest(begin) : null;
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

  /** Returns whether {@link #flush} would send a message. */
  public boolean hasPending() {
    return digestChanged || !pending.isEmpty();
  }

  /** Sends the digests of all entries that were added since the last flush. */
  public void flush() {
    queueDigest();
    if (!pending.isEmpty()) {
      List<Message.Run> batch = pending;
      pending = new ArrayList<>();
      out.accept(new Message.Vouch(batch));
    }
  }
}
