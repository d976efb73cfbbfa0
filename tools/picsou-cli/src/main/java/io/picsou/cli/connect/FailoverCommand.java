package io.picsou.cli.connect;

import io.picsou.cli.failover.RescueOptions;
import io.picsou.cli.failover.SkipOption;
import io.picsou.common.Timer;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.rsm.RsmException;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.Executor;
import io.picsou.standby.failover.Liveness;
import io.picsou.standby.failover.Promotions;
import io.picsou.standby.failover.RefusedException;
import io.picsou.standby.failover.RevocationWait;
import io.picsou.standby.failover.Site;
import io.picsou.standby.pair.check.SplitCheck;
import io.picsou.standby.pair.control.PairSession;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.planner.Refusal;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Request.Consent;
import io.picsou.standby.planner.Request.Trigger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code picsou connect failover}: promotes the standby, and reverses replication. */
@Command(
    name = "failover",
    description = {
      "Promotes the side TO to primary, and makes the other side its standby. To fail back, run it"
          + " with the other side.",
      "Stop your clients when it says so. It waits until TO has all their writes, says when they"
          + " may write there, and reverses replication."
    })
final class FailoverCommand implements Callable<Integer> {
  private static final Duration RETRY_BACKOFF = Duration.ofSeconds(3);

  @Mixin private PairFile file;

  @Parameters(index = "1", paramLabel = "TO", description = "The side that clients move to.")
  private String to;

  @Option(
      names = "--lost",
      description =
          "Promote TO without the last writes to the other side. Repeat the command when that side"
              + " is back: it saves those writes to a rescue file, and makes the side a standby.")
  private boolean lost;

  @Option(
      names = "--allow-incomplete",
      description =
          "With --lost: promote TO even if its copy is incomplete, or if it cannot apply all"
              + " entries that it has received.")
  private boolean allowIncomplete;

  @Mixin private SkipOption skip;
  @Mixin private RescueOptions rescue;
  @Mixin private ConnectOptions options;

  /** Whether this command has made a planned promotion. An earlier one may have had --lost. */
  private boolean hasSwitched;

  @Override
  public Integer call() throws InterruptedException {
    Pair pair = file.read();
    if (pair.kind() == PairKind.FILES) {
      throw new InvalidConfigurationException(
          List.of(
              ("Log files have no failover, because a copy has no role to change: it is an ordinary file. Before anything else"
                      + " writes to a copy, end the link with: picsou connect stop %s --remove")
                  .formatted(pair.argument())));
    }
    try (ProgressOutput out = options.begin()) {
      RevocationWait.around(
          () -> pair.side(to).etcd().config(), out::say, () -> failOver(pair, out));
    }
    return ExitCode.OK;
  }

  private void failOver(Pair pair, ProgressOutput out) throws InterruptedException {
    PairSide primary = pair.side(to);
    PairSide old = pair.other(primary);
    PairLink forward = PairLink.withNewId(pair, old, primary, false);
    PairLink reverse = PairLink.withNewId(pair, primary, old, false);
    checkUsage(forward, reverse);
    try (PairSession session =
        options.open(pair, out, lost ? old : null, rescue.dryRun(), !skip.skipsDrain())) {
      session.use(skip.promotion());
      session.keepTuningFrom(old);
      Request promotion =
          lost ? new Request.PromoteLost(allowIncomplete, skip.skipsDrain()) : new Request.Switch();
      PairLink link = session.logNames().current(forward, lost);
      if (lost && !rescue.dryRun()) {
        if (!skip.skipsDrain()) {
          session.beginDrain(link);
        }
        // This uses the seconds in which the command waits for the lost side.
        Site standby = session.site(link, primary);
        session
            .promotion()
            .prefetch(standby.config(), standby.checkpointKey(), standby.replicatedKeys());
      }
      SplitCheck.require(pair, lost ? old : null);
      Executor executor = session.executor(link, rescue.directory(), allowIncomplete);
      Promotions promotions = new Promotions(List.of(executor), session);
      boolean repeated = false;
      if (!rescue.dryRun()) {
        repeated = promotions.run(promotion).isEmpty();
        hasSwitched = !lost && !repeated;
      } else if (promotions.dryRun(promotion)) {
        session.say("Would then make %s a standby of %s.".formatted(old.name(), to));
        return;
      }
      session.endDrain();
      session.limitRequestsTo(null);
      if (lost && repeated && Liveness.acceptsConnections(old.etcd().addresses())) {
        reverseWhenReady(reverse, out, session.timeout());
      } else {
        reverseUnlessLost(session, reverse);
      }
    }
  }

