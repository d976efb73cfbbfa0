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
 * Sends one replica's log to the members of a receiving cluster, and tracks their positions.
 * Selected members each get the whole log as a {@link PeerStream}, and all members are probed when
 * there is no progress. As in Picsou, a quorum's acknowledgments free the window, so a member that
 * is down blocks no other. It is backfilled when it returns.
 */
final class Fanout {
  /** Sends messages to members. */
  interface Output {
    void send(int member, Frame frame, boolean resend);

    void probe(int member);
  }

  /** How soon a member may fetch another chunk if it has made no progress since the last one. */
  static final long FETCH_PAUSE_NANOS = 100_000_000;

  /**
   * The bytes that a member has recently fetched. They are limited, so that a Byzantine member
   * cannot cause unbounded work.
   */
  private static final class FetchQuota {
    long held = -1;
    long sinceNanos;
    long bytes;
  }

  private final Output output;

  /**
   * It also retains entries for members that are being backfilled, because their backfill would
   * otherwise never end.
   */
  private final SentLog log;

  private final CongestionWindow window;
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

  /**
   * Whether the initial probe is scheduled. It finds members that were already lagging before this
   * replica started.
   */
  private boolean started;

  /**
   * @param peers the number of replicas to which each member acknowledges
   * @param after entries up to this one need not be sent
   * @param streamed selects the members that get the log as a stream
   */
  Fanout(
      Cluster cluster,
      int peers,
      LinkOptions options,
      long after,
      IntPredicate streamed,
      Output output) {
    this.output = output;
    this.log = new SentLog(options, after);
    this.window = new CongestionWindow(peers, options);
    boolean fromMemory = options.acks() == LinkOptions.Acks.MEMORY;
    this.members = new ReceiverProgress[cluster.size()];
    Arrays.setAll(members, id -> new ReceiverProgress(options, 0));
    this.quacks =
        new QuackTracker(cluster, fromMemory, true, after, members, log, cluster.quackStake());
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
        streams[id] =
            new PeerStream(id, options.sendWindowBytes(), log, backfills[id], timeouts, output);
      }
    }
  }

  /** Returns whether to pause for members that lag far behind. */
  boolean isPaused(long nowNanos) {
    this.nowNanos = nowNanos;
    return laggards.pauseEndNanos(nowNanos) != Long.MAX_VALUE;
  }

  /** Appends a run; false if the window is full. */
  boolean append(Frame run, long nowNanos) {
    if (!log.fits(run, window.bytes())) {
      return false;
    }
    log.append(run, nowNanos);
    window.onOffered(run.sizeBytes());
    timeouts.onOffered(run.last(), nowNanos);
    for (PeerStream stream : streams) {
      if (stream != null) {
        stream.pump(nowNanos);
      }
    }
    release(durableAtAll(), nowNanos);
    probes.onOffered(nowNanos, timeouts.timeoutNanos());
    return true;
  }

  /** Handles a member's acknowledgment. Returns false if it was ignored as stale. */
  boolean onAck(int member, Ack ack, long nowNanos) {
    long before = quacks.quacked() + quacks.arrived() + durableAtAll();
    if (!quacks.onAck(member, ack, nowNanos)) {
      // An early probe reveals whether the member has rolled back.
      probes.onOffered(nowNanos, timeouts.timeoutNanos());
      return false;
    }
    timeouts.onArrived(quacks.arrived(), nowNanos);
    long durableAtAll = durableAtAll();
    if (quacks.quacked() + quacks.arrived() + durableAtAll > before) {
      probes.onProgress(nowNanos, timeouts.timeoutNanos(), durableAtAll >= log.offered());
    }
    release(durableAtAll, nowNanos);
    laggards.onAck(member, nowNanos);
    if (streams[member] == null) {
      backfills[member].onAcknowledged(ack.held());
    } else {
      streams[member].onAck(ack, nowNanos);
    }
    return true;
  }

  /** Answers a fetch, unless the member has used up its quota. */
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

  /** Returns the QUACK, limited to the end of this replica's log. */
  long quacked() {
    return Math.min(quacks.quacked(), log.offered());
  }

  /**
   * All entries up to this one have reached a quorum. It may be past the end of this replica's log.
   */
  long arrived() {
    return quacks.arrived();
  }

  long timeoutNanos() {
    return timeouts.timeoutNanos();
  }

  /**
   * Returns the entries from {@code from} to the end of their run, or null if they are not held.
   */
  Frame piece(long from) {
    return log.piece(from, log.offered());
  }

  long historyWanted() {
    return backfill.historyWanted();
  }

  void history(Frame run) {
    backfill.history(run);
  }

  /** Returns the sequence number up to which every member has all entries durably. */
  private long durableAtAll() {
    long min = Long.MAX_VALUE;
    for (int member = 0; member < streams.length; member++) {
      min = Math.min(min, members[member].ack().durable());
    }
    return min;
  }

  private void release(long neededAfter, long nowNanos) {
    log.release(
        quacked(),
        neededAfter,
        run -> window.onQuacked(run.frame().sizeBytes(), run.offeredAtNanos(), nowNanos));
  }
}
