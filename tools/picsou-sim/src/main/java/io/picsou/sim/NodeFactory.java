package io.picsou.sim;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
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
 * Creates the nodes of a scenario. The protocol of a Byzantine replica is wrapped, so that its
 * messages are rewritten.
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
        link(peer),
        scenario.correct(peer),
        seed,
        (link, after) -> sender(link, peer, after, random));
  }

  ReceiverNode receiver(NodeContext context, Peer peer, long seed) {
    Random random = new Random(~seed);
    return new ReceiverNode(
        context,
        peer,
        link(peer),
        scenario.correct(peer),
        seed,
        (link, durable) -> receiver(link, peer, durable, random));
  }

  private SenderProtocol sender(Link link, Peer peer, long after, Random random) {
    SenderProtocol protocol =
        scenario.setup().strategy().sender(link, peer.replica(), options(), after);
    for (Fault fault : scenario.faults()) {
      if (fault instanceof Fault.ByzantineSender byzantine && byzantine.peer().equals(peer)) {
        SenderBehavior behavior = byzantine.behavior();
        protocol = behavior.wrap(protocol, random);
      }
    }
    return protocol;
  }

  private ReceiverProtocol receiver(Link link, Peer peer, long durable, Random random) {
    ReceiverProtocol protocol =
        scenario.setup().strategy().receiver(link, peer.replica(), options(), durable);
    greet(protocol);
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
   * because they pretend to run an old release.
   */
  private void greet(ReceiverProtocol receiver) {
    for (int id = 0; id < scenario.size(Side.SENDING) && scenario.setup().proofs(); id++) {
      receiver.greeted(Peer.sender(id), false);
    }
    for (Fault fault : scenario.faults()) {
      if (fault instanceof Fault.ByzantineSender byzantine
          && byzantine.behavior() == SenderBehavior.OLD_RELEASE) {
        receiver.greeted(byzantine.peer(), false);
      }
    }
  }

  /** The link as a replica's own configuration describes it. */
  private Link link(Peer peer) {
    Link link = scenario.setup().link();
    for (Fault fault : scenario.faults()) {
      if (fault instanceof Fault.StaleConfig stale && stale.peer().equals(peer)) {
        return new Link(link.id(), link.sending(), otherEpoch(link.receiving(), stale.epochOff()));
      }
    }
    return link;
  }

  private LinkOptions options() {
    return scenario.setup().options();
  }

  private static Cluster otherEpoch(Cluster cluster, long off) {
    long epoch = cluster.epoch() + off < 0 ? cluster.epoch() + 1 : cluster.epoch() + off;
    return new Cluster(cluster.id(), epoch, cluster.replicas(), cluster.thresholds());
  }
}
