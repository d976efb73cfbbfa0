package io.picsou.sim.node;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverProtocol;

/**
 * A simulated receiver. It applies delivered entries, and makes them durable after a random delay.
 */
public final class ReceiverNode extends Node<ReceiverProtocol> {
  /** Creates the protocol instance at each start. */
  @FunctionalInterface
  public interface Factory {
    /**
     * Creates the receiver.
     *
     * @param after what was delivered durably
     */
    ReceiverProtocol create(Link link, long after);
  }

  private final Factory factory;
  private long applied;
  private long durable;

  /**
   * The last delivered entry, and the last one that survives a crash. Skipped entries advance
   * neither.
   */
  private long last;

  private long stored;
  private long mostDurable;
  private boolean syncing;

  public ReceiverNode(
      NodeContext context, Peer peer, Link link, boolean correct, long seed, Factory factory) {
    super(context, peer, link, correct, seed);
    this.factory = factory;
  }

  /** Everything up to here was delivered. */
  public long applied() {
    return applied;
  }

  /** Everything up to here was delivered and survives a crash. */
  public long durable() {
    return durable;
  }

  /**
   * Returns the highest position that was ever durable. It is above {@link #durable} after a
   * rollback.
   */
  public long mostDurable() {
    return Math.max(mostDurable, durable);
  }

  /**
   * Kills the process and discards part of its durable entries.
   *
   * @param keptPercent the percentage that remains
   */
  public void rollBack(int keptPercent) {
    crash(true);
    stored = stored * keptPercent / 100;
    onCrash(true);
  }

  @Override
  ReceiverProtocol create() {
    syncing = false;
    return factory.create(link(), stored);
  }

  @Override
  void runApplication() {
    if (protocol().delivered() > applied) {
      context.observer().skipped(this, applied + 1, protocol().delivered());
      applied = protocol().delivered();
      durable = applied;
    }
    while (applied - durable < context.nodeOptions().unsynced()) {
      Frame run = protocol().deliver();
      if (run == null) {
        break;
      }
      context.observer().delivered(this, run);
      applied = run.last();
      last = applied;
    }
    if (!syncing && applied > durable) {
      syncing = true;
      long upTo = applied;
      in(random.nextLong(context.nodeOptions().syncNanos() + 1), () -> synced(upTo));
    }
  }

  @Override
  void onCrash(boolean losesUnsynced) {
    mostDurable = mostDurable();
    stored = losesUnsynced ? stored : last;
    last = stored;
    applied = stored;
    durable = stored;
  }

  private void synced(long upTo) {
    syncing = false;
    durable = upTo;
    stored = upTo;
    protocol().durable(upTo, localNanos());
    settle();
  }
}
