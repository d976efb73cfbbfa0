package io.picsou.core.multipath;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.quack.Quorum;
import io.picsou.core.schedule.Schedule;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides which sender owns each run, and passes this sender's runs to the {@link PathScheduler}
 * (docs/protocol.md, section 6, rule 3). A sender that falls too far behind the others is avoided,
 * and they share its runs. Senders exchange no messages: each one decides from the acknowledgments
 * that it sees. Not thread-safe.
 */
public final class Dispatcher {
  /** Deadlines are checked this many times per reordering window. */
  static final int CHECKS_PER_WINDOW = 8;

  /** A check visits every run, so with very many runs the checks are this far apart for each. */
  static final long NANOS_PER_RUN = 2_000;

  /**
   * A sender is too slow if it leaves less than this share of the throughput that its crash would.
   */
  static final double MIN_THROUGHPUT = 0.8;

  /** After this many owners have lost a run, every sender sends it, which bounds its delay. */
  static final int MAX_LOSSES = 3;

  /** A run that is not QUACKed. It is kept after it has arrived, because receivers may lose it. */
  private static final class Run {
    final long first;
    final long last;
    final int bytes;
    final long stripe;

    /** The owner's position in the stripe's succession, which repeats. */
    int attempt = -1;

    /** How many owners have missed its deadline. */
    int losses;

    Sender owner;

    /**
     * Since when it has been due, which means that the other senders have nothing older to send.
     */
    long sinceNanos;

    /** A new successor is not blamed for a run, because it may not know yet that it is one. */
    boolean ownerKnows;

    boolean due;
    boolean arrived;
    boolean credited;

    Run(Frame frame, long stripe) {
      this.first = frame.first();
      this.last = frame.last();
      this.bytes = frame.sizeBytes();
      this.stripe = stripe;
    }
  }

  private static final class Sender {
    final int id;
    final Backoff backoff = new Backoff();
    boolean avoided;

    /** Whether any receiver reported its data at the last check. */
    boolean active;

    /** When it would have delivered its last run at the slowest pace that is tolerated. */
    long paceNanos = Long.MIN_VALUE;

    /** Its oldest run that had not arrived at the last check, or null. */
    Run oldest;

    /** Whether it has been holding up the link since an earlier check. */
    boolean blocking;

    Sender(int id) {
      this.id = id;
    }
  }

  private final Cluster cluster;
  private final int receivers;
  private final Schedule schedule;
  private final int stripeVersion;
  private final long sendWindowBytes;
  private final Feedback feedback;
  private final PathScheduler paths;
  private final Sender[] senders;
  private final Sender self;
  private final Quorum quorum;
  private final ArrayDeque<Run> runs = new ArrayDeque<>();
  private long nextCheckNanos = Long.MIN_VALUE;
  private long newestArrivalNanos = Long.MIN_VALUE;
  private long liveStake;

  /** Whether an acknowledgment has arrived since the last check. */
  private boolean unchecked;

  public Dispatcher(
      Link link,
      int self,
      int stripeVersion,
      long sendWindowBytes,
      Feedback feedback,
      PathScheduler paths) {
    this.cluster = link.sending();
    this.receivers = link.receiving().size();
    this.schedule = new Schedule(link);
    this.stripeVersion = stripeVersion;
    this.sendWindowBytes = sendWindowBytes;
    this.feedback = feedback;
    this.paths = paths;
    this.senders = new Sender[cluster.size()];
    Arrays.setAll(senders, Sender::new);
    this.self = senders[self];
    this.quorum = new Quorum(cluster);
    this.liveStake = cluster.totalStake();
  }

  /** Assigns the next run of the log, and sends it if this sender owns it. */
  public void onOffered(Frame frame, long stripe, long nowNanos) {
    if (frame.last() > feedback.quacked()) {
      Run run = new Run(frame, stripe);
      runs.add(run);
      passOn(run, nowNanos);
      // The clock's origin is arbitrary, so the first check is scheduled here.
      nextCheckNanos = Math.max(nextCheckNanos, nowNanos);
      paths.send(nowNanos);
    }
  }