  private void checkUsage(PairLink forward, PairLink reverse) {
    if (allowIncomplete && !lost) {
      throw new InvalidConfigurationException(List.of("--allow-incomplete needs --lost"));
    }
    if (skip.skipsDrain() && !lost) {
      throw new InvalidConfigurationException(List.of("--skip drain needs --lost"));
    }
    Scope there = forward.keys();
    Scope back = reverse.keys();
    if (!lost && !there.isSameAs(back)) {
      throw new InvalidConfigurationException(
          List.of(
              "%s replicates %s from %s, but %s from %s. Give both sides the prefixes of %3$s"
                  .formatted(forward.pair().file(), there, forward.from().name(), back, to)));
    }
  }

  private void reverse(PairSession session, PairLink reverse) throws InterruptedException {
    Request.Replicate request =
        new Request.Replicate(lost ? Consent.LOST : Consent.NONE, Trigger.START, 0);
    Executor executor =
        session.executor(session.logNames().forStart(reverse, false), rescue.directory(), false);
    if (rescue.dryRun()) {
      executor.dryRun(request);
    } else {
      executor.run(request);
      if (hasSwitched) {
        session.say(
            "The switch is complete, and no write to %s was lost.".formatted(reverse.to().name()));
      }
      executor.recommendBump();
    }
  }

  /** The lost side is coming back, so the only goal that is left is to make it the standby. */
  private void reverseWhenReady(PairLink reverse, ProgressOutput out, Duration timeout)
      throws InterruptedException {
    Timer deadline = Timer.start(timeout);
    while (true) {
      try (PairSession session = options.open(reverse.pair(), out, null, rescue.dryRun())) {
        reverse(session, reverse);
        return;
      } catch (RsmException e) {
        if (!e.retriable() && !isUnreachable(e)) {
          throw e;
        }
        if (deadline.isExpired()) {
          throw RsmException.fatal(noCopyYet(reverse, e));
        }
        out.say("  waiting for %s: %s".formatted(reverse.to().name(), e.getMessage()));
        deadline.sleep(RETRY_BACKOFF);
      }
    }
  }

  private void reverseUnlessLost(PairSession session, PairLink reverse)
      throws InterruptedException {
    try {
      reverse(session, reverse);
    } catch (RefusedException e) {
      if (!lost || !isUnreachable(e)) {
        throw e;
      }
      session.say(noCopyYet(reverse, e));
    }
  }

  private static boolean isUnreachable(RsmException failure) {
    return failure instanceof RefusedException refused
        && (refused.refusal() == Refusal.TARGET_UNREACHABLE
            || refused.refusal() == Refusal.WORKERS_UNREACHABLE);
  }

  private String noCopyYet(PairLink reverse, RsmException cause) {
    return ("%s runs without a standby, so %1$s has no copy yet at the other site: %s.%nKeep clients away from %s."
            + " Repeat this command when %3$s is back. That leaves the keys of %1$s unchanged, saves any writes that"
            + " only %3$s has to a file, and overwrites %3$s to make it the standby.")
        .formatted(to, cause.getMessage().replaceFirst("\\.$", ""), reverse.to().name());
  }
}
