package io.picsou.sim.liar;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.SenderProtocol;
import java.util.Random;
import java.util.function.Consumer;

/** What a Byzantine sender does (docs/simulator.md). */
public enum SenderLie {
  /** Says nothing. */
  SILENCE(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return (original, out) -> {};
    }
  },
  /** Sends to some receivers only. */
  SOME_SILENCE(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      int favoured = 2 + random.nextInt(2);
      return (original, out) -> {
        if (original.peer().replica() % favoured == 0) {
          out.accept(original);
        }
      };
    }
  },
  /** Says that far too much is QUACKed. */
  FALSE_WATERMARK(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      long[] claims = {Long.MAX_VALUE, Long.MAX_VALUE / 2, 1L << 40, 100_000, 0};
      long claim = claims[random.nextInt(claims.length)];
      return (original, out) -> out.accept(Rewrites.watermark(original, claim));
    }
  },
  /** Says everything several times. */
  DUPLICATES(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return (original, out) -> {
        for (int i = random.nextInt(4); i >= 0; i--) {
          out.accept(original);
        }
      };
    }
  },
  /** Sends its share to every receiver, and asks for acknowledgments all the time. */
  FLOOD(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return (original, out) -> {
        out.accept(original);
        for (int receiver = 0; receiver <= original.peer().replica(); receiver++) {
          Peer peer = Peer.receiver(receiver);
          Message probe = new Message.Probe(0, Long.MAX_VALUE);
          out.accept(new Envelope(peer, original.epochs(), original.message()));
          out.accept(new Envelope(peer, original.epochs(), probe));
        }
      };
    }
  },
  /** Sends frames whose checksums are wrong. */
  CORRUPT(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return (original, out) -> out.accept(Rewrites.frame(original, Rewrites::corrupted));
    }
  },
  /** Speaks of a configuration that does not exist. */
  WRONG_EPOCH(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return (original, out) -> out.accept(Rewrites.epoch(original, 1));
    }
  },
  /** Sends what only receivers send. */
  WRONG_ROLE(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      Ack everything = new Ack(Long.MAX_VALUE, Long.MAX_VALUE, new long[0]);
      return (original, out) -> {
        out.accept(original);
        out.accept(Rewrites.message(original, new Message.Acknowledge(everything)));
        out.accept(Rewrites.message(original, new Message.Fetch(1, Long.MAX_VALUE, everything)));
      };
    }
  },
  /** Sends entries that nobody committed, and vouches for them between the true ones of others. */
  WRONG_PAYLOAD(BehaviorKind.FORGERIES) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return new FalseWitness(frame -> Rewrites.forged(frame, 0));
    }
  },
  /** Sends committed entries under wrong sequences. */
  WRONG_SEQUENCE(BehaviorKind.FORGERIES) {
    @Override
    ByzantineBehavior behavior(Random random) {
      int by = 1 + random.nextInt(3);
      return (original, out) ->
          out.accept(Rewrites.frame(original, frame -> Rewrites.moved(frame, by)));
    }
  },
  /** Tells every receiver something else. */
  EQUIVOCATION(BehaviorKind.FORGERIES) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return (original, out) -> {
        int salt = original.peer().replica();
        out.accept(Rewrites.frame(original, f -> salt == 0 ? f : Rewrites.forged(f, salt)));
      };
    }
  },
  /** Its log has other entries, for which it also vouches; the same ones as those of its like. */
  OTHER_LOG(BehaviorKind.FORGERIES) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return new ByzantineBehavior() {
        @Override
        public void send(Envelope original, Consumer<Envelope> out) {
          out.accept(original);
        }

        @Override
        public Frame read(Frame original) {
          return Rewrites.altered(original);
        }
      };
    }
  },
  /** Vouches for what nobody has, for other places, or not at all. */
  FALSE_VOUCHES(BehaviorKind.FORGERIES) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return (original, out) -> {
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
    }
  },
  /** Says that it is of a release that does not vouch, and forges entries. */
  OLD_RELEASE(BehaviorKind.FORGERIES) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return (original, out) -> {
        if (!(original.message() instanceof Message.Vouch)) {
          out.accept(Rewrites.frame(original, Rewrites::altered));
        }
      };
    }
  },
  /** Says that entries are gone which are not, and invents starts of snapshots. */
  FALSE_GAPS(BehaviorKind.GAPS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return new FalseGaps(1 + random.nextInt(3));
    }
  },
  /** Never says that something is gone. */
  NO_GAPS(BehaviorKind.GAPS) {
    @Override
    ByzantineBehavior behavior(Random random) {
      return (original, out) ->
          out.accept(
              original.message() instanceof Message.Probe sent
                  ? Rewrites.message(original, new Message.Probe(sent.quacked(), sent.offered()))
                  : original);
    }
  };

  private final BehaviorKind kind;

  SenderLie(BehaviorKind kind) {
    this.kind = kind;
  }

  /** What this lie is about. */
  public BehaviorKind kind() {
    return kind;
  }

  /** Turns a correct sender into a liar. */
  public SenderProtocol wrap(SenderProtocol original, Random random) {
    return new ByzantineSender(original, behavior(random));
  }

  abstract ByzantineBehavior behavior(Random random);
}
