package io.picsou.sim.check;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.ReceiverNode;
import io.picsou.sim.node.SenderNode;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks that once the faults have ended, every correct receiver delivers all entries durably, and
 * every correct sender has QUACKed them.
 */
public final class LivenessChecker extends Checker {
  /** How long a history continues after its faults if the strategy does not guarantee delivery. */
  private static final long GRACE_NANOS = 1_000_000_000;

  /**
   * The time that is allowed in addition to resends. It covers several backfill rounds of three
   * seconds each, and fetch timeouts of half a second.
   */
  private static final long BASE_NANOS = 120_000_000_000L;

  /** The upper limit for any scenario. */
  private static final long MAX_NANOS = 900_000_000_000L;

  private final List<Node<?>> correctNodes;

  /** The nodes before this index are done. Without crashes they stay so, and are not rechecked. */
  private int firstPending;

  LivenessChecker(History history) {
    super(history);
    this.correctNodes = history.nodes().filter(Node::correct).toList();
  }

  /**
   * Returns whether everything that the strategy guarantees has been delivered. Call this only when
   * no replica will crash any more.
   */
  public boolean complete() {
    if (!history.promisesDelivery()) {
      return history.events().nowNanos() >= history.scenario().healAtNanos() + limitNanos();
    }
    while (firstPending < correctNodes.size() && done(correctNodes.get(firstPending))) {
      firstPending++;
    }
    return firstPending == correctNodes.size();
  }

  /**
   * Returns the virtual time after the faults within which everything must be delivered. Each round
   * repairs at most φ entries and one send window of bytes. It needs at most {@code senders +
   * receivers - 1} attempts, each of which waits for at most the maximum reordering window.
   */
  public long limitNanos() {
    if (!history.promisesDelivery()) {
      return GRACE_NANOS;
    }
    Scenario scenario = history.scenario();
    LinkOptions options = history.options();
    long entries = history.log().end();
    long bytes = entries * (EntryCodec.OVERHEAD_BYTES + scenario.workload().maxBytes());
    long rounds = 1 + entries / Math.max(1, options.phi()) + bytes / options.sendWindowBytes();
    List<Link> links = scenario.links();
    Link link = links.get(links.size() - 1);
    int attempts = link.sending().size() + link.receiving().size() - 1;
    long repairNanos = rounds * attempts * options.maxReorderWindow().toNanos();
    // Receivers skip gaps one at a time, in 30 s each, so allow the maximum.
    long skipNanos = history.is(Profile.GAPS) ? MAX_NANOS : 0;
    return Math.min(MAX_NANOS, BASE_NANOS + repairNanos + skipNanos);
  }

  @Override
  public void finish() {
    long seconds = (history.events().nowNanos() - history.scenario().healAtNanos()) / 1_000_000_000;
    require(
        complete(),
        "after %d s of fair network some replicas still lack some of the %d entries:%s",
        seconds,
        history.log().end(),
        correctNodes.stream().map(LivenessChecker::describe).collect(Collectors.joining(",")));
  }

  private static String describe(Node<?> node) {
    return " " + node.peer() + (node.up() ? " at " + progress(node) : " down");
  }

  private boolean done(Node<?> node) {
    return !node.member() || (node.up() && progress(node) >= history.log().end());
  }

  /** Returns a receiver's last durable sequence number, or a sender's QUACK. */
  private static long progress(Node<?> node) {
    return node instanceof ReceiverNode receiver
        ? receiver.durable()
        : ((SenderNode) node).protocol().quacked();
  }
}
