package io.picsou.standby.rounds;

import io.picsou.etcd.client.EtcdCluster;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The faults and workloads that a round can inject. Most of them start while changes are in flight.
 */
enum Fault {
  MANY_WRITES(round -> round.source().clients.write(150)),
  HOT_KEY(round -> round.source().clients.writeHot(200)),
  LEASES(round -> {
    round.source().clients.writeLeased(12, 2);
    round.waitMillis(round.random.nextInt(4_000));
  }),
  COMPACTION(round -> round.source().compact()),
  COMPACTED_TARGET(round -> round.target().compact()),
  SLOW_TARGET(Fault::slowTarget),
  SILENT_TARGET(round -> {
    round.target().pause(true);
    round.source().clients.write(20);
    round.waitMillis(round.random.nextInt(8_000));
    round.target().pause(false);
  }),
  LARGE_AMONG_SMALL(Fault::largeAmongSmall),
  FULL_TARGET(Fault::fullTarget),
  FULL_SOURCE(Fault::fullSource),
  LOST_CONNECTIONS(round -> {
    round.link().disconnect(round.random.nextBoolean());
    round.source().clients.write(20);
  }),
  LATE_REQUESTS(Fault::lateRequests),
  FOREIGN_WRITE_DURING_LARGE_BATCH(Fault::foreignWriteDuringLargeBatch),
  NEW_CERTIFICATES(
      round -> (round.random.nextBoolean() ? round.source() : round.target()).renewCertificates()),
  LIMITED_USERS(round -> {
    round.source().limitUsers(round.link());
    round.target().limitUsers(round.link());
  }),
  SOURCE_MEMBER_OFFLINE(round -> memberOffline(round, round.source(), false)),
  SOURCE_MEMBER_OFFLINE_IN_COMPACTION(round -> memberOffline(round, round.source(), true)),
  TARGET_MEMBER_OFFLINE(round -> memberOffline(round, round.target(), false)),
  RESTORED_SOURCE(round -> restoredSource(round, true)),
  RESTORED_SOURCE_WITH_OTHER_ID(round -> restoredSource(round, false)),
  RESTORED_TARGET(Fault::restoredTarget),
  SEEDED_TARGET(Fault::seededTarget),
  KILLED(round -> {
    round.link().killOne();
    round.source().clients.write(round.random.nextInt(30));
    round.startLink();
  }),
  STOPPED_IN_COMPACTION(Fault::stoppedInCompaction),
  ASKED_FOR_SNAPSHOT(round -> round.link().askForSnapshot()),
  ANOTHER_INSTANCE(Round::startLink),
  FOREIGN_WRITE_OUTSIDE_RANGE(round -> {
    if (!round.link().range.prefix().isEmpty()) {
      round.target().clients.put("z/" + round.random.nextInt(9));
    }
  }),
  FOREIGN_WRITE_TO_OWN_KEY(round -> {
    if (round.random.nextBoolean()) {
      round.settle(); // Otherwise the first copy may not have started.
    }
    round.target().clients.put(Clients.KEYS + "own/" + round.random.nextInt(9));
    round.source().clients.write(round.random.nextInt(30));
  }),
  FOREIGN_WRITES_TO_SAME_KEYS(Fault::sameKeys),
  CONCURRENT_FOREIGN_WRITE(Fault::sameMoment),
  FOREIGN_WRITES_WHILE_STOPPED(round -> {
    round.link().killAll();
    sameKeys(round);
    round.startLink();
  }),
  CHANGED_DIRECTION(round -> {
    if (round.random.nextBoolean()) {
      round.settle();
    }
    round.changeDirection();
  }),
  CHANGED_DIRECTION_AND_BACK(Round::changeDirectionAndBack);

  private static final int FILLING = 100;

  /** Longer than a restore takes. */
  private static final int LEASE_SECONDS = 8;

  private final Consumer<Round> action;

  Fault(Consumer<Round> action) {
    this.action = action;
  }

  void inject(Round round) {
    action.accept(round);
  }

  private static void slowTarget(Round round) {
    for (int i = 0; i < 6; i++) {
      round.target().pause(true);
      round.source().clients.write(10);
      round.waitMillis(300);
      round.target().pause(false);
      round.waitMillis(20);
    }
  }

  /**
   * While one change is in flight, large and small ones queue up that could share a transaction.
   */
  private static void largeAmongSmall(Round round) {
    Clients clients = round.source().clients;
    for (int i = 0; i < 3; i++) {
      clients.put(clients.key());
      round.waitMillis(200);
      round.target().pause(true);
      clients.put(clients.key());
      round.waitMillis(200);
      for (int more = round.random.nextInt(4); more >= 0; more--) {
        clients.writeLarge(round.random.nextInt(200_000));
      }
      clients.writeLarge();
      clients.write(5);
      round.target().pause(false);
    }
  }

