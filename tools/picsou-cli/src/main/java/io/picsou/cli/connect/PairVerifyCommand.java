package io.picsou.cli.connect;

import io.picsou.cli.process.RestLogin;
import io.picsou.common.Time;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.ScopeCheck;
import io.picsou.standby.failover.Site;
import io.picsou.standby.failover.SiteStatus;
import io.picsou.standby.failover.StandbyHistory;
import io.picsou.standby.mirror.MirrorCheck;
import io.picsou.standby.pair.check.SplitCheck;
import io.picsou.standby.pair.control.PairSession;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code picsou connect verify}: whether the standby has exactly the keys that the primary had. */
@Command(
    name = "verify",
    description = {
      "Compares the keys of the standby with those of the primary at the standby's checkpoint, and prints each key that differs. Clients may keep writing.",
      "For etcd, it needs no workers. It changes nothing. The exit code is 1 if a key differs, or if the sides cannot be compared. It does not check the age of the copy.",
      "For log files, the workers compute digests of the log and of each copy. It names the first line that differs, and the lines that it cannot check."
    })
final class PairVerifyCommand implements Callable<Integer> {
  @Mixin private PairFile file;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "The longest time to wait without any progress. Default: ${DEFAULT-VALUE}")
  private long timeoutSeconds;

  @Mixin private RestLogin login;
  @Spec private CommandSpec spec;

  /** It prints to standard error, so that standard output has only the result. */
  private ProgressOutput progress;

  private MirrorCheck comparison;
  private long differing;
  private long keysAtProgress = -1;
  private Duration progressedAt;

  @Override
  public Integer call() throws InterruptedException {
    Pair pair = file.read();
    PrintWriter out = spec.commandLine().getOut();
    if (pair.kind() == PairKind.FILES) {
      try (ProgressOutput err = ProgressOutput.start(spec.commandLine().getErr())) {
        Duration timeout = Duration.ofSeconds(timeoutSeconds);
        return new LogCommands(pair.logFiles().orElseThrow(), login.security(), timeout, out)
            .verify(err);
      }
    }
    try (ProgressOutput err = ProgressOutput.start(spec.commandLine().getErr());
        PairSession session =
            new PairSession(
                pair,
                new RestLogin().security(),
                ProgressOutput.silent(),
                Duration.ofSeconds(timeoutSeconds),
                null)) {
      progress = err;
      session.contactEtcd();
      SplitCheck.require(pair, null);
      PairLink link = direction(pair, session);
      Site primary = session.site(link, link.from());
      Site standby = session.site(link, link.to());
      new ScopeCheck(primary, standby).require().ifPresent(progress::say);
      if (!ClusterWatch.isAllowed(primary.etcd())) {
        progress.say(
            "Not checked: the digest of the history, because this user may not read all keys of %s."
                .formatted(primary.name()));
      }
      Optional<String> divergence =
          new StandbyHistory(primary, standby, session).findDivergence(/* comparesKeys= */ false);
      divergence.ifPresent(out::println);
      compare(session, link, out);
      return differing == 0 && divergence.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    } finally {
      out.flush();
    }
  }

  private static PairLink direction(Pair pair, PairSession session) throws InterruptedException {
    List<PairLink> links = new ArrayList<>();
    for (PairSide side : pair.sides()) {
      PairLink link =
          session
              .logNames()
              .current(
                  PairLink.withNewId(pair, pair.other(side), side, false),
                  /* sourceIsLost= */ true);
      if (SiteStatus.read(session.site(link, side)).isStandby()) {
        links.add(link);
      }
    }
    if (links.size() != 1) {
      throw RsmException.fatal(
          "%s side is a standby of the other, so they cannot be compared. See: picsou connect status %s"
              .formatted(links.isEmpty() ? "Neither" : "Each", pair.argument()));
    }
    return links.get(0);
  }

  private void compare(PairSession session, PairLink link, PrintWriter out)
      throws InterruptedException {
    try (MirrorCheck check =
        MirrorCheck.ofLog(
            session.etcd(link.from()).end(),
            session.etcd(link.to()).end(),
            link.log(),
            link.keys().keys(),
            this::hasStalled)) {
      comparison = check;
      check.run(difference -> {
        out.println(difference);
        differing++;
      });
      check.notes().forEach(progress::say);
      out.printf(
          "%s of %s keys differ between %s and revision %s of %s.%n",
          differing, check.keys(), link.to(), check.revision(), link.from());
    } catch (CancellationException e) {
      throw new RsmException(
          "The comparison has made no progress for %s s. Check both etcd clusters, or raise --give-up."
              .formatted(timeoutSeconds),
          false,
          e);
    }
  }

  private boolean hasStalled() {
    if (comparison.keys() != keysAtProgress) {
      progress.onProgress("comparing keys", comparison.percent(), 100);
      keysAtProgress = comparison.keys();
      progressedAt = Time.SYSTEM.now();
    }
    return Time.SYSTEM.now().minus(progressedAt).compareTo(Duration.ofSeconds(timeoutSeconds)) > 0;
  }
}
