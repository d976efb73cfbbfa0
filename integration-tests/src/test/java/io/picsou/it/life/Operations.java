package io.picsou.it.life;

import static io.picsou.it.life.Commands.IMPATIENT;
import static io.picsou.it.life.Commands.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.it.life.Commands.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/** The procedures of docs/operations.md and docs/troubleshooting.md, which keep the roles. */
final class Operations {
  private static final long BUMP = 1_000_000_000_000L;
  private static final int MAX_AGE_SECONDS = 10;
  private static final String RETENTION = "topic.creation.default.retention.ms";
  private static final Pattern HANDOVER_REFUSALS =
      Pattern.compile("must deliver its entries first|with the previous pair file");

  private final Deployment pair;
  private final Clients clients;
  private final History history;
  private final Causes causes;
  private final StandbyMonitor monitor;
  private final Commands commands;
  private long retentionMillis = Duration.ofDays(7).toMillis();
  private boolean hasStarted;

  Operations(Context context) {
    pair = context.pair();
    clients = context.clients();
    history = context.history();
    causes = context.causes();
    monitor = context.monitor();
    commands = context.commands();
  }

  /** A plain {@code start} must succeed exactly if no fault blocks the link. */
  void start(KillPoint killPoint) throws IOException, InterruptedException {
    long position = history.acknowledged().position();
    Result result = commands.start(killPoint, pair.isBlocked() ? IMPATIENT : PATIENT);
    assertNoFalseAlarm(result);
    causes.stopped = true;
    if (result.wasKilled()) {
      return;
    }
    if (pair.isBlocked()) {
      result.assertFailure();
      return;
    }
    if (mayRefuseHandover() && HANDOVER_REFUSALS.matcher(result.output()).find()) {
      catchUpWithPreviousFile();
      result = commands.start(KillPoint.NONE, PATIENT);
    }
    result.assertSuccess();
    assertStandbyHas(position);
    causes.started();
    if (!hasStarted) {
      hasStarted = true;
      causes.gap = false;
    }
  }

  /** Returns whether the pair file needs new topics, which the primary may be unable to fill. */
  boolean mayRefuseHandover() {
    return causes.gap && !registeredRetention().equals(Long.toString(retentionMillis));
  }

  private void catchUpWithPreviousFile() throws IOException, InterruptedException {
    pair.set(RETENTION, registeredRetention());
    commands.start(KillPoint.NONE, PATIENT).assertSuccess();
    pair.set(RETENTION, Long.toString(retentionMillis));
  }

  private String registeredRetention() {
    return pair.primary().kafka().connectors().stream()
        .filter(connector -> connector.name().endsWith("-etcd-source"))
        .map(connector -> connector.setting(RETENTION))
        .findAny()
        .orElse(Long.toString(retentionMillis));
  }

  void stop() throws IOException, InterruptedException {
    causes.stopped = true;
    if (pair.isKafkaDown()) {
      commands.run("stop", IMPATIENT);
    } else {
      commands.run("stop", PATIENT).assertSuccess();
    }
  }

  void handOver(KillPoint killPoint) throws IOException, InterruptedException {
    pair.set(RETENTION, Long.toString(++retentionMillis));
    start(killPoint);
  }

  void replaceMember(Site site) throws IOException, InterruptedException {
    site.etcd().replaceMember();
    start(KillPoint.NONE);
  }

  /** Follows docs/install.md. Replication continues between the backup and the restore. */
  void bump() {
    assertThat(Etcdctl.canBumpRevision())
        .as("-Dpicsou.etcd names the folder that scripts/install.sh newer-etcd prints")
        .isTrue();
    SiteEtcd standby = pair.standby().etcd();
    long lead = Math.max(0, pair.primary().etcd().read().revision() - standby.read().revision());
    Path backup = standby.backUp("bump");
    clients.awaitRounds(5);
    monitor.whileRewinding(
        () -> standby.restore(backup, "--bump-revision=" + (lead + BUMP), "--mark-compacted"));
  }

  /** If {@code status} succeeds, the standby must have every write that is older than its limit. */
  Result status() throws IOException, InterruptedException {
    long position = history.positionAt(Instant.now().minusSeconds(MAX_AGE_SECONDS));
    Result result = commands.run("status", IMPATIENT, "--max-age-seconds=" + MAX_AGE_SECONDS);
    assertNoFalseAlarm(result);
    if (result.succeeded()) {
      assertStandbyHas(position);
    }
    return result;
  }

  /**
   * After all faults have ended, the pair must catch up by itself, unless it has a cause for a
   * start.
   */
  void heal() throws IOException, InterruptedException {
    if (causes.needStart()) {
      start(KillPoint.NONE);
    }
    long position = clients.awaitPut();
    awaitWithoutFailedTasks("the standby catches up", () -> monitor.position() >= position);
    awaitWithoutFailedTasks("the status is good", () -> status().succeeded());
    commands.run("verify", PATIENT).assertSuccess();
    clients.stop();
    Waits.await("the sites are equal").untilAsserted(this::assertSitesAreEqual);
    clients.resume();
    causes.healed();
  }

  private void awaitWithoutFailedTasks(String what, Callable<Boolean> condition) {
    Waits.await(what)
        .pollInterval(Duration.ofSeconds(1))
        .failFast(monitor::check)
        .until(() -> {
          List<String> failures = pair.failures();
          if (!failures.isEmpty()) {
            assertThat(causes.brokerFailed).as("tasks have a cause to fail: %s", failures).isTrue();
            assertThat(failures)
                .as("the errors after the loss of a broker")
                .allMatch(error -> error.contains("-source"));
            causes.brokerFailed = false;
            start(KillPoint.NONE);
          }
          return condition.call();
        });
  }

  private void assertSitesAreEqual() {
    String source = pair.primary().name();
    Keyspace original = pair.primary().etcd().read();
    Keyspace copy = pair.standby().etcd().read();
    assertThat(State.read(pair.primary().etcd()))
        .as("the primary")
        .isIn(history.acknowledged(), history.proposed());
    assertThat(copy.isCompleteCopyOf(source)).as("the copy is complete").isTrue();
    assertThat(copy.clientValues()).isEqualTo(original.clientValues());
    assertThat(copy.recordedLeases(source)).isEqualTo(original.leases());
    assertThat(copy.leases()).as("leases that run on the standby").isEmpty();
    assertThat(ballast(pair.standby())).as("the ballast").isEqualTo(ballast(pair.primary()));
  }

  private static Map<String, Integer> ballast(Site site) {
    Map<String, String> values = site.etcd().call(client -> client.content(Clients.BALLAST));
    return Maps.transformValues(values, String::hashCode);
  }

  private void assertStandbyHas(long position) {
    assertThat(State.positionOf(pair.standby().etcd().read()))
        .as("the position of the standby after exit code 0")
        .isGreaterThanOrEqualTo(position);
  }

  private static void assertNoFalseAlarm(Result result) {
    assertThat(result.output())
        .as("the advice for a primary that has lost nothing")
        .doesNotContain("has lost data", "another history", "was restored");
  }
}