  /** The source rewrites a few keys until the target's quota is exhausted. */
  private static void fullTarget(Round round) {
    for (int i = 0; i < FILLING; i++) {
      round.source().clients.writeLarge(300_000);
    }
    round.waitMillis(round.random.nextInt(6_000));
    if (round.target().isFull()) {
      round.await("it says that the target is full", () -> round.link().hasLogged("space"));
    }
    round.target().freeSpace();
    round.settle();
  }

  /** Neither clients nor source tasks can write to the source until its operator frees space. */
  private static void fullSource(Round round) {
    Site source = round.source();
    source.delayOperator(round.random.nextInt(6_000));
    for (int i = 0; i < FILLING; i++) {
      source.clients.writeLarge(300_000);
    }
    source.delayOperator(0);
  }

  /**
   * Kills and restarts a member. The first member is spared if there are others, because the
   * clients use it.
   */
  private static void memberOffline(Round round, Site site, boolean compacts) {
    EtcdCluster cluster = site.cluster;
    int member = cluster.size() == 1 ? 0 : 1 + round.random.nextInt(cluster.size() - 1);
    int writes = round.random.nextInt(60);
    cluster.kill(member);
    if (cluster.size() > 1 || site == round.target()) {
      round.source().clients.write(writes);
      if (compacts) {
        round.source().compact();
        round.source().clients.write(writes);
      }
    }
    cluster.restart(member);
  }

  private static void restoredSource(Round round, boolean sameId) {
    if (!sameId) {
      // A log recognizes a restored cluster only if the backup was taken after the log started.
      round.settle();
    }
    Site source = round.source();
    source.backUp();
    source.clients.write(round.random.nextInt(40));
    round.waitMillis(round.random.nextInt(1_000));
    source.clients.endLeases();
    source.restore(source, sameId);
    if (round.link().instances() > 1) {
      // Replicas that had not read that far cannot detect that revisions are reused.
      round.allowUnknownStates();
    }
  }

  private static void restoredTarget(Round round) {
    Site target = round.target();
    target.backUp();
    round.source().clients.write(round.random.nextInt(40));
    round.waitMillis(round.random.nextInt(1_000));
    target.restore(target, true);
  }

  /**
   * Restores the target from a backup of the source. Its keys keep their leases, which nobody
   * renews there.
   */
  private static void seededTarget(Round round) {
    Site source = round.source();
    round.settle();
    round.link().stopAll();
    source.clients.writeLeased(10, LEASE_SECONDS);
    source.backUp();
    source.clients.write(round.random.nextInt(10));
    round.target().restore(source, false);
    round.allowUnknownStates();
    round.link().start(true);
    round.waitMillis(LEASE_SECONDS * 1_000 + 2_000);
    round.settle();
  }

  private static void stoppedInCompaction(Round round) {
    round.link().killAll();
    round.source().clients.write(round.random.nextInt(3));
    if (round.random.nextBoolean()) {
      round.target().compact();
    }
    round.source().compact();
    round.source().clients.write(round.random.nextInt(3));
    round.startLink();
  }

  /**
   * A foreign write and a replicated write both wait at the paused target, which may process either
   * first.
   */
  private static void sameMoment(Round round) {
    Clients targetClients = round.target().clients;
    String busy = round.source().clients.key();
    targetClients.call(client -> client.isAlive(1)); // Opens their connection.
    round.settle();
    round.target().pause(true);
    CompletableFuture<Void> theirs = CompletableFuture.runAsync(() -> targetClients.put(busy));
    round.waitMillis(100);
    round.source().clients.put(busy);
    round.waitMillis(300);
    round.target().pause(false);
    theirs.join();
  }

  /** A transaction arrives after its connection has broken, possibly after its own retry. */
  private static void lateRequests(Round round) {
    for (int i = 0; i < 3; i++) {
      round.target().holdRequests(300 + round.random.nextInt(1_500));
      round.source().clients.write(10);
      round.waitMillis(200);
      round.link().disconnect(false);
      round.source().clients.write(10);
      round.waitMillis(round.random.nextInt(1_500));
    }
  }

  /** A backlog builds up that needs guards, and a foreign write races with one of its keys. */
  private static void foreignWriteDuringLargeBatch(Round round) {
    Clients clients = round.source().clients;
    String busy = clients.key();
    round.settle();
    round.target().pause(true);
    clients.put(clients.key());
    round.waitMillis(200);
    clients.writeManyKeys(300);
    clients.put(busy);
    round.target().pause(false);
    round.waitMillis(round.random.nextInt(80));
    round.target().clients.put(busy);
  }

  /** The target's clients write random keys, or a key that the source keeps writing. */
  private static void sameKeys(Round round) {
    Clients targetClients = round.target().clients;
    Clients clients = round.source().clients;
    String busy = clients.key();
    for (int i = round.random.nextInt(4); i >= 0; i--) {
      clients.put(busy);
      if (round.random.nextBoolean()) {
        targetClients.put(busy);
        clients.put(busy);
      } else {
        targetClients.putAndDelete(targetClients.key(), targetClients.key());
        clients.write(round.random.nextInt(30));
      }
    }
  }
}
