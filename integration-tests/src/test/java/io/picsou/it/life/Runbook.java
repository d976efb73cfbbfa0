package io.picsou.it.life;

import static io.picsou.it.life.Commands.IMPATIENT;
import static io.picsou.it.life.Commands.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.picsou.it.life.Commands.Result;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * The procedures of docs/failover.md and docs/restores.md, in which clients move or data is given
 * up.
 */
final class Runbook {
  /** The operator of a secured pair is not root, and follows the advice of this refusal. */
  private static final String MAY_NOT_COMPACT = "add --skip compaction";

  private static final String SKIP_COMPACTION = "--skip=compaction";

  /** The refusals for which the runbook says to give up what the standby's Kafka has received. */
  private static final String DRAIN_REFUSALS =
      "Start its workers|is not registered|its sink does not apply|Cannot drain the topic at";

  private final Deployment pair;
  private final Clients clients;
  private final History history;
  private final Causes causes;
  private final StandbyMonitor monitor;
  private final Commands commands;
  private final Operations operations;
  private final RescuedWrites rescued;

  /** The target of a planned switch that must be repeated, or null. */
  private Site unfinishedSwitch;

  /** Whether the primary has lost its data, so that no rescue file can have its last writes. */
  private boolean dataIsLost;

  private boolean promotedIncomplete;

  Runbook(Context context, Operations operations, RescuedWrites rescued) {
    pair = context.pair();
    clients = context.clients();
    history = context.history();
    causes = context.causes();
    monitor = context.monitor();
    commands = context.commands();
    this.operations = operations;
    this.rescued = rescued;
  }

  void plannedSwitch(KillPoint killPoint) throws IOException, InterruptedException {
    switchTo(pair.standby(), killPoint);
  }

  /** Repeats a planned switch that was killed or blocked. */
  void finishSwitch() throws IOException, InterruptedException {
    if (unfinishedSwitch != null) {
      switchTo(unfinishedSwitch, KillPoint.NONE);
    }
  }

  private void switchTo(Site site, KillPoint killPoint) throws IOException, InterruptedException {
    if (!pair.isBlocked() && (!causes.damaged.isEmpty() || operations.mayRefuseHandover())) {
      operations.start(KillPoint.NONE);
    }
    unfinishedSwitch = site;
    Result result = failover(site, killPoint, pair.isBlocked() ? IMPATIENT : PATIENT);
    if (result.succeeded()) {
      unfinishedSwitch = null;
      causes.started();
    } else if (!result.wasKilled() && !pair.isBlocked()) {
      result.assertSuccess();
    }
  }

  /** No command may pass over a primary that has lost its data, until the operator has decided. */
  void assessLostData() throws IOException, InterruptedException {
    dataIsLost = true;
    commands.run("status", PATIENT).assertFailure();
    Result start = commands.start(KillPoint.NONE, PATIENT);
    start.assertFailure();
    assertThat(start.output()).contains("--lost", "--replace");
    Result failover = commands.run("failover", pair.standby().name(), PATIENT);
    failover.assertFailure();
    // Without a role record, the advice is the start above.
    boolean hasRole = !pair.primary().etcd().read().roleRecord(pair.standby().name()).isEmpty();
    assertThat(failover.output()).contains("--lost", hasRole ? "--replace" : "connect start");
  }

  /** The operator first repairs the standby's site, except for a lost member. */
  void promote(KillPoint killPoint) throws IOException, InterruptedException {
    Site old = pair.primary();
    Site site = pair.standby();
    unfinishedSwitch = null;
    site.etcd().setFull(false);
    site.kafka().recover();
    Result result = failover(site, killPoint, "--lost", PATIENT);
    if (result.wasKilled()) {
      result = failover(site, KillPoint.NONE, "--lost", PATIENT);
    }
    promotedIncomplete = !site.equals(pair.primary());
    if (promotedIncomplete) {
      assertRefusalHasCause(result);
      result = failover(site, KillPoint.NONE, "--lost", "--allow-incomplete", IMPATIENT);
    }
    // A repetition also has the goal to make the old primary a standby, if that accepts
    // connections.
    if (!result.output().contains("the primary already") || !old.etcd().hasFrozenMember()) {
      result.assertSuccess();
    }
  }

