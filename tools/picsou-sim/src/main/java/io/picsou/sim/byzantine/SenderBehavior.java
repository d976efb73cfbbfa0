package io.picsou.sim.byzantine;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.SenderProtocol;
import java.util.Random;
import java.util.function.Consumer;

/** What a Byzantine sender does (docs/design/simulator.md). */
public enum SenderBehavior {
  /** Sends nothing. */
  SILENCE(BehaviorKind.OMISSIONS),
  /** Sends to some receivers only. */
  SOME_SILENCE(BehaviorKind.OMISSIONS),
  /** Reports a false QUACK. */
  FALSE_WATERMARK(BehaviorKind.OMISSIONS),
  /** Sends every message several times. */
  DUPLICATES(BehaviorKind.OMISSIONS),
  /** Copies its messages to other receivers, and floods them with probes. */
  FLOOD(BehaviorKind.OMISSIONS),
  /** Sends frames whose checksums are wrong. */
  CORRUPT(BehaviorKind.OMISSIONS),
  /** Uses an epoch that does not exist. */
  WRONG_EPOCH(BehaviorKind.OMISSIONS),
  /** Sends what only receivers send. */
  WRONG_ROLE(BehaviorKind.OMISSIONS),
  /**
   * Sends forged entries, and vouches for runs that mix them with the genuine entries of other
   * senders.
   */
  WRONG_PAYLOAD(BehaviorKind.FORGERIES),
  /** Sends committed entries under wrong sequences. */
  WRONG_SEQUENCE(BehaviorKind.FORGERIES),
  /** Sends different entries to each receiver. */
  EQUIVOCATION(BehaviorKind.FORGERIES),
  /**
   * Sends and vouches for an altered log. All senders with this behavior collude on the same
   * alteration.
   */
  OTHER_LOG(BehaviorKind.FORGERIES),
  /** Vouches with wrong digests, for wrong ranges, or not at all. */
  FALSE_VOUCHES(BehaviorKind.FORGERIES),
  /** Announces that it does not vouch, and forges entries. */
  NO_VOUCHES(BehaviorKind.FORGERIES),
  /** Reports available entries as unavailable, and invents snapshot starts. */
  FALSE_GAPS(BehaviorKind.GAPS),
  /** Never reports unavailable entries. */
  NO_GAPS(BehaviorKind.GAPS);

  private final BehaviorKind kind;

  SenderBehavior(BehaviorKind kind) {
    this.kind = kind;
  }

  public BehaviorKind kind() {
    return kind;
  }

  /** Wraps a correct sender so that it has this behavior. */
  public SenderProtocol wrap(SenderProtocol original, Random random) {
    return new ByzantineSender(original, behavior(random));
  }

  private ByzantineBehavior behavior(Random random) {
    return switch (this) {
      case SILENCE -> (original, out) -> {};
      case SOME_SILENCE -> {
        int favoured = 2 + random.nextInt(2);
        yield (original, out) -> {
          if (original.peer().replica() % favoured == 0) {
            out.accept(original);
          }
        };
      }
      case FALSE_WATERMARK -> {
        long[] claims = {Long.MAX_VALUE, Long.MAX_VALUE / 2, 1L << 40, 100_000, 0};
        long claim = claims[random.nextInt(claims.length)];
        yield (original, out) -> out.accept(Rewrites.watermark(original, claim));
      }
      case DUPLICATES ->
          (original, out) -> {
            for (int i = random.nextInt(4); i >= 0; i--) {
              out.accept(original);
            }
          };
      case FLOOD ->
          (original, out) -> {
            out.accept(original);
            for (int receiver = 0; receiver <= original.peer().replica(); receiver++) {
              Peer peer = Peer.receiver(receiver);
              Message probe = new Message.Probe(0, Long.MAX_VALUE);
              out.accept(new Envelope(peer, original.epochs(), original.message()));
              out.accept(new Envelope(peer, original.epochs(), probe));
            }
          };
      case CORRUPT -> (original, out) -> out.accept(Rewrites.frame(original, Rewrites::corrupted));
      case WRONG_EPOCH -> (original, out) -> out.accept(Rewrites.epoch(original, 1));
      case WRONG_ROLE -> {
        Ack everything = new Ack(Long.MAX_VALUE, Long.MAX_VALUE, new long[0]);
        yield (original, out) -> {
          out.accept(original);
          out.accept(Rewrites.message(original, new Message.Acknowledge(everything)));
          out.accept(Rewrites.message(original, new Message.Fetch(1, Long.MAX_VALUE, everything)));
        };
      }
      case WRONG_PAYLOAD -> new FalseWitness(frame -> Rewrites.forged(frame, 0));
      case WRONG_SEQUENCE -> {
        int by = 1 + random.nextInt(3);
        yield (original, out) ->
            out.accept(Rewrites.frame(original, frame -> Rewrites.moved(frame, by)));
      }
      case EQUIVOCATION ->
          (original, out) -> {
            int salt = original.peer().replica();
            out.accept(Rewrites.frame(original, f -> salt == 0 ? f : Rewrites.forged(f, salt)));
          };
      case OTHER_LOG ->
          new ByzantineBehavior() {
            @Override
            public void send(Envelope original, Consumer<Envelope> out) {
              out.accept(original);
            }

            @Override
            public Frame read(Frame original) {
              return Rewrites.altered(original);
            }
          };
      case FALSE_VOUCHES ->
          (original, out) -> {
            int by = random.nextInt(5);
            if (by < 4 || !(original.message() instanceof Message.Vouch)) {
              out.accept(
                  Rewrites.vouch(
                      original,
                      sent -> {
                        byte[] digest = sent.digest().clone();
                        digest[0] ^= (byte) (by == 0 ? 1 : 0);
                        return new Message.Run(sent.first() + by / 2, sent.last() + by, digest);
                      }));
            }
          };
      case NO_VOUCHES ->
          (original, out) -> {
            if (!(original.message() instanceof Message.Vouch)) {
              out.accept(Rewrites.frame(original, Rewrites::altered));
            }
          };
      case FALSE_GAPS -> new FalseGaps(1 + random.nextInt(3));
      case NO_GAPS ->
          (original, out) ->
              out.accept(
                  original.message() instanceof Message.Probe sent
                      ? Rewrites.message(
                          original, new Message.Probe(sent.quacked(), sent.offered()))
                      : original);
    };
  }
}
