package io.picsou.rsm.etcd.rounds;

import io.picsou.rsm.etcd.EtcdCluster;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What may happen in a round, beside writes. Most of them begin while changes are on their way. */
enum Trouble {
  MANY_WRITES(round -> round.source().clients.write(150)),
  HOT_KEY(round -> round.source().clients.writeHot(200)),
  LEASES(
      round -> {
        round.source().clients.writeLeased(12, 2);
        round.pass(round.random.nextInt(4_000));
      }),
  COMPACTION(round -> round.source().compact()),
  COMPACTED_TARGET(round -> round.target().compact()),
  SLOW_TARGET(Trouble::slowTarget),
  SILENT_TARGET(
      round -> {
        round.target().pause(true);
        round.source().clients.write(20);
        round.pass(round.random.nextInt(8_000));
        round.target().pause(false);
      }),
  LARGE_AMONG_SMALL(Trouble::largeAmongSmall),
  FULL_TARGET(Trouble::fullTarget),
  FULL_SOURCE(Trouble::fullSource),
  LOST_CONNECTIONS(
      round -> {
        round.link().disconnect(round.random.nextBoolean());
        round.source().clients.write(20);
      }),
  NEW_CERTIFICATES(
      round -> (round.random.nextBoolean() ? round.source() : round.target()).renewCertificates()),
  LIMITED_USERS(
      round -> {
        round.source().limitUsers(round.link());
        round.target().limitUsers(round.link());
      }),
  SOURCE_MEMBER_AWAY(round -> memberAway(round, round.source(), false)),
  SOURCE_MEMBER_AWAY_IN_COMPACTION(round -> memberAway(round, round.source(), true)),
  TARGET_MEMBER_AWAY(round -> memberAway(round, round.target(), false)),
  RESTORED_SOURCE(round -> restoredSource(round, true)),
  RESTORED_SOURCE_WITH_OTHER_ID(round -> restoredSource(round, false)),
  RESTORED_TARGET(Trouble::restoredTarget),
  SEEDED_TARGET(Trouble::seededTarget),
  KILLED(
      round -> {
        round.link().killOne();
        round.source().clients.write(round.random.nextInt(30));
        round.startLink();
      }),
  STOPPED_IN_COMPACTION(Trouble::stoppedInCompaction),
  ASKED_FOR_SNAPSHOT(round -> round.link().askForSnapshot()),
  ANOTHER_INSTANCE(Round::startLink),
  OTHERS_OUTSIDE(
      round -> {
        if (!round.link().range.prefix().isEmpty()) {
          round.target().clients.put("z/" + round.random.nextInt(9));
        }
      }),
  OTHERS_WITH_OWN_KEYS(
      round -> {
        if (round.random.nextBoolean()) {
          round.settle(); // else the first copy may not have begun
        }
        round.target().clients.put(Clients.KEYS + "own/" + round.random.nextInt(9));
        round.source().clients.write(round.random.nextInt(30));
      }),
  OTHERS_WITH_THE_SAME_KEYS(Trouble::sameKeys),
  OTHERS_AT_THE_SAME_MOMENT(Trouble::sameMoment),
  OTHERS_WHILE_STOPPED(
      round -> {
        round.link().killAll();
        sameKeys(round);
        round.startLink();
      }),
  CHANGED_DIRECTION(
      round -> {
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

  Trouble(Consumer<Round> action) {
    this.action = action;
  }

  void make(Round round) {
    action.accept(round);
  }

  private static void slowTarget(Round round) {
    for (int i = 0; i < 6; i++) {
      round.target().pause(true);
      round.source().clients.write(10);
      round.pass(300);
      round.target().pause(false);
      round.pass(20);
    }
  }

  /** A change is on its way while others come, which could share a transaction. */
  private static void largeAmongSmall(Round round) {
    Clients clients = round.source().clients;
    for (int i = 0; i < 3; i++) {
      clients.put(clients.key());
      round.pass(200);
      round.target().pause(true);
      clients.put(clients.key());
      round.pass(200);
      for (int more = round.random.nextInt(4); more >= 0; more--) {
        clients.writeLarge(round.random.nextInt(200_000));
      }
      clients.writeLarge();
      clients.write(5);
      round.target().pause(false);
    }
  }

  /** The source changes a few keys until that is too much for the target. */
  private static void fullTarget(Round round) {
    for (int i = 0; i < FILLING; i++) {
      round.source().clients.writeLarge(300_000);
    }
    round.pass(round.random.nextInt(6_000));
    if (round.target().isFull()) {
      round.await("it says that the target is full", () -> round.link().says("space"));
    }
    round.target().makeRoom();
    round.settle();
  }

  /** Neither clients nor sources can write there until its operator comes. */
  private static void fullSource(Round round) {
    Site source = round.source();
    source.delayOperator(round.random.nextInt(6_000));
    for (int i = 0; i < FILLING; i++) {
      source.clients.writeLarge(300_000);
    }
    source.delayOperator(0);
  }

  /** The first member stays if there are others. */
  private static void memberAway(Round round, Site site, boolean compacts) {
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
      // A log knows a cluster again if the backup is from after its start.
      round.settle();
    }
    Site source = round.source();
    source.backUp();
    source.clients.write(round.random.nextInt(40));
    round.pass(round.random.nextInt(1_000));
    source.clients.endLeases();
    source.restore(source, sameId);
    if (round.link().instances() > 1) {
      // Replicas of a log that were not as far yet cannot tell that revisions are used again.
      round.pardon();
    }
  }

  private static void restoredTarget(Round round) {
    Site target = round.target();
    target.backUp();
    round.source().clients.write(round.random.nextInt(40));
    round.pass(round.random.nextInt(1_000));
    target.restore(target, true);
  }

  /** Its keys still have the leases of the source, and nobody renews them there. */
  private static void seededTarget(Round round) {
    Site source = round.source();
    round.settle();
    round.link().stopAll();
    source.clients.writeLeased(10, LEASE_SECONDS);
    source.backUp();
    source.clients.write(round.random.nextInt(10));
    round.target().restore(source, false);
    round.pardon();
    round.link().start(true);
    round.pass(LEASE_SECONDS * 1_000 + 2_000);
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

  /** A write of others and the link's wait side by side at the target, which takes either first. */
  private static void sameMoment(Round round) {
    Clients others = round.target().clients;
    String busy = round.source().clients.key();
    others.ask(client -> client.isAlive(1)); // so they are connected
    round.settle();
    round.target().pause(true);
    CompletableFuture<Void> theirs = CompletableFuture.runAsync(() -> others.put(busy));
    round.pass(100);
    round.source().clients.put(busy);
    round.pass(300);
    round.target().pause(false);
    theirs.join();
  }

  /** Others write any keys, or one that the source writes again and again. */
  private static void sameKeys(Round round) {
    Clients others = round.target().clients;
    Clients clients = round.source().clients;
    String busy = clients.key();
    for (int i = round.random.nextInt(4); i >= 0; i--) {
      clients.put(busy);
      if (round.random.nextBoolean()) {
        others.put(busy);
        clients.put(busy);
      } else {
        others.putAndDelete(others.key(), others.key());
        clients.write(round.random.nextInt(30));
      }
    }
  }
}
