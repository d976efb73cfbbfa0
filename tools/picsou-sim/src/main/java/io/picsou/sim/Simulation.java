package io.picsou.sim;

import io.picsou.core.entry.CorruptEntryException;
import io.picsou.core.entry.Frame;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Messages;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.sim.check.Checkers;
import io.picsou.sim.check.History;
import io.picsou.sim.check.Violation;
import io.picsou.sim.net.EventQueue;
import io.picsou.sim.net.Impairments;
import io.picsou.sim.net.Network;
import io.picsou.sim.node.CommittedLog;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.NodeContext;
import io.picsou.sim.node.Observer;
import io.picsou.sim.node.Observers;
import io.picsou.sim.node.SenderNode;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import io.picsou.sim.scenario.Workload;
import java.util.ArrayList;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Runs one history in virtual time. The replicas run the real protocol classes over the network
 * model, first with faults and then without, while the checkers observe every event. It is
 * single-threaded, and the scenario alone determines the result.
 */
public final class Simulation {
  /** A history with more events than this counts as a livelock. */
  private static final long MAX_EVENTS = 10_000_000;

  /**
   * The limit is higher for large clusters, because every waiting replica keeps sending
   * acknowledgments.
   */
  private static final long MAX_EVENTS_PER_REPLICA = 1_000_000;

  /**
   * How long a history continues after everything is delivered, to check that the link becomes
   * quiet.
   */
  static final long QUIESCENCE_NANOS = 300_000_000;

  private final Scenario scenario;
  private final EventQueue events = new EventQueue();
  private final TraceRecorder recorder = new TraceRecorder(events);
  private final CommittedLog log;
  private final History history;
  private final Checkers checkers;
  private final Network network;
  private final Impairments impairments;
  private final Observers observers = new Observers();

  /**
   * Verifies messages before any receiver sees them, as the transport does. It is null without
   * commit proofs.
   */
  private final ProofVerifier proofs;

  private Simulation(Scenario scenario) {
    this.scenario = scenario;
    ProofKeys signing =
        scenario.setup().proofs() ? new ProofKeys(scenario.cluster(Side.SENDING)) : null;
    this.proofs = signing == null ? null : signing.verifier();
    Workload workload = scenario.workload();
    this.log =
        new CommittedLog(
            scenario.seed(),
            workload.entries(),
            workload.sizes(),
            workload.snapshotInterval(),
            signing == null ? null : signing.prover());
    this.history = new History(scenario, events, log, new ArrayList<>(), new ArrayList<>());
    this.network =
        new Network(
            events,
            new Random(scenario.seed()),
            scenario.setup().network(),
            scenario.size(Side.SENDING),
            scenario.size(Side.RECEIVING),
            this::arrived);
    if (scenario.profile() == Profile.SLOW_LINES) {
      network.useLines(this::arriving);
    } else if (scenario.profile() == Profile.SLOW_NICS) {
      network.useSharedNics(this::arriving);
    }
    this.impairments =
        new Impairments(events, new Random(~scenario.seed()), network, this::arriving);
    observers.add(recorder);
    // A killed process closes its connections, but a lost host does not.
    if (scenario.seed() % 2 != 0) {
      observers.add(new Connections());
    }
    createNodes(
        new NodeContext(events, log, this::send, observers, scenario.setup().nodeOptions()));
    this.checkers = new Checkers(history, observers);
  }

  /** Runs a history to its end, or to the first violation. */
  public static Outcome run(Scenario scenario) {
    return new Simulation(scenario).run();
  }

  /** Runs a history, to which the caller first adds events of its own, such as measurements. */
  static Outcome run(Scenario scenario, Consumer<History> prepare) {
    Simulation simulation = new Simulation(scenario);
    prepare.accept(simulation.history);
    return simulation.run();
  }

  private Outcome run() {
    Outcome.Failure failure = null;
    try {
      scheduleEvents();
      runEvents();
    } catch (Violation violation) {
      failure = failure(violation.checker(), violation.getMessage());
    } catch (RuntimeException thrown) {
      failure = failure("Exception", thrown + " at " + location(thrown));
    }
    return new Outcome(scenario, failure, recorder.hash(), totals());
  }