  /**
   * Acts on a receiver's acknowledgment.
   *
   * @param backlog whether the log has entries that this sender had no room for
   */
  public void onAck(int receiver, boolean backlog, long nowNanos) {
    paths.onAck(receiver, nowNanos);
    while (!runs.isEmpty() && runs.peek().last <= feedback.quacked()) {
      credit(runs.poll(), nowNanos);
    }
    unchecked = true;
    tick(backlog, nowNanos);
  }

  /** Returns when {@link #tick} is due. */
  public long deadlineNanos() {
    return (unchecked && !runs.isEmpty()) || paths.isPaced() ? nextCheckNanos : Long.MAX_VALUE;
  }

  /** Checks the deadlines if that is due, and sends what the windows have room for. */
  public void tick(boolean backlog, long nowNanos) {
    if (nowNanos >= nextCheckNanos) {
      unchecked = false;
      nextCheckNanos =
          nowNanos
              + Math.max(paths.reorderNanos() / CHECKS_PER_WINDOW, runs.size() * NANOS_PER_RUN);
      paths.detectLosses(nowNanos);
      updateSenders(nowNanos);
      reassignOverdueRuns(nowNanos);
      markBlockingSenders(backlog, nowNanos);
    }
    paths.send(nowNanos);
  }

  public List<Integer> avoidedSenders() {
    return IntStream.range(0, senders.length).filter(id -> senders[id].avoided).boxed().toList();
  }

  private void updateSenders(long nowNanos) {
    for (Sender sender : senders) {
      sender.oldest = null;
      sender.active = feedback.isActive(sender.id, nowNanos);
      // An avoided sender keeps sending its stripes, so one that no receiver hears is still down.
      if (sender.avoided && !sender.backoff.isRunning(nowNanos) && sender.active) {
        sender.avoided = false;
      }
    }
    liveStake = cluster.stakeOf(id -> !senders[id].avoided);
    for (Run run : runs) {
      run.arrived = feedback.hasArrived(run.first, run.last);
      if (run.owner.oldest == null && run.arrived) {
        credit(run, nowNanos);
      } else if (run.owner.oldest == null) {
        run.owner.oldest = run;
      }
    }
  }

  private void credit(Run run, long nowNanos) {
    if (!run.credited) {
      run.credited = true;
      newestArrivalNanos = Math.max(newestArrivalNanos, run.sinceNanos);
      run.owner.paceNanos = Math.min(nowNanos, startNanos(run) + allowanceNanos(run, run.bytes, 0));
    }
    run.sinceNanos = nowNanos;
  }

  /**
   * Returns when the owner should have started to send a run. A sender that holds up the link also
   * delays new runs, so they must not restart its clock.
   */
  private static long startNanos(Run run) {
    return run.owner.blocking ? run.owner.paceNanos : Math.max(run.owner.paceNanos, run.sinceNanos);
  }

  /** Returns how long a sender may take for some bytes, before the others are faster without it. */
  private long allowanceNanos(Run run, long bytes, long unusedBytes) {
    Sender sender = run.owner;
    double others = Math.max(cluster.stake(self.id), liveStake - cluster.stake(sender.id));
    double share = Math.max(1, (double) cluster.stake(self.id) / cluster.stake(sender.id));
    double tolerance = share * liveStake / others / MIN_THROUGHPUT;
    return paths.transferNanos(bytes, tolerance * (bytes + unusedBytes) / bytes, run.sinceNanos);
  }

