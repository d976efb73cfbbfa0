package io.picsou.core.strategy;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Protocol;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.core.protocol.SenderProtocol;
import io.picsou.core.protocol.Side;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Function;
import java.util.function.LongToIntFunction;
import java.util.stream.LongStream;

/**
 * A link in virtual time that a test controls step by step. Its network delays, reorders,
 * duplicates and loses messages, and its replicas crash and restart from their durable state.
 *
 * <p>Use it to assert on counters and recovery times between the steps of one specific failure. The
 * simulator in picsou-sim cannot do that, because it runs a whole scenario at once and then checks
 * invariants. Use the simulator to search for violations under random faults.
 */
final class ScriptedLink {
  private record Event(long atNanos, long order, Runnable action) {}

  /** A message on its way between two replicas. */
  record Sent(Peer from, Peer to, Message message) {}

  static final long MILLIS = 1_000_000;

  /** A replica's process: its protocol while it is up, and what survives when it goes down. */
  private static final class Node {
    final Peer peer;
    Protocol protocol;
    Link link;
    int life;
    long durable;
    long wakeAt = Long.MAX_VALUE;
    long pausedUntil;

    Node(Peer peer, Link link) {
      this.peer = peer;
      this.link = link;
    }
  }

  private final Strategy strategy;
  final Link link;
  final LinkOptions options;
  final List<List<Frame>> deliveredBy = new ArrayList<>();
  double loss;
  double repeat;
  long minDelayNanos = MILLIS / 10;
  long maxDelayNanos = MILLIS;
  long durableDelayNanos = 3 * MILLIS;
  int runLength = 50;
  LongToIntFunction payloadBytes = sequence -> 20;

  /** Returns what the network carries in place of a message, or null to drop it. */
  Function<Sent, Message> interceptor = Sent::message;

  private final Random random;
  private final Map<Long, Frame> log = new HashMap<>();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>((a, b) ->
          a.atNanos != b.atNanos
              ? Long.compare(a.atNanos, b.atNanos)
              : Long.compare(a.order, b.order));
  private final List<Node> senders = new ArrayList<>();
  private final List<Node> receivers = new ArrayList<>();
  private long now = 1;
  private long order;
  private long committed;
  long resent;
  long sent;
  long forwarded;
  long fromHistory;

  /** Frames from senders that the network lost. */
  final List<Frame> lost = new ArrayList<>();

  ScriptedLink(Strategy strategy, long seed, Link link, LinkOptions options) {
    this.strategy = strategy;
    this.random = new Random(seed);
    this.link = link;
    this.options = options;
    join(link);
  }

  /** Adds the members that a configuration has and that were not there before; they are down. */
  void join(Link next) {
    while (senders.size() < next.sending().size()) {
      senders.add(new Node(Peer.sender(senders.size()), next));
    }
    while (receivers.size() < next.receiving().size()) {
      receivers.add(new Node(Peer.receiver(receivers.size()), next));
      deliveredBy.add(new ArrayList<>());
    }
  }

  /**
   * Gives a replica a configuration. A replica that is no longer a member stops, and a new member
   * starts.
   */
  void reconfigure(Peer peer, Link next) {
    Node node = node(peer);
    boolean member =
        peer.replica() < (peer.side() == Side.SENDING ? next.sending() : next.receiving()).size();
    node.link = next;
    if (!member) {
      if (node.protocol != null) {
        crash(peer);
      }
    } else if (node.protocol == null) {
      start(node);
    } else {
      node.protocol.reconfigure(next, now);
      drain(node);
    }
  }

  /** The configuration that a replica was given last. */
  Link configuration(Peer peer) {
    return node(peer).link;
  }

  int senderCount() {
    return senders.size();
  }

  boolean isUp(Peer peer) {
    return node(peer).protocol != null;
  }

  /** Pauses a replica. Messages wait until the pause ends. */
  void pause(Peer peer, long forNanos) {
    node(peer).pausedUntil = now + forNanos;
  }

