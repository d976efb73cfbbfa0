package io.picsou.sim.experiment;

import io.picsou.core.cluster.Tally;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Protocol;
import io.picsou.core.protocol.Side;
import io.picsou.sim.experiment.Channel.Batch;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * One replica in an experiment. It drives a protocol instance between the application and the
 * connections, as the real endpoint does. It models a single thread, so CPU time spent on one
 * message delays the following ones.
 */
abstract class ExperimentNode<P extends Protocol> {
  /** The resolution of timers. */
  private static final long GRANULARITY_NANOS = 1_000;

  final ExperimentContext context;
  final P protocol;
  private final Peer self;
  private final Channel[] channels;
  private final ArrayDeque<Batch> withheld = new ArrayDeque<>();
  private long queuedBytes;
  private long busyUntilNanos;
  private long wakeAtNanos = Long.MAX_VALUE;
  private long dropped;
  private long stalledUntilNanos;

  /**
   * @param protocol null for a crashed replica, to which no other replica has a connection
   */
  ExperimentNode(ExperimentContext context, Peer self, P protocol) {
    this.context = context;
    this.self = self;
    this.protocol = protocol;
    this.channels = new Channel[context.peers().size()];
    for (int i = 0; i < channels.length; i++) {
      channels[i] = new Channel(context.testbed().batching(), this, context.peers().get(i));
    }
  }

  final boolean crashed() {
    return protocol == null;
  }

  final Peer self() {
    return self;
  }

  final void start() {
    if (!crashed()) {
      protocol.tick(now());
      settle();
    }
  }

  /**
   * Handles a batch. Batches from senders are withheld while this replica is congested, which
   * applies backpressure to those senders.
   */
  final void receive(Peer from, Batch batch) {
    if (postponed(() -> receive(from, batch))) {
      return;
    }
    if (from.side() == Side.SENDING && (!withheld.isEmpty() || congested())) {
      withheld.add(batch);
    } else {
      process(batch);
      settle();
    }
  }

  private void process(Batch batch) {
    for (Envelope message : batch.messages()) {
      busy(context.testbed().costs().nanosPerMessage());
      protocol.handle(
          new Envelope(batch.channel().from().self(), message.epochs(), message.message()), now());
      drain();
    }
    confirm(batch);
  }

  private void confirm(Batch batch) {
    if (batch.carriesEntries()) {
      long delay = Math.max(0, busyUntilNanos - now());
      context.confirm(batch, self, delay);
    }
  }

  /** Handles the confirmation that the other end has processed a batch. */
  final void confirmed(Batch batch) {
    if (postponed(() -> confirmed(batch))) {
      return;
    }
    batch.channel().onConfirmed(batch, now());
    processWithheld();
    settle();
  }

  private void processWithheld() {
    while (!withheld.isEmpty() && !congested()) {
      process(withheld.poll());
    }
  }

  /** Moves entries between the application and the protocol. */
  abstract void runApplication();

  /**
   * Runs the application, sends the output and schedules the next tick. Call this after every input
   * to the protocol.
   */
  final void settle() {
    runApplication();
    drain();
    scheduleWake();
  }

  /** Queues the protocol's outgoing messages on their connections. */
  final void drain() {
    for (Envelope out = protocol.poll(); out != null; out = protocol.poll()) {
      busy(context.testbed().costs().nanosPerMessage());
      if (!context.node(out.peer()).crashed()) {
        context.send(self, out);
      }
    }
    while (protocol.pollEvidence() != null) {
      // Experiments ignore evidence.
    }
  }

  final void enqueue(Envelope out) {
    channels[context.index(out.peer())].add(out, now());
  }

  /** Reports that part of a batch has arrived, as the transport does. */
  final void arriving(Peer from) {
    if (!crashed() && now() >= stalledUntilNanos) {
      protocol.arriving(from, now());
      settle();
    }
  }

  private void scheduleWake() {
    wakeAt(protocol.nextDeadlineNanos());
  }

  private void wakeAt(long deadlineNanos) {
    if (deadlineNanos == Long.MAX_VALUE) {
      return;
    }
    long at = Math.max(deadlineNanos, now() + GRANULARITY_NANOS);
    if (at < wakeAtNanos) {
      wakeAtNanos = at;
      later(at - now(), now -> wake(at));
    }
  }

  private void wake(long plannedNanos) {
    if (plannedNanos == wakeAtNanos && !postponed(() -> wake(plannedNanos))) {
      wakeAtNanos = Long.MAX_VALUE;
      protocol.tick(now());
      processWithheld();
      settle();
    }
  }

  /** Stalls this machine. Incoming batches and timers wait until the stall ends. */
  final void stall(long untilNanos) {
    // A stall is never shortened, because new work would then overtake postponed work.
    stalledUntilNanos = Math.max(stalledUntilNanos, untilNanos);
  }

  private boolean postponed(Runnable work) {
    boolean stalled = now() < stalledUntilNanos;
    if (stalled) {
      context.events().at(stalledUntilNanos, work);
    }
    return stalled;
  }

  /** Returns whether to pause for slow receivers, by the same rule as the real endpoint. */
  final boolean congested() {
    Tally slow = new Tally(context.receiving());
    Tally waitedFor = new Tally(context.receiving());
    for (Channel channel : channels) {
      if (channel.congested() && channel.to().side() == Side.RECEIVING) {
        slow.add(channel.to().replica());
        boolean leftBehind =
            self.side() == Side.RECEIVING && context.isPicsou() && channel.isPersistentlySlow();
        if (channel.worthAPause(now()) && !leftBehind) {
          waitedFor.add(channel.to().replica());
          wakeAt(channel.deadlineNanos(now()));
        }
      }
    }
    return waitedFor.isWorthAPause() || slow.stake() > context.toleratedSlowStake();
  }

  final void busy(double nanos) {
    busyUntilNanos = Math.max(now(), busyUntilNanos) + (long) nanos;
  }

  final long busyUntilNanos() {
    return busyUntilNanos;
  }

  final long now() {
    return context.events().nowNanos();
  }

  final void later(long nanos, LongConsumer action) {
    context.events().in(nanos, () -> action.accept(now()));
  }

  final void transmit(Batch batch) {
    context.transmit(self, batch);
  }

  /** Returns whether the shared buffer pool has room for this many more bytes. */
  final boolean poolHasRoom(int bytes) {
    return queuedBytes + bytes <= context.poolBytes();
  }

  final void queued(int bytes) {
    queuedBytes += bytes;
  }

  final void dropped() {
    dropped++;
  }

  /** Returns the number of messages with entries that were dropped at a full queue. */
  final long drops() {
    return dropped;
  }
}