  private void assertRefusalHasCause(Result refusal) {
    if (causes.gap && !pair.standby().etcd().read().isCompleteCopyOf(pair.primary().name())) {
      assertThat(refusal.output()).contains("--allow-incomplete");
    } else if (causes.damaged.contains(pair.standby())) {
      assertThat(refusal.output()).containsPattern(DRAIN_REFUSALS);
    } else {
      refusal.assertSuccess();
    }
  }

  void failBack(KillPoint killPoint) throws IOException, InterruptedException {
    pair.recover();
    Result result = commands.start(killPoint, "--replace", PATIENT);
    finishCopy(result.wasKilled() ? commands.start(KillPoint.NONE, "--replace", PATIENT) : result);
  }

  /** The manual offers this way to fail back only after the promotion of a complete copy. */
  void repeatPromotion() throws IOException, InterruptedException {
    if (promotedIncomplete) {
      failBack(KillPoint.NONE);
    } else {
      pair.recover();
      finishCopy(failover(pair.primary(), KillPoint.NONE, "--lost", PATIENT));
    }
  }

  void overwrite() {
    State copy = State.read(pair.standby().etcd());
    clients.moveTo(pair.primary().etcd());
    rescued.expectValues(copy, history.acknowledged());
    causes.gap = true;
    monitor.whileRewinding(() -> failBack(KillPoint.NONE));
    clients.resume();
  }

  private void finishCopy(Result result) throws IOException {
    result.assertSuccess();
    assertThat(pair.standby().etcd().read().isCompleteCopyOf(pair.primary().name()))
        .as("the copy is complete after exit code 0")
        .isTrue();
    rescued.assertSaved(history.proposed());
    dataIsLost = false;
    causes.started();
  }

  /** Runs {@code failover}, and stops and moves the clients when it says so. */
  private Result failover(Site site, KillPoint killPoint, String... options)
      throws IOException, InterruptedException {
    List<String> arguments = Lists.asList(site.name(), options);
    PromotionCheck check = new PromotionCheck(pair, site, history, monitor.position());
    Consumer<List<String>> operator =
        lines -> {
          String line = lines.get(lines.size() - 1);
          if (line.startsWith("Stop all clients")) {
            clients.stop();
          } else if (line.contains("lients may write") && !site.equals(pair.primary())) {
            clients.stop();
            admitClients(check, arguments, String.join("\n", lines));
          }
        };
    Result result = commands.run(killPoint, operator, "failover", arguments);
    if (!result.wasKilled()
        && result.output().contains(MAY_NOT_COMPACT)
        && !result.succeeded()
        && !arguments.contains(SKIP_COMPACTION)) {
      return failover(
          site, killPoint, Lists.asList(SKIP_COMPACTION, options).toArray(String[]::new));
    }
    if (result.succeeded()) {
      assertThat(pair.primary().name())
          .as("the site that admits clients after%n%s", result.output())
          .isEqualTo(site.name());
    }
    return result;
  }

  private void admitClients(PromotionCheck check, List<String> arguments, String output) {
    SiteEtcd etcd = pair.standby().etcd();
    if (arguments.contains("--lost")) {
      check.afterDisaster(output, arguments.contains("--allow-incomplete"));
      causes.gap = true;
      if (!dataIsLost) {
        rescued.expectLastWrites(history, State.read(etcd));
      }
    } else {
      check.afterSwitch(output);
    }
    clients.moveTo(etcd);
    monitor.whileRewinding(pair::swapRoles);
    causes.damaged.clear();
    clients.resume();
  }
}
