package io.picsou.core.baseline;

import io.picsou.core.entry.Frame;
import io.picsou.core.gc.SentLog;
import io.picsou.core.protocol.Ack;
import io.picsou.core.quack.Backfill;

/**
 * A reliable stream of the whole log to one peer. It has a cursor and a window of unacknowledged
 * bytes, and resends entries that acknowledgments still lack after a timeout. Only an
 * acknowledgment triggers a resend, so a silent peer gets only probes. Entries that the log has
 * discarded are backfilled one chunk at a time.
 */
final class PeerStream {
  private static final long[] NO_BITS = {};

  private final int peer;
  private final long windowBytes;
  private final SentLog log;
  private final Backfill.Stream backfill;
  private final StreamTimeouts timeouts;
  private final Fanout.Output output;
  private Ack ack;
  private long next;

  /** The highest sequence that was sent. */
  private long highest;

  private long progressAtNanos;
  private boolean timerStarted;

  PeerStream(
      int peer,
      long windowBytes,
      SentLog log,
      Backfill.Stream backfill,
      StreamTimeouts timeouts,
      Fanout.Output output) {
    this.peer = peer;
    this.windowBytes = windowBytes;
    this.log = log;
    this.backfill = backfill;
    this.timeouts = timeouts;
    this.output = output;
    this.highest = log.offered();
    this.next = highest + 1;
    this.ack = new Ack(highest, highest, NO_BITS);
  }

  /** Handles the peer's acknowledgment, which may be lower than before after a restart. */
  void onAck(Ack newest, long nowNanos) {
    if (newest.held() > ack.held() || (hasGap(newest) && !hasGap(ack))) {
      // The timeout of a gap starts when it is first reported, because the later entries have only
      // just arrived.
      restartTimer(nowNanos);
    }
    ack = newest;
    boolean served = backfill.onAcknowledged(ack.held());
    if (needsBackfill()) {
      catchUp(served, nowNanos);
      return;
    }
    resendIfOverdue(nowNanos);
    pump(nowNanos);
  }

  /** Sends what the window allows. */
  void pump(long nowNanos) {
    if (needsBackfill()) {
      return;
    }
    next = Math.max(next, log.first());
    if (ack.held() >= highest) {
      restartTimer(nowNanos);
    }
    while (next <= log.offered() && unacknowledgedBytes() < windowBytes) {
      if (next <= highest) {
        next = sendMissing(next, highest);
      } else {
        Frame piece = log.piece(next, log.offered());
        output.send(peer, piece, false);
        highest = piece.last();
        next = highest + 1;
      }
    }
  }

  /** Returns whether the peer needs entries that the log has discarded. */
  private boolean needsBackfill() {
    return ack.held() + 1 < log.first();
  }

  private long unacknowledgedBytes() {
    return log.bytesBefore(next) - log.bytesBefore(ack.durable() + 1);
  }

  private static boolean hasGap(Ack ack) {
    return ack.highest() > ack.held();
  }

  private void restartTimer(long nowNanos) {
    timerStarted = true;
    progressAtNanos = nowNanos;
  }

  /** Starts the timer on the first call, if no event has started it before. */
  private boolean noProgressFor(long window, long nowNanos) {
    if (!timerStarted) {
      restartTimer(nowNanos);
    }
    return nowNanos - progressAtNanos >= window;
  }

  private void resendIfOverdue(long nowNanos) {
    boolean gap = hasGap(ack);
    long window = gap ? timeouts.gapNanos() : timeouts.timeoutNanos();
    if (ack.held() < highest && noProgressFor(window, nowNanos)) {
      long limit = gap ? Math.min(ack.highest(), highest) : highest;
      long end = sendMissing(ack.held() + 1, limit);
      if (end <= limit) {
        next = Math.min(next, end);
      }
      restartTimer(nowNanos);
      timeouts.onResend();
    }
  }

  private void catchUp(boolean served, long nowNanos) {
    boolean continues = served && !backfill.isThrottled(nowNanos);
    if (continues || noProgressFor(timeouts.timeoutNanos(), nowNanos)) {
      restartTimer(nowNanos);
      backfill.send(ack.held() + 1, log.first() - 1, nowNanos);
    }
  }

  /**
   * Resends at most one window of the entries that the peer lacks. Returns the first sequence
   * number that it did not reach.
   */
  private long sendMissing(long from, long limit) {
    long at = from;
    for (long bytes = 0; at <= limit && bytes < windowBytes; ) {
      if (ack.shows(at)) {
        at++;
        continue;
      }
      Frame run = log.piece(at, limit);
      Frame piece = run.slice(at, missingUntil(at, run.last()));
      output.send(peer, piece, true);
      bytes += piece.sizeBytes();
      at = piece.last() + 1;
    }
    return at;
  }

  private long missingUntil(long from, long limit) {
    long end = from;
    while (end < limit && !ack.shows(end + 1)) {
      end++;
    }
    return end;
  }
}
