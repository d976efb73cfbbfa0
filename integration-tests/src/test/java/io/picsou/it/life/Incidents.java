package io.picsou.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.standby.pair.rest.RegisteredConnector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** What happens to a pair without its operator. Each incident records what it is a cause of. */
final class Incidents {
  enum Server {
    MEMBER,
    BROKER,
    WORKER
  }

  enum Loss {
    KILLED,
    FROZEN,
    ETCD
  }

  enum Backup {
    RECENT,
    EMPTY
  }

  /** With this many writes, a fault has left a backlog when the next step begins. */
  private static final int WRITES_DURING_FAULT = 10;

  /** A repair replays at most this many revisions. */
  private static final int MAX_REPLAY = 25_000;

  /**
   * How often a rebuilt site is watched for five rounds of the clients, unless a task fails before.
   */
  private static final int REBUILD_OBSERVATIONS = 30;

  private final Deployment pair;
  private final Clients clients;
  private final Causes causes;
  private final StandbyMonitor monitor;

  Incidents(Context context) {
    pair = context.pair();
    clients = context.clients();
    causes = context.causes();
    monitor = context.monitor();
  }

  void fail(Site site, Server server, Fault fault) throws IOException, InterruptedException {
    switch (server) {
      case MEMBER -> site.etcd().failMember(fault);
      case BROKER -> site.kafka().failBroker(fault);
      case WORKER -> site.kafka().failWorker(fault);
    }
    causes.brokerFailed |= server == Server.BROKER;
    clients.awaitRounds(WRITES_DURING_FAULT);
  }

  void stallDisk(Site site) {
    site.etcd().stallDisk();
    clients.awaitRounds(WRITES_DURING_FAULT);
  }

  void cut() {
    pair.line().cut();
    clients.awaitRounds(WRITES_DURING_FAULT);
  }

  void fill(Site site) {
    site.etcd().setFull(true);
    clients.awaitRounds(WRITES_DURING_FAULT);
  }

  void deleteTopics(Site site) throws IOException, InterruptedException {
    causes.damaged.add(site);
    site.kafka().deleteLinkTopics();
    clients.awaitRounds(WRITES_DURING_FAULT);
  }

  void wipeKafka(Site site) throws IOException, InterruptedException {
    causes.damaged.add(site);
    site.kafka().startEmpty();
  }

  void compact(Site site) {
    if (site.equals(pair.primary())) {
      causes.primaryCompacted();
    }
    site.etcd().compact(site.etcd().read().revision());
  }

  void burst(int revisions) {
    if (revisions >= MAX_REPLAY) {
      causes.gap = true;
    }
    pair.primary().etcd().setFull(false);
    Clients.burst(pair.primary().etcd(), revisions);
  }

  void burstOfLeases(int keys) {
    // Each key causes a second revision when it expires.
    if (2 * keys >= MAX_REPLAY) {
      causes.gap = true;
    }
    pair.primary().etcd().setFull(false);
    Clients.burstOfLeases(pair.primary().etcd(), keys);
  }

  void lose(Loss loss) throws IOException, InterruptedException {
    Fault fault = loss == Loss.FROZEN ? Fault.FREEZE : Fault.KILL;
    if (loss != Loss.ETCD) {
      pair.primary().kafka().failAll(fault);
      clients.awaitRounds(WRITES_DURING_FAULT);
    }
    pair.primary().etcd().failAll(fault);
    clients.stop();
  }

  void rebuild() throws IOException, InterruptedException {
    Site site = pair.primary();
    site.kafka().recover();
    List<RegisteredConnector> saved = site.kafka().connectors();
    lose(Loss.KILLED);
    site.etcd().wipe();
    Clients.burst(site.etcd(), 1);
    // This gap is no cause for an incomplete copy, because the cluster is unrelated.
    site.etcd().compact(site.etcd().read().revision());
    site.kafka().startEmpty();
    pair.recover();
    saved.forEach(site.kafka()::register);
    // No task needs to fail if the link is stopped or damaged, so the wait ends either way.
    for (int i = 0; i < REBUILD_OBSERVATIONS && pair.failures().isEmpty(); i++) {
      clients.awaitRounds(5);
      monitor.check();
    }
  }

  /** Restores the primary of a healthy pair, when the standby has a write that the backup lacks. */
  void restore(Backup backup) {
    Site site = pair.primary();
    Path file = backup == Backup.EMPTY ? site.emptyBackup() : site.etcd().backUp("recent");
    long position = clients.awaitPut();
    Waits.await("the standby is newer than the backup")
        .failFast(monitor::check)
        .until(() -> monitor.position() >= position);
    clients.stop();
    site.etcd().restore(file);
    Waits.await("the source stops")
        .failFast(monitor::check)
        .untilAsserted(() ->
            assertThat(site.kafka().failures())
                .anyMatch(error -> error.contains("was restored from a backup or wiped")));
  }
}
