package io.picsou.sim.mutant;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.EntryStore;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.sim.scenario.Profile;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import net.bytebuddy.asm.Advice;

/** The broken variants. Each advice is inlined into the method that it breaks. */
// An advice assigns variables that only the method into which it is inlined reads.
@SuppressWarnings({"UnusedVariable", "NonApiType"})
final class Mutants {
  private static final String CORE = "io.picsou.core.";
  private static final String PICSOU = CORE + "picsou.";
  private static final String PATHS = "multipath.PathScheduler";
  private static final String GC = "gc.";
  private static final String TALLY = "vouch.VouchTally";
  private static final String HALF = "half.";
  private static final String SCHEDULE = "schedule.";

  static final List<Mutant> ALL =
      List.of(
          core("a QUACK with one ack too few", "cluster.Cluster", "quackStake", OneLess.class, 200),
          core("complaints of r suffice", "cluster.Cluster", "honestStake", OneLess.class, 200),
          core("QUACK of what is not durable", "quack.QuackTracker", "<init>", Memory.class, 100),
          core("schedule skips replica 0", SCHEDULE + "Schedule", "sender", SkipFirst.class, 100),
          // Only the check of the receivers' shares notices this, so some histories must reach it.
          new Mutant(
              "schedule prefers receiver 0",
              CORE + SCHEDULE + "Schedule",
              "receiver",
              First.class,
              100,
              Profile.CALM),
          core("no path fails", PATHS, "hasLostPiece", False.class, 100),
          core(
              "nobody takes over",
              "multipath.Dispatcher",
              "reassignOverdueRuns",
              Nothing.class,
              100),
          core(
              "no timeout",
              "multipath.DeliveryEstimator",
              "timeoutNanos|transferNanos",
              Zero.class,
              100),
          core("no epoch check", "protocol.Epochs", "equals", True.class, 100),
          core("restart one too early", "strategy.Strategy", "receiver", OneEarlier.class, 100),
          core("GC before the QUACK", GC + "SentLog", "release", DropAll.class, 100),
          core("send window not counted", GC + "SentLog", "fits", Uncounted.class, 100),
          core("skipped proof check", "proof.ProofVerifier", "verifySignatures", True.class, 200),
          picsou("believes one sender's watermark", "PeerRepair", "watermark", Any.class, 200),
          picsou("no peer fetch", "PeerRepair", "run", Nothing.class, 200),
          new Mutant(
              "no catch-up",
              CORE + "multipath.CatchUps",
              "onAck",
              Nothing.class,
              100,
              Profile.RESTARTS),
          core(
              "takes over from live senders",
              "multipath.RunDeadlines",
              "deadlineOf",
              Overdue.class,
              100),
          new Mutant(
              "ignores rollbacks",
              "io.picsou.core.pace.UnconfirmedClaimTimer",
              "check",
              False.class,
              200,
              Profile.RESTARTS),
          core("believes r vouching senders", TALLY, "requiredSenderStake", OneLess.class, 200),
          core("believes one vouching peer", TALLY, "requiredPeerStake", Anybody.class, 200),
          core("acknowledges before others vouch", GC + "EntryStore", "held", Arrived.class, 200),
          core("no tail probe", "quack.ProbeTimer", "isDue", False.class, 200),
          core("φ-bits off by one", GC + "EntryStore", "phiList", Shift.class, 100),
          core("delivery out of order", GC + "EntryStore", "deliver", AnyOrder.class, 100),
          core("delivers twice", GC + "EntryStore", "deliver", Again.class, 100),
          core("ack before durable", HALF + "AbstractReceiver", "ack", Eager.class, 100),
          core("forwards twice", HALF + "AbstractReceiver", "forward", Twice.class, 100),
          core("forwards nothing", HALF + "AbstractReceiver", "forward", Nothing.class, 100),
          skips("skips on one sender's word", "stakeListing", Plenty.class, 100),
          skips("skips without waiting", "hasWaitEnded", True.class, 100),
          skips("waits for all before a skip", "isEnough", OfAll.class, 100),
          new Mutant(
              "sender restarts from what it read",
              "io.picsou.sim.node.SenderNode",
              "create",
              FromVisible.class,
              100));

  private Mutants() {}

