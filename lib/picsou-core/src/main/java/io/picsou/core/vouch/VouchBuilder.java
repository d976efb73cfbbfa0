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
  public static final int LONGEST = 1 << 8;

  /** The most runs of a message. */
  private static final int MAX_RUNS = 1 << 10;

  private static final Stripes RUNS = new Stripes(LONGEST, 1 << 18);
  private static final Stripes ENTRIES = new Stripes(1, 1);

  private final Stripes runs;

  /** Null if it vouches for all that it is given. */
  private final VouchingSchedule duty;

  private final Consumer<Message.Vouch> out;
  private List<Message.Run> untold = new ArrayList<>();

  /** Where the run of the last entry begins, as the next one is cut off; 0 at first. */
  private long start;

  /** Null if this replica does not vouch for that run. */
  private RunDigest run;

  private long first;
  private long next;
  private boolean grown;

  private VouchBuilder(Stripes runs, VouchingSchedule duty, Consumer<Message.Vouch> out) {
    this.runs = runs;
    this.duty = duty;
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
    return new VouchBuilder(doubt.last() - doubt.first() < LONGEST ? ENTRIES : RUNS, null, out);
  }

  /** Receivers had to ask: this replica vouches for more from the next run on. */
  public void asked(long nowNanos) {
    duty.asked(nowNanos);
  }

  /** Takes in the next entries of the log. */
  public void add(Frame entries, long nowNanos) {
    if (next != entries.first()) {
      tell();
      start = 0;
    }
    next = entries.last() + 1;
    entries.cut(this::start, runs::left, (piece, begin) -> add(piece, begin, nowNanos));
  }

  /** Where the run of an entry begins, given that of the entry before. */
  private long start(long sequence, int bytes) {
    if (start == 0 || runs.begins(sequence, bytes)) {
      start = sequence;
    }
    return start;
  }

  private void add(Frame piece, long begin, long nowNanos) {
    if (begin != first) {
      note();
      first = begin;
      long number = runs.turn(begin, piece.sizeAt(0));
      run = duty == null || duty.has(number, nowNanos) ? new RunDigest(begin) : null;
    }
    if (run != null) {
      run.add(piece);
      grown = true;
    }
  }

  private void note() {
    if (grown) {
      grown = false;
      untold.add(new Message.Run(first, run.next() - 1, run.value()));
      if (untold.size() == MAX_RUNS) {
        tell();
      }
    }
  }

  /** Whether {@link #tell} has something to tell. */
  public boolean hasNews() {
    return grown || !untold.isEmpty();
  }

  /** Vouches for all that was taken in since the last time. */
  public void tell() {
    note();
    if (!untold.isEmpty()) {
      List<Message.Run> told = untold;
      untold = new ArrayList<>();
      out.accept(new Message.Vouch(told));
    }
  }
}