  long resentByLiving() {
    return senders.stream()
        .filter(node -> node.protocol != null)
        .mapToLong(node -> sender(node).counters().entriesResent())
        .sum();
  }

  /** Lets a replica act, once its pause is over; not at all if it has crashed meanwhile. */
  private void act(Node node, Runnable action) {
    act(node, node.life, action);
  }

  private void act(Node node, int life, Runnable action) {
    if (node.life != life || node.protocol == null) {
      return;
    }
    if (node.pausedUntil > now) {
      at(node.pausedUntil - now, () -> act(node, life, action));
    } else {
      action.run();
    }
  }

  void startAll() {
    startReceivers();
    senders.forEach(this::start);
  }

  void startReceivers() {
    receivers.forEach(this::start);
  }

  void commit(long entries) {
    committed += entries;
  }

  void crash(Peer peer) {
    Node node = node(peer);
    collect(node);
    node.protocol = null;
    node.life++;
    if (peer.side() == Side.RECEIVING) {
      deliveredBy.get(peer.replica()).removeIf(frame -> frame.first() > node.durable);
    }
  }

  void restart(Peer peer) {
    start(node(peer));
  }

  /**
   * Returns whether all running receivers have all entries durably, and all running senders know
   * it.
   */
  boolean complete() {
    return receivers.stream().allMatch(r -> r.protocol == null || r.durable == committed)
        && senders.stream().allMatch(s -> s.protocol == null || sender(s).quacked() == committed);
  }

  /** Runs until the condition holds, or returns false when the given virtual time has passed. */
  boolean run(long forNanos, java.util.function.BooleanSupplier until) {
    long end = now + forNanos;
    while (!until.getAsBoolean()) {
      Event event = events.peek();
      if (event == null || event.atNanos > end) {
        now = end;
        return false;
      }
      events.remove();
      now = Math.max(now, event.atNanos);
      event.action.run();
    }
    return true;
  }

  void at(long inNanos, Runnable action) {
    events.add(new Event(now + inNanos, order++, action));
  }

  void collectAll() {
    senders.forEach(this::collect);
    receivers.forEach(this::collect);
  }

  /** Resets the totals to the counters of the replicas that are running. */
  void countAgain() {
    sent = 0;
    resent = 0;
    fromHistory = 0;
    forwarded = 0;
    collectAll();
  }

  long quacked(int sender) {
    return sender(senders.get(sender)).quacked();
  }

  long durable(int receiver) {
    return receivers.get(receiver).durable;
  }

  /** The entry that clusters of this link commit. */
  Entry entry(long sequence) {
    return entry(sequence, payloadBytes.applyAsInt(sequence));
  }

  static Entry entry(long sequence, int bytes) {
    byte[] payload = ("entry " + sequence).getBytes(StandardCharsets.UTF_8);
    return Entry.of(sequence, java.util.Arrays.copyOf(payload, Math.max(bytes, payload.length)));
  }

  private void start(Node node) {
    if (node.peer.side() == Side.SENDING) {
      node.protocol = strategy.sender(node.link, node.peer.replica(), options, node.durable);
      feed(node, node.life);
    } else {
      node.protocol = strategy.receiver(node.link, node.peer.replica(), options, node.durable);
    }
    node.protocol.tick(now);
    drain(node);
  }

  /** Every sender reads the same log, at its own pace. */
  private void feed(Node node, int life) {
    if (node.life == life) {
      act(node, () -> read(node, life));
    }
  }

  private void read(Node node, int life) {
    SenderProtocol sender = sender(node);
    long wanted = sender.historyWanted();
    if (wanted > 0) {
      sender.history(run(wanted, committed), now);
    }
    while (sender.offered() < committed
        && sender.offer(run(sender.offered() + 1, committed), now)) {
      node.durable = sender.quacked();
    }
    node.durable = sender.quacked();
    drain(node);
    at(MILLIS + random.nextLong(MILLIS), () -> feed(node, life));
  }

