package io.picsou.sim;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.picsou.PicsouSender;
import io.picsou.core.protocol.AckQuorum;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.core.protocol.SenderProtocol;
import io.picsou.core.protocol.Side;
import io.picsou.sim.byzantine.ReceiverBehavior;
import io.picsou.sim.byzantine.SenderBehavior;
import io.picsou.sim.node.NodeContext;
import io.picsou.sim.node.ReceiverNode;
import io.picsou.sim.node.SenderNode;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Scenario;
import java.util.Random;

/**
 * Creates the simulated replicas of a scenario. Each gets a new protocol instance whenever it
 * starts. That of a Byzantine replica is wrapped, so that its messages are rewritten.
 */
final class NodeFactory {
  private final Scenario scenario;

  NodeFactory(Scenario scenario) {
    this.scenario = scenario;
  }

  SenderNode sender(NodeContext context, Peer peer, long seed) {
    Random random = new Random(~seed);
    return new SenderNode(
        context,
        peer,
        configuredLink(peer),
        scenario.correct(peer),
        seed,
        (link, after) -> senderProtocol(link, peer, after, random));
  }

  ReceiverNode receiver(NodeContext context, Peer peer, long seed) {
    Random random = new Random(~seed);
    return new ReceiverNode(
        context,
        peer,
        configuredLink(peer),
        scenario.correct(peer),
        seed,
        (link, durable) -> receiverProtocol(link, peer, durable, random));
  }

  private SenderProtocol senderProtocol(Link link, Peer peer, long after, Random random) {
    SenderProtocol protocol =
        scenario.hasQuorumOfOne(peer)
            ? new PicsouSender(link, peer.replica(), options(), after, AckQuorum.ONE)
            : scenario.setup().strategy().sender(link, peer.replica(), options(), after);
    for (Fault fault : scenario.faults()) {
      if (fault instanceof Fault.ByzantineSender byzantine && byzantine.peer().equals(peer)) {
        SenderBehavior behavior = byzantine.behavior();
        protocol = behavior.wrap(protocol, random);
      }
    }
    return protocol;
  }

  private ReceiverProtocol receiverProtocol(Link link, Peer peer, long durable, Random random) {
    ReceiverProtocol protocol =
        scenario.setup().strategy().receiver(link, peer.replica(), options(), durable);
    simulateHandshakes(protocol);
    for (Fault fault : scenario.faults()) {
      if (fault instanceof Fault.ByzantineReceiver byzantine && byzantine.peer().equals(peer)) {
        ReceiverBehavior behavior = byzantine.behavior();
        protocol = behavior.wrap(protocol, options().phi(), random);
      }
    }
    return protocol;
  }

  /**
   * Simulates the handshakes of senders that do not vouch, because entries have commit proofs or
   * because they pretend so.
   */
  private void simulateHandshakes(ReceiverProtocol receiver) {
    if (scenario.setup().proofs()) {
      for (int id = 0; id < scenario.size(Side.SENDING); id++) {
        receiver.greeted(Peer.sender(id), /* vouches= */ false);
      }
    }
    for (Fault fault : scenario.faults()) {
      if (fault instanceof Fault.ByzantineSender byzantine
          && byzantine.behavior() == SenderBehavior.NO_VOUCHES) {
        receiver.greeted(byzantine.peer(), /* vouches= */ false);
      }
    }
  }

  /** Returns the link as a replica's own configuration describes it, which may be stale. */
  private Link configuredLink(Peer peer) {
    Link link = scenario.setup().link();
    for (Fault fault : scenario.faults()) {
      if (fault instanceof Fault.StaleConfig stale && stale.peer().equals(peer)) {
        return new Link(
            link.id(), link.sending(), withEpochOffset(link.receiving(), stale.epochOff()));
      }
    }
    return link;
  }

  private LinkOptions options() {
    return scenario.setup().options();
  }

  /** Shifts the epoch by the offset, or by +1 if the result would be negative. */
  private static Cluster withEpochOffset(Cluster cluster, long offset) {
    long epoch = cluster.epoch() + offset < 0 ? cluster.epoch() + 1 : cluster.epoch() + offset;
    return new Cluster(cluster.id(), epoch, cluster.replicas(), cluster.thresholds());
  }
}
