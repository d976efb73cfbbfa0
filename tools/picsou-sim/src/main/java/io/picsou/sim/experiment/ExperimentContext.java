package io.picsou.sim.experiment;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.experiment.Channel.Batch;
import io.picsou.sim.net.EventQueue;
import io.picsou.sim.net.Impairments;
import io.picsou.sim.net.Network;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The state that the nodes of one experiment share: the clock, the network and the traffic
 * counters.
 */
final class ExperimentContext {
  private final Experiment experiment;
  private final EventQueue events;
  private final Network network;
  private final Impairments impairments;
  private final ThroughputMeter meter;
  private final List<Peer> peers;
  private final ExperimentNode<?>[] nodes;
  private long crossBytes;
  private long localBytes;
  private long ackBytes;

  ExperimentContext(
      Experiment experiment,
      EventQueue events,
      Network network,
      Impairments impairments,
      ThroughputMeter meter) {
    this.experiment = experiment;
    this.events = events;
    this.network = network;
    this.impairments = impairments;
    this.meter = meter;
    int senders = experiment.link().sending().size();
    int receivers = receiving().size();
    this.peers =
        Stream.concat(
                IntStream.range(0, senders).mapToObj(Peer::sender),
                IntStream.range(0, receivers).mapToObj(Peer::receiver))
            .toList();
    this.nodes = new ExperimentNode<?>[peers.size()];
  }

  void install(ExperimentNode<?> node) {
    nodes[index(node.self())] = node;
  }

  ExperimentNode<?> node(Peer peer) {
    return nodes[index(peer)];
  }

  /** Returns all replicas, senders first. */
  List<Peer> peers() {
    return peers;
  }

  int index(Peer peer) {
    return peer.side() == Side.SENDING
        ? peer.replica()
        : experiment.link().sending().size() + peer.replica();
  }

  EventQueue events() {
    return events;
  }

  ThroughputMeter meter() {
    return meter;
  }

  Testbed testbed() {
    return experiment.testbed();
  }

  /**
   * Returns the size of the buffer pool that a node's connections share. A connection uses it once
   * its own queue is full.
   */
  long poolBytes() {
    return experiment.options().sendWindowBytes();
  }

  boolean isPicsou() {
    return experiment.strategy() == Strategy.PICSOU;
  }

  Cluster receiving() {
    return experiment.link().receiving();
  }

  /** Returns the stake of slow receivers that a node may leave behind. */
  long toleratedSlowStake() {
    return experiment.strategy().repairs() ? receiving().thresholds().u() : 0;
  }

  /** Queues a message on its connection, unless an impairment delays or omits it. */
  void send(Peer from, Envelope out) {
    impairments.send(from, out, (origin, passed) -> node(origin).enqueue(passed));
  }

  void transmit(Peer from, Batch batch) {
    Peer to = batch.channel().to();
    count(from, to, batch.bytes());
    long work = testbed().costs().intakeNanos(batch.bytes(), batch.entries());
    ExperimentNode<?> destination = node(to);
    network.carry(
        from,
        to,
        batch.bytes(),
        !batch.carriesEntries(),
        work,
        () -> destination.receive(from, batch));
  }

  private void count(Peer from, Peer to, int bytes) {
    if (from.side() == to.side()) {
      localBytes += bytes;
    } else if (from.side() == Side.SENDING) {
      crossBytes += bytes;
    } else {
      ackBytes += bytes;
    }
  }

  /** Schedules the flow control update that reports a processed batch to its sender. */
  void confirm(Batch batch, Peer by, long afterNanos) {
    ExperimentNode<?> sender = batch.channel().from();
    long travel =
        by.side() == sender.self().side()
            ? Testbed.LOCAL_NANOS
            : experiment.testbed().roundTripNanos() / 2;
    events.in(afterNanos + travel, () -> sender.confirmed(batch));
  }

  long crossBytes() {
    return crossBytes;
  }

  long localBytes() {
    return localBytes;
  }

  long ackBytes() {
    return ackBytes;
  }
}