  /** Reads the log in pieces, each of which is encoded once for all senders. */
  private Frame run(long from, long to) {
    Frame piece = log.computeIfAbsent((from - 1) / runLength, this::piece);
    return piece.slice(from, Math.min(to, piece.last()));
  }

  private Frame piece(long index) {
    long before = index * runLength;
    return Frame.of(LongStream.rangeClosed(1, runLength).mapToObj(i -> entry(before + i)).toList());
  }

  private void drain(Node node) {
    for (Envelope out = node.protocol.poll(); out != null; out = node.protocol.poll()) {
      transmit(node, out);
    }
    if (node.protocol instanceof ReceiverProtocol receiver) {
      deliver(node, receiver);
    }
    long deadline = node.protocol.nextDeadlineNanos();
    if (deadline != Long.MAX_VALUE && (deadline < node.wakeAt || node.wakeAt <= now)) {
      node.wakeAt = Math.max(deadline, now + 1);
      int life = node.life;
      at(
          node.wakeAt - now,
          () -> {
            if (node.life == life) {
              act(
                  node,
                  () -> {
                    node.protocol.tick(now);
                    drain(node);
                  });
            }
          });
    }
  }

  private void transmit(Node from, Envelope out) {
    Message message = interceptor.apply(new Sent(from.peer, out.peer(), out.message()));
    if (message == null) {
      return;
    }
    int copies = random.nextDouble() < loss ? 0 : random.nextDouble() < repeat ? 2 : 1;
    if (copies == 0 && message instanceof Message.Data data) {
      lost.add(data.frame());
    }
    for (int i = 0; i < copies; i++) {
      long delay = minDelayNanos + random.nextLong(maxDelayNanos - minDelayNanos + 1);
      Envelope in = new Envelope(from.peer, out.epochs(), message);
      at(
          delay,
          () -> {
            Node to = node(out.peer());
            act(
                to,
                () -> {
                  to.protocol.handle(in, now);
                  drain(to);
                });
          });
    }
  }

  private void deliver(Node node, ReceiverProtocol receiver) {
    for (Frame run = receiver.deliver(); run != null; run = receiver.deliver()) {
      deliveredBy.get(node.peer.replica()).add(run);
      long last = run.last();
      int life = node.life;
      at(
          durableDelayNanos,
          () -> {
            if (node.life == life) {
              node.durable = last;
              receiver.durable(last, now);
              drain(node);
            }
          });
    }
  }

  private void collect(Node node) {
    if (node.protocol instanceof SenderProtocol sender) {
      sent += sender.counters().entriesSent();
      resent += sender.counters().entriesResent();
      fromHistory += sender.counters().entriesFromHistory();
    } else if (node.protocol instanceof ReceiverProtocol receiver) {
      forwarded += receiver.counters().entriesForwarded();
    }
  }

  private Node node(Peer peer) {
    return (peer.side() == Side.SENDING ? senders : receivers).get(peer.replica());
  }

  private static SenderProtocol sender(Node node) {
    return (SenderProtocol) node.protocol;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("at " + now / MILLIS + " ms of " + committed);
    for (Node node : senders) {
      text.append("\n").append(node.peer).append(node.protocol == null ? " down" : " ");
      if (node.protocol instanceof SenderProtocol sender) {
        text.append("offered ").append(sender.offered()).append(" quacked ");
        text.append(sender.quacked()).append(" wants ").append(sender.historyWanted());
        text.append(' ').append(sender.counters());
      }
    }
    for (Node node : receivers) {
      text.append("\n").append(node.peer).append(node.protocol == null ? " down" : " ");
      text.append("durable ").append(node.durable);
      if (node.protocol instanceof ReceiverProtocol receiver) {
        text.append(" delivered ").append(receiver.delivered()).append(' ');
        text.append(receiver.counters());
      }
    }
    return text.toString();
  }
}