  private void scheduleEvents() {
    history.nodes().forEach(node -> events.at(0, node::start));
    for (Workload.Burst burst : scenario.workload().bursts()) {
      events.at(burst.atNanos(), () -> commit(burst.entries()));
    }
    new FaultInjector(history, network, impairments).schedule();
  }

  private void runEvents() {
    long end = scenario.healAtNanos() + checkers.limitNanos();
    boolean complete = false;
    int replicas = scenario.cluster(Side.SENDING).size() + scenario.cluster(Side.RECEIVING).size();
    long maxEvents = Math.max(MAX_EVENTS, MAX_EVENTS_PER_REPLICA * replicas);
    while (events.nextNanos() <= end) {
      if (events.executed() >= maxEvents) {
        throw new Violation("Liveness", "no end after " + maxEvents + " events");
      }
      events.step();
      if (!complete && events.nowNanos() >= scenario.healAtNanos() && checkers.complete()) {
        complete = true;
        end = events.nowNanos() + QUIESCENCE_NANOS;
      }
    }
    events.advanceTo(end);
    checkers.finish();
  }

  private void commit(int entries) {
    log.commit(entries);
    history.senders().forEach(SenderNode::committed);
  }

  private void createNodes(NodeContext context) {
    NodeFactory factory = new NodeFactory(scenario);
    for (Side side : Side.values()) {
      for (int id = 0; id < scenario.size(side); id++) {
        Peer peer = new Peer(side, id);
        long seed = scenario.seed() * 1_000_003 + 2L * id + (side == Side.SENDING ? 0 : 1);
        if (side == Side.SENDING) {
          history.senders().add(factory.sender(context, peer, seed));
        } else {
          history.receivers().add(factory.receiver(context, peer, seed));
        }
      }
    }
  }

  private void send(Peer from, Envelope out) {
    impairments.send(from, out, network::send);
  }

  private void arriving(Peer from, Peer to) {
    history.node(to).arriving(from);
  }

  private void arrived(Peer from, Peer to, Envelope in) {
    Node<?> origin = history.node(from);
    if (!origin.correct() && !intact(in.message())) {
      return;
    }
    if (proofs == null) {
      history.node(to).receive(in);
    } else {
      receiveProven(history.node(to), in);
    }
  }

  private void receiveProven(Node<?> at, Envelope in) {
    ProofVerifier.Result<Message> result = proofs.verify(in.message());
    for (ProofVerifier.Breach breach : result.breaches()) {
      observers.accused(at, new Evidence(in.peer(), breach.rule(), breach.sequence()));
    }
    for (Message valid : result.sound()) {
      at.receive(new Envelope(in.peer(), in.epochs(), valid));
    }
  }

  /**
   * Verifies checksums and sequence numbers, as the transport does. Only Byzantine replicas can
   * fail this check.
   */
  private static boolean intact(Message message) {
    Frame frame = Messages.frame(message);
    try {
      return frame == null || Frame.verified(frame.bytes()).last() == frame.last();
    } catch (CorruptEntryException e) {
      return false;
    }
  }

  private Outcome.Failure failure(String checker, String message) {
    return new Outcome.Failure(checker, message, events.nowNanos());
  }

  private Outcome.Totals totals() {
    return new Outcome.Totals(
        events.executed(),
        events.nowNanos(),
        log.committed(),
        recorder.copies(),
        recorder.resends(),
        recorder.localCopies(),
        recorder.ackBytes(),
        network.counters().messages(),
        checkers.mostBytes());
  }

  private static String location(RuntimeException thrown) {
    StackTraceElement[] stack = thrown.getStackTrace();
    for (StackTraceElement frame : stack) {
      if (frame.getClassName().startsWith("io.picsou.")) {
        return frame.toString();
      }
    }
    return stack.length == 0 ? "an unknown location" : stack[0].toString();
  }

  /** Reports the starts and crashes of receivers to the senders. */
  private final class Connections implements Observer {
    @Override
    public void started(Node<?> node) {
      report(node.peer(), true);
    }

    @Override
    public void stopped(Node<?> node) {
      report(node.peer(), false);
    }

    private void report(Peer peer, boolean connected) {
      if (peer.side() == Side.RECEIVING) {
        var delays = scenario.setup().network().delays();
        long delayNanos = delays.crossNanos() + delays.jitterNanos();
        history.senders().forEach(sender -> sender.reportConnection(peer, connected, delayNanos));
      }
    }
  }
}
