package io.picsou.core.baseline;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.LogGaps;
import io.picsou.core.gc.SentLog;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.quack.Backfill;
import io.picsou.core.quack.ProbeTimer;
import io.picsou.core.quack.QuackTracker;
import io.picsou.core.quack.ReceiverProgress;
import io.picsou.core.quack.SlowReceiverThrottle;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * One replica's copy of the log and where the members of a receiving cluster are in it. Some of
 * them get the whole log as a stream each; all are probed when nothing moves. As in Picsou, room is
 * made by a quorum, so that a member that is down stops nobody; it is helped from history when it
 * is back.
 */
final class Fanout {
  /** Where messages to members go. */
  interface Output {
    void send(int member, Frame frame, boolean resend);

    void probe(int member);
  }

  /** How soon a member may ask for another chunk when the last one did not help. */
  static final long FETCH_PAUSE_NANOS = 100_000_000;

  /** What a member got that asks, so that a liar cannot make this replica work for ever. */
  private static final class FetchQuota {
    long held = -1;
    long sinceNanos;
    long bytes;
  }

  /** Entries that everyone sends belong to no turn. */
  private static final long NO_STRIPE = 0;

  private final Output output;

  /** Retains entries for members that need history, too, or history is resent without end. */
  private final SentLog log;

  private final ReceiverProgress[] members;
  private final QuackTracker quacks;
  private final Backfill backfill;
  private final Backfill.Stream[] backfills;
  private final StreamTimeouts timeouts;
  private final ProbeTimer probes;
  private final SlowReceiverThrottle laggards;
  private final PeerStream[] streams;
  private final FetchQuota[] quotas;

  private long nowNanos;

  /** Whether members were or will be asked where they are: they may have been left behind. */
  private boolean started;

  /**
   * @param peers how many replicas each member tells what it has
   * @param after everything up to this sequence needs no sending
   * @param streamed who gets the log as a stream
   */
  Fanout(
      Cluster cluster,
      int peers,
      LinkOptions options,
      long after,
      IntPredicate streamed,
      Output output) {
    this.output = output;
    this.log = new SentLog(peers, options, after);
    boolean fromMemory = options.acks() == LinkOptions.Acks.MEMORY;
    this.members = new ReceiverProgress[cluster.size()];
    Arrays.setAll(members, id -> new ReceiverProgress(options, 0));
    this.quacks = new QuackTracker(cluster, fromMemory, true, after, members, log);
    this.backfill = new Backfill(log, new LogGaps(), options);
    this.backfills = new Backfill.Stream[members.length];
    this.timeouts = new StreamTimeouts(options);
    this.probes = new ProbeTimer(options.maxReorderWindow().toNanos());
    this.laggards = new SlowReceiverThrottle(quacks, options.retentionBytes());
    this.streams = new PeerStream[members.length];
    this.quotas = new FetchQuota[members.length];
    for (int id = 0; id < streams.length; id++) {
      int member = id;
      backfills[id] =
          backfill.new Stream(frames -> frames.forEach(frame -> output.send(member, frame, true)));
      quotas[id] = new FetchQuota();
      if (streamed.test(id)) {
        long window = options.sendWindowBytes();
        streams[id] = new PeerStream(id, window, log, backfills[id], timeouts, output);
      }
    }
  }

  /** Whether to wait for members that have fallen far behind. */
  boolean isPaused(long nowNanos) {
    this.nowNanos = nowNanos;
    return laggards.pauseEndNanos(nowNanos) != Long.MAX_VALUE;
  }

  /** Appends a run; false if the window is full. */
  boolean append(Frame run, long nowNanos) {
    if (!log.fits(run)) {
      return false;
    }
    log.append(run, NO_STRIPE, nowNanos);
    timeouts.onOffered(run.last(), nowNanos);
    for (PeerStream stream : streams) {
      if (stream != null) {
        stream.pump(nowNanos);
      }
    }
    log.release(quacked(), durableAtAll(), nowNanos);
    probes.onOffered(nowNanos, timeouts.timeoutNanos());
    return true;
  }

  /** Takes in what a member has; false if that is older than what it said before. */
  boolean onAck(int member, Ack ack, long nowNanos) {
    long before = quacks.quacked() + quacks.arrived() + durableAtAll();
    if (!quacks.onAck(member, ack, nowNanos)) {
      probes.onOffered(nowNanos, timeouts.timeoutNanos()); // soon tell whether it has rolled back
      return false;
    }
    timeouts.onArrived(quacks.arrived(), nowNanos);
    long durableAtAll = durableAtAll();
    if (quacks.quacked() + quacks.arrived() + durableAtAll > before) {
      probes.onProgress(nowNanos, timeouts.timeoutNanos(), durableAtAll >= log.offered());
    }
    log.release(quacked(), durableAtAll, nowNanos);
    laggards.onAck(member, nowNanos);
    if (streams[member] == null) {
      backfills[member].onAcknowledged(ack.held());
    } else {
      streams[member].onAck(ack, nowNanos);
    }
    return true;
  }

  /** Answers a request, as far as the member has not had its share of late. */
  void onFetch(int member, Message.Fetch fetch, long nowNanos) {
    FetchQuota quota = quotas[member];
    if (fetch.ack().held() > quota.held || nowNanos - quota.sinceNanos >= FETCH_PAUSE_NANOS) {
      quota.held = fetch.ack().held();
      quota.sinceNanos = nowNanos;
      quota.bytes = 0;
    }
    long last = Math.min(fetch.last(), log.offered());
    if (quota.bytes < backfill.chunkBytes() && fetch.first() <= last) {
      timeouts.onResend();
      quota.bytes += backfills[member].send(fetch.first(), last, nowNanos);
    }
  }

  void tick(long nowNanos) {
    this.nowNanos = nowNanos;
    if (!started) {
      started = true;
      probes.onOffered(nowNanos, timeouts.timeoutNanos());
    }
    if (probes.isDue(nowNanos)) {
      for (int member = 0; member < streams.length; member++) {
        output.probe(member);
      }
      probes.onSent(nowNanos);
    }
  }

  long nextDeadlineNanos() {
    return Math.min(probes.nextNanos(), laggards.pauseEndNanos(nowNanos));
  }

  long offered() {
    return log.offered();
  }

  /** The highest contiguous QUACK, within what this replica has. */
  long quacked() {
    return Math.min(quacks.quacked(), log.offered());
  }

  /** Everything up to here has arrived at a quorum; may lie beyond what this replica has. */
  long arrived() {
    return quacks.arrived();
  }

  long timeoutNanos() {
    return timeouts.timeoutNanos();
  }

  /** The longest piece from a sequence on that lies in one run, or null. */
  Frame piece(long from) {
    return log.piece(from, log.offered());
  }

  long historyWanted() {
    return backfill.historyWanted();
  }

  void history(Frame run) {
    backfill.history(run);
  }

  /** What every member has for good. */
  private long durableAtAll() {
    long min = Long.MAX_VALUE;
    for (int member = 0; member < streams.length; member++) {
      min = Math.min(min, members[member].ack().durable());
    }
    return min;
  }
}
