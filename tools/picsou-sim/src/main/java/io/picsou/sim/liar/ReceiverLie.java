package io.picsou.sim.liar;

import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.ReceiverProtocol;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** What a Byzantine receiver does (docs/simulator.md). */
public enum ReceiverLie {
  /** Acknowledges everything, existing or not. */
  ACK_INF(BehaviorKind.ACKS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      long[] claims = {Long.MAX_VALUE, Long.MAX_VALUE / 2, 1L << 40, 100_000};
      long claim = claims[random.nextInt(claims.length)];
      return acks(ack -> new Ack(claim, claim, NO_BITS));
    }
  },
  /** Acknowledges nothing. */
  ACK_ZERO(BehaviorKind.ACKS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return acks(ack -> new Ack(0, 0, NO_BITS));
    }
  },
  /** Trails behind by φ, without a list. */
  ACK_DELAY(BehaviorKind.ACKS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return acks(
          ack -> {
            long held = Math.max(0, ack.held() - phi);
            return new Ack(Math.min(held, ack.durable()), held, NO_BITS);
          });
    }
  },
  /** Acknowledges at random around the truth. */
  ACK_RANDOM(BehaviorKind.ACKS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return acks(
          ack -> {
            long held = random.nextLong(2 * ack.held() + 20);
            long[] bits = phi == 0 ? NO_BITS : new long[] {random.nextLong()};
            return new Ack(random.nextLong(held + 1), held, bits);
          });
    }
  },
  /** Says that it lacks every second entry of what is on its way, to have those resent. */
  COMPLAIN(BehaviorKind.ACKS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return acks(
          ack -> new Ack(ack.durable(), ack.held(), phi < 2 ? NO_BITS : new long[] {EVERY_SECOND}));
    }
  },
  /**
   * Acknowledges truly, but reports resends as needless, and that it hears of senders, at random.
   */
  REPORTS(BehaviorKind.ACKS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return (original, out) -> {
        long[] heard = random.longs(random.nextInt(3)).toArray();
        out.accept(Rewrites.reports(original, random.nextLong(), heard));
      };
    }
  },
  /** Takes back all that it has acknowledged, again and again, and has itself helped. */
  ROLL_BACK(BehaviorKind.ROLLBACKS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return new RepeatedRollback();
    }
  },
  /** Says nothing. */
  SILENCE(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return (original, out) -> {};
    }
  },
  /** Acknowledges truly, but forwards nothing. */
  NO_FORWARD(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return dropping(original -> original.message() instanceof Message.Forward);
    }
  },
  /** Forwards to some peers only. */
  FORWARD_SOME(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      int favoured = 2 + random.nextInt(2);
      return dropping(
          original ->
              original.message() instanceof Message.Forward
                  && original.peer().replica() % favoured != 0);
    }
  },
  /** Leaves its peers' requests unanswered. */
  NO_ANSWER(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return new IgnoresFetches();
    }
  },
  /** Forwards frames whose checksums are wrong. */
  CORRUPT_FORWARD(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return (original, out) -> out.accept(Rewrites.frame(original, Rewrites::corrupted));
    }
  },
  /** Forwards entries that nobody committed. */
  FORGED_FORWARD(BehaviorKind.FORGERIES) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return (original, out) ->
          out.accept(Rewrites.frame(original, frame -> Rewrites.forged(frame, random.nextInt(4))));
    }
  },
  /** Forwards forged entries and vouches for them to its peers. */
  FALSE_WITNESS(BehaviorKind.FORGERIES) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return new FalseWitness(Rewrites::altered);
    }
  },
  /** Asks its peers for everything, again and again; answers nobody, or two would never end. */
  FETCH_FLOOD(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      return new IgnoresFetches() {
        @Override
        public void send(Envelope original, Consumer<Envelope> out) {
          out.accept(original);
          if (original.message() instanceof Message.Forward forward) {
            long last = random.nextBoolean() ? Long.MAX_VALUE : forward.frame().last();
            out.accept(Rewrites.message(original, new Message.Fetch(1, last, forward.ack())));
          }
        }
      };
    }
  },
  /** Speaks of a configuration that does not exist. */
  WRONG_EPOCH(BehaviorKind.OMISSIONS) {
    @Override
    ByzantineBehavior behavior(Random random, int phi) {
      long by = random.nextBoolean() ? 1 : -1;
      return (original, out) -> out.accept(Rewrites.epoch(original, by));
    }
  };

  /** Tells the truth, but does not answer requests. */
  private static class IgnoresFetches implements ByzantineBehavior {
    @Override
    public void send(Envelope original, Consumer<Envelope> out) {
      out.accept(original);
    }

    @Override
    public boolean accepts(Envelope in) {
      return !(in.message() instanceof Message.Fetch);
    }
  }

  private static final long[] NO_BITS = {};
  private static final long EVERY_SECOND = 0xAAAAAAAAAAAAAAAAL;

  private final BehaviorKind kind;

  ReceiverLie(BehaviorKind kind) {
    this.kind = kind;
  }

  /** What this lie is about. */
  public BehaviorKind kind() {
    return kind;
  }

  /** Turns a correct receiver into a liar. */
  public ReceiverProtocol wrap(ReceiverProtocol original, int phi, Random random) {
    return new ByzantineReceiver(original, behavior(random, phi));
  }

  abstract ByzantineBehavior behavior(Random random, int phi);

  private static ByzantineBehavior acks(UnaryOperator<Ack> change) {
    return (original, out) -> out.accept(Rewrites.ack(original, change));
  }

  private static ByzantineBehavior dropping(java.util.function.Predicate<Envelope> which) {
    return (original, out) -> {
      if (!which.test(original)) {
        out.accept(original);
      }
    };
  }
}
