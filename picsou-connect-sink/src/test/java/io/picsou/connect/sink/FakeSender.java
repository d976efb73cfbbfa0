package io.picsou.connect.sink;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A sender that accepts entries until its window and its queue are full. The test sets the
 * acknowledgments and the receivers' requests for old entries.
 */
final class FakeSender implements Sender {
  final List<Long> replayed = new ArrayList<>();

  /** The entries reported as missing from the topic, with the snapshot starts after them. */
  final Map<Long, long[]> gone = new TreeMap<>();

  long window = Long.MAX_VALUE;
  long queue;
  long after;
  long offered;
  long quacked;
  long wanted;
  long wantedTo;

  /** Up to this entry, the receiver requests the next entry as soon as it has the previous one. */
  long requestsUpTo;

  private long given;
  boolean connected;
  boolean closed;
  Throwable failure;
  boolean isProgressing;
  LogFingerprint fingerprint = LogFingerprint.UNKNOWN;

  FakeSender openedAt(long after) {
    this.after = after;
    offered = after;
    quacked = after;
    closed = false;
    return this;
  }

  @Override
  public boolean offer(Frame run, Duration timeout) {
    if (closed || failure != null) {
      throw new IllegalStateException("sender 0 is closed");
    }
    if (run.first() != offered + 1 && (run.first() <= offered || !run.isStart())) {
      throw new IllegalArgumentException(run + " offered after " + offered);
    }
    if (run.last() - quacked - queue > window) {
      return false;
    }
    offered = run.last();
    return true;
  }

  @Override
  public void identifyLog(LogFingerprint announced) {
    fingerprint = announced;
  }

  @Override
  public long taken() {
    return offered - quacked <= window ? offered : quacked + window;
  }

  @Override
  public long quacked() {
    return quacked;
  }

  /** Has a receiver ask for old entries. */
  void requestHistory(long first, long last) {
    wanted = first;
    wantedTo = last;
  }

  @Override
  public long historyWanted() {
    return wanted;
  }

  @Override
  public long awaitHistoryWanted(Duration timeout) {
    if (wanted == 0 && given < requestsUpTo && !timeout.isZero()) {
      requestHistory(given + 1, given + 1);
    }
    return wanted;
  }

  @Override
  public void history(Frame run) {
    given = run.last();
    for (long sequence = run.first(); sequence <= run.last(); sequence++) {
      if (sequence == wanted) {
        replayed.add(sequence);
        wanted = sequence < wantedTo ? sequence + 1 : 0;
      }
    }
  }

  @Override
  public void historyGone(long sequence, long... starts) {
    gone.put(sequence, starts);
    wanted = 0;
  }

  @Override
  public Throwable failure() {
    return failure;
  }

  @Override
  public String connectivityProblem() {
    return connected ? null : "the sender reaches too few receivers";
  }

  @Override
  public String status() {
    return "receiver 1: connection refused";
  }

  @Override
  public void declareEnd(boolean hasEnded) {}

  @Override
  public String unconfirmedEnd() {
    return null;
  }

  @Override
  public boolean isProgressing() {
    return isProgressing;
  }

  @Override
  public void close() {
    closed = true;
  }
}