  private static Mutant core(String what, String type, String method, Class<?> how, int seeds) {
    return new Mutant(what, CORE + type, method, how, seeds);
  }

  private static Mutant picsou(String what, String type, String method, Class<?> how, int seeds) {
    return new Mutant(what, PICSOU + type, method, how, seeds);
  }

  private static Mutant skips(String what, String method, Class<?> how, int seeds) {
    return new Mutant(what, PICSOU + "SkipRule", method, how, seeds, Profile.GAPS);
  }

  static final class Plenty {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long stake) {
      stake = stake > 0 ? Long.MAX_VALUE : 0;
    }
  }

  static final class OfAll {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Return(readOnly = false) boolean enough,
        @Advice.Argument(0) long stake,
        @Advice.FieldValue("senders") Cluster senders) {
      enough = stake == senders.totalStake();
    }
  }

  static final class OneLess {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long stake) {
      stake = Math.max(1, stake - 1);
    }
  }

  static final class Anybody {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long stake) {
      stake = 1;
    }
  }

  static final class Memory {
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 1, readOnly = false) boolean fromMemory) {
      fromMemory = true;
    }
  }

  static final class SkipFirst {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Return(readOnly = false) int replica, @Advice.FieldValue("senders") int senders) {
      replica = replica == 0 ? senders - 1 : replica;
    }
  }

  static final class First {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) int replica) {
      replica = 0;
    }
  }

  static final class Any {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Return(readOnly = false) long watermark,
        @Advice.FieldValue("watermarks") long[] watermarks) {
      for (long claim : watermarks) {
        watermark = Math.max(watermark, claim);
      }
    }
  }

  static final class Nothing {
    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter() {
      return true;
    }
  }

  static final class Zero {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long nanos) {
      nanos = 0;
    }
  }

  static final class Overdue {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long deadlineNanos) {
      deadlineNanos -= 3_600_000_000_000L;
    }
  }

  static final class Arrived {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long held, @Advice.This EntryStore store) {
      held = store.arrived();
    }
  }

  static final class True {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) boolean answer) {
      answer = true;
    }
  }

  static final class False {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) boolean answer) {
      answer = false;
    }
  }

  static final class OneEarlier {
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 3, readOnly = false) long delivered) {
      delivered = Math.max(0, delivered - 1);
    }
  }

  static final class DropAll {
    @Advice.OnMethodEnter
    static void enter(
        @Advice.Argument(value = 0, readOnly = false) long quacked,
        @Advice.Argument(value = 1, readOnly = false) long neededAfter,
        @Advice.FieldValue("offered") long offered) {
      quacked = offered;
      neededAfter = offered;
    }
  }

  static final class Uncounted {
    @Advice.OnMethodEnter
    static void enter(@Advice.FieldValue(value = "unquackedBytes", readOnly = false) long bytes) {
      bytes = 0;
    }
  }

  static final class Shift {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long[] bits) {
      for (int i = 0; i < bits.length; i++) {
        bits[i] <<= 1;
      }
    }
  }

  static final class AnyOrder {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Return(readOnly = false) Frame run,
        @Advice.FieldValue("waiting") TreeMap<Long, Frame> waiting) {
      if (run == null && !waiting.isEmpty()) {
        run = waiting.pollFirstEntry().getValue();
      }
    }
  }

  static final class Again {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Return Frame run,
        @Advice.FieldValue("waiting") TreeMap<Long, Frame> waiting,
        @Advice.FieldValue(value = "delivered", readOnly = false) long delivered) {
      if (run != null) {
        waiting.put(run.first(), run);
        delivered = run.first() - 1;
      }
    }
  }

  static final class Eager {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) Ack ack) {
      ack = new Ack(ack.held(), ack.held(), ack.phi());
    }
  }

  static final class Twice {
    @Advice.OnMethodExit
    static void exit(@Advice.FieldValue("out") ArrayDeque<Envelope> out) {
      out.add(out.peekLast());
    }
  }

  static final class FromVisible {
    @Advice.OnMethodEnter
    static void enter(
        @Advice.FieldValue(value = "offset", readOnly = false) long offset,
        @Advice.FieldValue("visible") long visible) {
      offset = visible;
    }
  }
}
