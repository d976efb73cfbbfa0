package io.picsou.sim.net;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Messages;
import io.picsou.core.protocol.Peer;
import io.picsou.sim.net.Impairment.Kind;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;

/** Applies the {@link Impairment}s of replicas to messages, before these enter a connection. */
public final class Impairments {
  private static final long MILLIS = 1_000_000;

  private final Map<Peer, Impairment> active = new HashMap<>();
  private final EventQueue events;
  private final Random random;
  private final Network network;
  private final BiConsumer<Peer, Peer> arriving;

  /**
   * @param arriving is called with the sender and the receiver of a path that trickles
   */
  public Impairments(
      EventQueue events, Random random, Network network, BiConsumer<Peer, Peer> arriving) {
    this.events = events;
    this.random = random;
    this.network = network;
    this.arriving = arriving;
  }

  /** Impairs a replica for a period. The periods of one replica must not overlap. */
  public void schedule(Peer peer, Impairment impairment, long atNanos, long untilNanos) {
    events.at(atNanos, () -> active.put(peer, impairment));
    events.at(untilNanos, () -> active.remove(peer));
    if (impairment.kind() == Kind.TRICKLE) {
      events.at(atNanos, () -> trickle(peer));
    } else if (impairment.kind() == Kind.SLOW) {
      events.at(atNanos, () -> throttle(peer, impairment.strength()));
      events.at(untilNanos, () -> throttle(peer, 100));
    }
  }

  /** Passes a message to the wire now, later, in part or never. */
  public void send(Peer from, Envelope out, BiConsumer<Peer, Envelope> wire) {
    Impairment own = active.get(from);
    if (blocks(own, from, out) || blocks(active.get(out.peer()), from, out)) {
      return;
    }
    if (own == null || !affects(own, from, out)) {
      wire.accept(from, out);
      return;
    }
    switch (own.kind()) {
      case LATE, MOSTLY_LATE, LATE_CONTROL ->
          events.in(own.strength() * MILLIS, () -> wire.accept(from, out));
      case FIRST_ENTRY ->
          wire.accept(from, new Envelope(out.peer(), out.epochs(), firstEntry(out.message())));
      default -> {
        // The message is omitted.
      }
    }
  }

  /** Returns whether the impairment of either end of a connection stops a message. */
  private static boolean blocks(Impairment impairment, Peer from, Envelope out) {
    return impairment != null
        && switch (impairment.kind()) {
          case DEAD -> true;
          case CUT -> from.side() == out.peer().side();
          case TRICKLE -> out.message() instanceof Message.Data;
          default -> false;
        };
  }

  private boolean affects(Impairment own, Peer from, Envelope out) {
    boolean entries = Messages.hasEntries(out.message());
    return switch (own.kind()) {
      case LATE, FIRST_ENTRY -> entries;
      case MOSTLY_LATE -> entries && events.nowNanos() / MILLIS % 8_000 >= 500;
      case LATE_CONTROL -> !entries;
      case OMIT -> entries && random.nextInt(100) < own.strength();
      case OMIT_CONTROL -> !entries && random.nextInt(100) < own.strength();
      case ONE_RECEIVER -> entries && out.peer().replica() != (from.replica() == 0 ? 1 : 0);
      case DEAD, CUT, TRICKLE, SLOW -> false;
    };
  }

  private static Message firstEntry(Message message) {
    Frame whole = Messages.frame(message);
    Frame first = whole.slice(whole.first(), whole.first());
    return message instanceof Message.Data data
        ? new Message.Data(first, data.resend(), data.quacked())
        : new Message.Forward(first, Messages.ack(message));
  }

  private void trickle(Peer peer) {
    if (active.containsKey(peer)) {
      network.forEachPath(peer, arriving);
      events.in(Lines.REPORT_NANOS, () -> trickle(peer));
    }
  }

  private void throttle(Peer peer, int percent) {
    Lines lines = network.lines();
    long bits = lines.pairBits() * percent / 100;
    network.forEachPath(peer, (from, to) -> lines.limitPath(from, to, bits));
  }
}
