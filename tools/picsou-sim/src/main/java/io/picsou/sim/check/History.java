package io.picsou.sim.check;

import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.net.EventQueue;
import io.picsou.sim.node.CommittedLog;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.ReceiverNode;
import io.picsou.sim.node.SenderNode;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import java.util.List;
import java.util.stream.Stream;

/** A running history, as the checkers see it. The lists of nodes are filled before it starts. */
public record History(
    Scenario scenario,
    EventQueue events,
    CommittedLog log,
    List<SenderNode> senders,
    List<ReceiverNode> receivers) {
  boolean fromMemory() {
    return options().acks() == LinkOptions.Acks.MEMORY;
  }

  LinkOptions options() {
    return scenario.setup().options();
  }

  Strategy strategy() {
    return scenario.setup().strategy();
  }

  /**
   * Returns whether the strategy guarantees delivery. One-shot never does, and leader-to-leader
   * does only if both leaders are correct (docs/protocol.md, section 11).
   */
  boolean promisesDelivery() {
    return switch (strategy()) {
      case OST -> false;
      case LL -> scenario.correct(Peer.sender(0)) && scenario.correct(Peer.receiver(0));
      default -> true;
    };
  }

  boolean is(Profile... profiles) {
    return Stream.of(profiles).anyMatch(profile -> profile == scenario.profile());
  }

  /** All replicas. */
  public Stream<Node<?>> nodes() {
    return Stream.concat(senders.stream(), receivers.stream());
  }

  /** Returns the node that runs a replica. */
  public Node<?> node(Peer peer) {
    return peer.side() == Side.SENDING
        ? senders.get(peer.replica())
        : receivers.get(peer.replica());
  }
}