  private void reassignOverdueRuns(long nowNanos) {
    // The median keeps one fast sender from taking over from all others.
    long median = quorum.reached(id -> firstOutstanding(senders[id]), liveStake - liveStake / 2);
    long own = paths.firstOutstanding();
    long timeoutNanos = Math.max(paths.timeoutNanos(), paths.oldestAgeNanos(nowNanos));
    long[] queuedBytes = new long[senders.length];
    long bytesBefore = 0;
    for (Run run : runs) {
      Sender owner = run.owner;
      // Near the end of the send window, the owner may have had no room to read the run.
      boolean readable = bytesBefore <= sendWindowBytes / 2 || run.first <= feedback.firstMissing();
      bytesBefore += run.bytes;
      if (run.arrived) {
        continue;
      } else if (owner.avoided) {
        passOn(run, nowNanos);
        continue;
      }
      // An active owner may be busy with older runs that it has inherited since.
      run.due = owner.active ? run.last < own && run.first <= median : run.last < own || run.due;
      if (!run.due || !readable || !feedback.isVisible(run.first)) {
        run.sinceNanos = nowNanos;
        continue;
      }
      queuedBytes[owner.id] += run.bytes;
      long deadline = deadlineOf(run, queuedBytes[owner.id], timeoutNanos);
      if (nowNanos - deadline > 0 && feedback.isLost(run.first, run.last, deadline)) {
        if (run.ownerKnows && owner != self) {
          owner.backoff.start(nowNanos);
          owner.avoided = true;
        }
        run.losses++;
        owner.blocking = false;
        queuedBytes[owner.id] -= run.bytes;
        passOn(run, nowNanos);
      }
    }
  }

  /**
   * Returns when a run counts as lost. Its owner gets two timeouts, so that it can try a second
   * path.
   *
   * @param queuedBytes the owner's bytes up to the end of this run that have not arrived
   */
  private long deadlineOf(Run run, long queuedBytes, long timeoutNanos) {
    long allowedNanos = 2 * timeoutNanos;
    boolean overtaken = newestArrivalNanos >= run.sinceNanos + timeoutNanos;
    if (run.owner.active || !overtaken) {
      // A run with few entries cannot use all paths.
      long unusedBytes = (long) run.bytes * (receivers - 1) / (run.last - run.first + 1);
      allowedNanos += allowanceNanos(run, queuedBytes, unusedBytes);
    }
    return Math.max(startNanos(run) + allowedNanos, run.sinceNanos + paths.rttNanos());
  }

  private void markBlockingSenders(boolean backlog, long nowNanos) {
    for (Sender sender : senders) {
      Run oldest = sender.oldest;
      if (oldest != null) {
        sender.paceNanos = startNanos(oldest);
      }
      sender.blocking =
          backlog && oldest != null && nowNanos - oldest.sinceNanos > paths.rttNanos();
    }
  }

  private static long firstOutstanding(Sender sender) {
    if (sender.avoided) {
      return 0;
    }
    return sender.oldest == null ? Long.MAX_VALUE : sender.oldest.first;
  }

  /** Gives a run to the next sender in its succession that is not avoided. This one never is. */
  private void passOn(Run run, long nowNanos) {
    run.due = false;
    run.attempt++;
    run.ownerKnows = run.attempt == 0;
    run.owner = senders[schedule.sender(run.stripe)];
    if (run.losses >= MAX_LOSSES) {
      run.owner = self;
    } else if (run.attempt > 0 || run.owner.avoided) {
      int[] order =
          stripeVersion == 1 ? schedule.rotation(run.stripe) : schedule.succession(run.stripe);
      run.owner = senders[order[run.attempt % order.length]];
      while (run.owner.avoided) {
        // All senders agree about one that has stayed inactive beyond its backoff.
        run.ownerKnows &= !run.owner.backoff.isRunning(nowNanos);
        run.owner = senders[order[++run.attempt % order.length]];
      }
    }
    run.sinceNanos = nowNanos;
    if (run.owner == self) {
      int receiver = (schedule.receiver(run.stripe) + run.attempt) % receivers;
      paths.add(run.first, run.last, receiver, /* resend= */ run.attempt > 0);
    }
  }
}
