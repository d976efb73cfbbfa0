package io.picsou.sim.node;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Protocol;
import java.util.Random;

/**
 * Simulates a replica's process, and drives its protocol as the real driver does. It passes in
 * events with the time of its own clock, sends the outgoing messages, and ticks at the deadline.
 * The process can crash, restart and pause.
 */
public abstract class Node<P extends Protocol> {
  /** The resolution of timers. */
  private static final long GRANULARITY_NANOS = 1_000;

  private static final long NEVER = Long.MAX_VALUE;

  final NodeContext context;
  final Random random;
  private final Peer peer;
  private final boolean correct;
  private Link link;
  private P protocol;
  private SimClock clock;
  private int incarnation;
  private long wakeAtNanos = NEVER;
  private long pausedUntilNanos;
  private boolean dead;

  Node(NodeContext context, Peer peer, Link link, boolean correct, long seed) {
    this.context = context;
    this.peer = peer;
    this.link = link;
    this.correct = correct;
    this.random = new Random(seed);
  }

  /** Which replica it is. */
  public final Peer peer() {
    return peer;
  }

  /**
   * Returns whether it is neither Byzantine nor permanently failed. A correct replica may still
   * restart and pause.
   */
  public final boolean correct() {
    return correct;
  }

  /** The configuration that it runs under, or will when it starts. */
  public final Link link() {
    return link;
  }

  /** Whether it belongs to its cluster under its configuration. */
  public final boolean member() {
    Cluster cluster = peer.side().of(link);
    return peer.replica() < cluster.size();
  }

  /** Whether it is up. */
  public final boolean up() {
    return protocol != null;
  }

  /** The protocol while it is up, null otherwise. */
  public final P protocol() {
    return protocol;
  }

  /** Starts or restarts the process, unless it is running, permanently dead or not a member. */
  public final void start() {
    if (up() || dead || !member()) {
      return;
    }
    incarnation++;
    int drift = context.nodeOptions().driftPpm();
    long offset = random.nextLong() >> 12;
    clock = new SimClock(context.nowNanos(), offset, random.nextInt(2 * drift + 1) - drift);
    wakeAtNanos = NEVER;
    protocol = create();
    context.observer().started(this);
    protocol.tick(localNanos());
    settle();
  }

  /**
   * Kills the process.
   *
   * @param losesUnsynced whether what was not durable is lost
   */
  public final void crash(boolean losesUnsynced) {
    if (up()) {
      protocol = null;
      incarnation++;
      onCrash(losesUnsynced);
      context.observer().stopped(this);
    }
  }

  /** Kills the process permanently. */
  public final void die() {
    crash(true);
    dead = true;
  }

  /**
   * Applies a configuration, unless the node already has a later one. A replica that joins its
   * cluster starts. One that leaves it stops, and keeps its durable state.
   */
  public final void reconfigure(Link next) {
    if (Epochs.of(link).isNewerThan(Epochs.of(next)) || link.equals(next)) {
      return;
    }
    boolean joins = !member();
    link = next;
    if (!member()) {
      crash(true);
    } else if (joins) {
      start();
    } else if (up()) {
      protocol.reconfigure(next, localNanos());
      settle();
    }
  }

  /** Handles a message, or drops it if the process is down. */
  public final void receive(Envelope in) {
    if (!up()) {
      return;
    }
    if (paused()) {
      context.events().at(pausedUntilNanos, () -> receive(in));
      return;
    }
    context.observer().received(this, in);
    protocol.handle(in, localNanos());
    settle();
  }

  /** Reports that part of a message has arrived, as the transport does. */
  public final void arriving(Peer from) {
    if (up() && !paused() && from.replica() < from.side().of(link).size()) {
      protocol.arriving(from, localNanos());
      settle();
    }
  }

  /** Stops the process for a while, as a garbage collector does. */
  public final void pause(long nanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, context.nowNanos() + nanos);
  }

  /** Ends a pause. */
  public final void resume() {
    pausedUntilNanos = context.nowNanos();
  }

  /** Moves its clock forward at once. */
  public final void jumpClock(long nanos) {
    if (up()) {
      clock.jump(nanos);
      settle();
    }
  }

  /** Creates a protocol instance from the durable state. */
  abstract P create();

  /** Moves entries between the application and the protocol. */
  abstract void runApplication();

  /** Discards the state that does not survive a crash. */
  abstract void onCrash(boolean losesUnsynced);

  final long localNanos() {
    return clock.local(context.nowNanos());
  }

  /** Schedules an action. A crash cancels it, and a pause delays it. */
  final void in(long nanos, Runnable action) {
    int scheduledIn = incarnation;
    context.events().in(nanos, () -> runInIncarnation(scheduledIn, action));
  }

  /**
   * Runs the application, sends the output and schedules the next tick. Call this after every input
   * to the protocol.
   */
  final void settle() {
    runApplication();
    for (Envelope out = protocol.poll(); out != null; out = protocol.poll()) {
      context.observer().sent(this, out);
      context.wire().send(peer, out);
    }
    for (Evidence found = protocol.pollEvidence(); found != null; found = protocol.pollEvidence()) {
      context.observer().accused(this, found);
    }
    context.observer().settled(this);
    scheduleWake();
  }

  private void runInIncarnation(int scheduledIn, Runnable action) {
    if (incarnation != scheduledIn) {
      return;
    }
    if (paused()) {
      context.events().at(pausedUntilNanos, () -> runInIncarnation(scheduledIn, action));
    } else {
      action.run();
    }
  }

  private void scheduleWake() {
    long deadline = protocol.nextDeadlineNanos();
    if (deadline == Long.MAX_VALUE) {
      return;
    }
    long at = Math.max(clock.virtual(deadline), context.nowNanos() + GRANULARITY_NANOS);
    if (at < wakeAtNanos) {
      wakeAtNanos = at;
      in(at - context.nowNanos(), () -> wake(at));
    }
  }

  private void wake(long plannedNanos) {
    if (plannedNanos == wakeAtNanos) {
      wakeAtNanos = NEVER;
      protocol.tick(localNanos());
      settle();
    }
  }

  private boolean paused() {
    return pausedUntilNanos > context.nowNanos();
  }
}
