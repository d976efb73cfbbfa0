package io.picsou.standby.pair.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.planner.Action;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Operation;
import io.picsou.standby.pair.planner.Action.Verdict;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Interrupts changes of a {@link LinkModel} after every request, and continues in every way. */
class HandoverTest {
  private static final int NEVER = Integer.MAX_VALUE;

  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private LinkModel model;
  private final ModelClusters primary = new ModelClusters(() -> model.checkpoint());

  /** What the operator does after an interruption. */
  private enum Sequel {
    REPEAT,
    UNDO,
    STOP,
    DRAIN,
    DRAIN_WITHOUT_PRIMARY
  }

  private static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Returns a pair file. Each digit is a member of its side. */
  static Map<String, String> file(String a, String b, boolean namesTopics) {
    Map<String, String> file = new HashMap<>();
    Map.of("a", a, "b", b)
        .forEach((side, members) -> {
          file.put(
              side + ".etcd.endpoints",
              members
                  .chars()
                  .mapToObj(digit -> side + (char) digit + ":1")
                  .collect(Collectors.joining(",")));
          if (namesTopics) {
            file.put(side + ".topic.sent", side + "-sent" + members.length());
            file.put(side + ".topic.received", side + "-received" + members.length());
          }
        });
    return file;
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, 012, ''",
    "012, 0, 01234, 0, ''",
    "01234, 012, 012, 0, ''",
    "012, 0, 0, 0, 'a1:1,a2:1'",
    "012, 0, 34, 123, 'a0:1,a1:1,a2:1,b0:1'",
    "012, 012, 345, 345, 'a0:1,a1:1,a2:1,b0:1,b1:1,b2:1'"
  })
  @Tag("slow")
  @Tag("ci")
  void everyInterruptionIsSurvived(String a, String b, String newA, String newB, String removed)
      throws InterruptedException {
    boolean interrupted = true;
    for (int requests = 1; interrupted; requests++) {
      for (Sequel sequel : Sequel.values()) {
        Map<String, String> before = file(a, b, false);
        Map<String, String> after = file(newA, newB, false);
        begin(before);
        PairSide.items(removed).forEach(model::kill);

        interrupted = !start(after, requests, new Killed());

        Map<String, String> last = sequel == Sequel.UNDO && removed.isEmpty() ? before : after;
        continueWith(sequel, last);
        assertThat(start(last, NEVER, null)).isTrue();
        assertReplicates(last);
      }
    }
  }

  @Test
  @Tag("slow")
  void randomChangesAreInterruptedAgainAndAgain() throws InterruptedException {
    List<String> members = List.of("0", "1", "012", "234", "01234");
    for (int seed = 0; seed < 40; seed++) {
      Random random = new Random(seed);
      Map<String, String> file = file("012", "0", random.nextBoolean());
      begin(file);
      for (int step = 0; step < 8; step++) {
        if (random.nextBoolean()) {
          file =
              file(
                  members.get(random.nextInt(members.size())),
                  members.get(random.nextInt(members.size())),
                  random.nextBoolean());
        }
        start(
            file,
            1 + random.nextInt(20),
            random.nextBoolean() ? new Killed() : RsmException.fatal("no worker answers"));
        continueWith(Sequel.values()[random.nextInt(Sequel.values().length)], file);
      }
      assertThat(start(file, NEVER, null)).isTrue();
      assertReplicates(file);
    }
  }

  @Test
  void aHandoverRequestsOneSnapshotAndARepetitionChangesNothing() throws InterruptedException {
    begin(file("0", "0", false));
    start(file("012", "0", false), NEVER, null);
    int changes = model.changes();

    start(file("012", "0", false), NEVER, null);

    assertThat(model.changes()).isEqualTo(changes);
    assertThat(primary.snapshots).isOne();
    assertThat(model.settings(ConnectorRole.SENDER))
        .containsEntry("picsou.sending.epoch", "1")
        .containsEntry("topics", "a-to-b-1-1-sent");
  }

  @Test
  void aFailureBeforeTheFirstChangeOfGenerationLeavesTheLinkRunning() throws InterruptedException {
    begin(file("0", "0", false));

    assertThat(start(file("012", "0", false), 2, RsmException.fatal("refused"))).isFalse();

    assertReplicates(file("0", "0", false));
  }

  @Test
  @Tag("slow")
  @Tag("ci")
  void everyCommandWorksAfterTheLossOfAWorker() throws InterruptedException {
    for (int seed = 0; seed < 40; seed++) {
      Random random = new Random(seed);
      Map<String, String> file = file("012", "012", false);
      begin(file);
      continueWith(random.nextInt(4) == 0 ? Sequel.STOP : Sequel.REPEAT, file);
      for (ConnectorRole role : ConnectorRole.values()) {
        if (random.nextBoolean()) {
          model.loseInstance(role);
        }
        if (random.nextBoolean()) {
          model.loseTasks(role);
        }
      }
      continueWith(Sequel.values()[random.nextInt(Sequel.values().length)], file);
      file = file("012", random.nextBoolean() ? "012" : "01234", false);
      start(file, NEVER, null);
      assertReplicates(file);
    }
  }

  @Test
  void aChangedConnectorGetsAWorkerThatReconfiguresItsTasks() throws InterruptedException {
    begin(file("0", "0", false));
    model.loseInstance(ConnectorRole.WRITER);
    start(file("0", "1", false), NEVER, null);
    assertThat(model.isOrphaned(ConnectorRole.WRITER)).isFalse();
    assertReplicates(file("0", "1", false));
  }

  @Test
  void aDrainIncludesWhatOnlyALostReceiverHasWritten() throws InterruptedException {
    Map<String, String> file = file("0", "012", false);
    file.put("exactly.once.support", "");
    begin(file);
    model.setCut(true);
    model.settle();
    model.receiveWithoutCommit(1);

    continueWith(Sequel.DRAIN_WITHOUT_PRIMARY, file);
  }

  @ParameterizedTest
  @EnumSource
  void anInterruptionWhileAConnectorGetsANewWorkerKeepsTheLink(ConnectorRole role)
      throws InterruptedException {
    Map<String, String> file = file("0", "0", false);
    boolean interrupted = true;
    for (int requests = 1; interrupted; requests++) {
      begin(file);
      model.loseInstance(role);
      model.loseTasks(role);
      interrupted = !start(file, requests, new Killed());
      start(file, NEVER, null);
      assertReplicates(file);
      assertThat(model.backups()).isEmpty();
    }
  }

  @Test
  void aStopHoldsWhenALostWorkerReturns() throws InterruptedException {
    Map<String, String> file = file("0", "0", false);
    begin(file);
    continueWith(Sequel.STOP, file);
    model.loseInstance(ConnectorRole.WRITER);
    PairLink link = LinkModel.link(file);
    model.workers(link).change(link, new Call(Operation.RESUME, ConnectorRole.WRITER));

    continueWith(Sequel.STOP, file);
    assertThat(model.wouldStart(ConnectorRole.WRITER)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "012"})
  void aDrainIncludesWhatReceiversWroteBeforeAllWorkersCrashed(String members)
      throws InterruptedException {
    Map<String, String> file = file("0", members, false);
    begin(file);
    model.delayCommits(ConnectorRole.RECEIVER);
    model.settle();
    model.write();
    model.setCut(true);
    model.crash(ConnectorRole.RECEIVER);
    model.returnWithoutTasks(ConnectorRole.WRITER);

    continueWith(Sequel.DRAIN_WITHOUT_PRIMARY, file);
  }

  @Test
  void aDrainDoesNotTrustTheOffsetOfAWorkerThatHasReturnedEmpty() throws InterruptedException {
    Map<String, String> file = file("0", "0", false);
    begin(file);
    model.settle();
    model.delayCommits(ConnectorRole.RECEIVER);
    model.write();
    model.crash(ConnectorRole.RECEIVER);
    model.loseInstance(ConnectorRole.RECEIVER);
    model.returnWithoutTasks(ConnectorRole.RECEIVER);
    model.returnWithoutTasks(ConnectorRole.WRITER);

    continueWith(Sequel.DRAIN_WITHOUT_PRIMARY, file);
  }

  @Test
  void aDrainOfAHealthyLinkWaitsForNoTimer() throws InterruptedException {
    Map<String, String> file = file("012", "012", false);
    begin(file);
    model.delayCommits(ConnectorRole.RECEIVER);

    continueWith(Sequel.DRAIN, file);
    assertThat(model.now()).isLessThan(Duration.ofSeconds(5));
    assertThat(model.slowRequests()).allMatch(request -> request.contains("etcd-source"));
    assertThat(model.settle()).as("the link continues").isEqualTo(model.head());
  }

  @Test
  void aDrainKnowsOfEntriesWhoseOffsetsTheSourceHasNotCommitted() throws InterruptedException {
    Map<String, String> file = file("0", "0", false);
    begin(file);
    model.settle();
    model.setCut(true);
    model.delayCommits(ConnectorRole.READER);
    model.write();

    continueWith(Sequel.DRAIN, file);
    assertThat(model.output()).anyMatch(line -> line.contains("still in the topic at a"));
  }

  /** The caller tells from the advancing checkpoint that the primary still has clients. */
  @Test
  void theBeginningOfADrainDoesNotInterruptARunningLink() throws InterruptedException {
    Map<String, String> file = file("0", "0", false);
    begin(file);
    model.delayCommits(ConnectorRole.READER);
    PairLink link = LinkModel.link(file);

    drain(link, model.workers(link).find(link)).begin();
    assertThat(model.changes()).isZero();
  }

  @Test
  void aNewLinkDoesNotWaitForTheFlushOfItsOffsets() throws InterruptedException {
    Map<String, String> file = file("012", "012", false);
    model = new LinkModel(file);
    model.delayCommits(ConnectorRole.READER);
    model.delayCommits(ConnectorRole.RECEIVER);
    model.write();
    PairLink link = LinkModel.link(file);

    model.reconciler(link).require(new Goal.Healthy(0, null, TIMEOUT));
    model.reconciler(link).require(new Goal.Healthy(0, null, TIMEOUT));
    assertThat(model.output()).hasSize(2).allMatch(line -> line.contains("restarted"));
  }

  @Test
  void aRunningLinkGetsAQuorumOfOneWithoutNewTopics() throws InterruptedException {
    begin(file("0", "012", false));
    model.settings(ConnectorRole.SENDER).remove(PairLink.ACK_QUORUM);
    start(file("0", "012", false), NEVER, null);
    assertThat(model.changes()).isOne();
    assertThat(model.settings(ConnectorRole.SENDER)).containsEntry(PairLink.ACK_QUORUM, "one");
  }

  @Test
  void aLinkWithoutAnyEntryIsHandedOver() throws InterruptedException {
    model = new LinkModel(file("0", "0", false));
    model.kill("a0:1");

    start(file("123", "012", false), NEVER, null);

    assertReplicates(file("123", "012", false));
  }

  @Test
  void aBacklogIsGivenUpOnlyIfThePrimaryCanReplayIt() throws InterruptedException {
    begin(file("0", "0", false));
    model.setCut(true);
    long revision = model.settle() + 1;
    primary.compacted = revision + 1;

    assertThatThrownBy(() -> start(file("0", "012", false), NEVER, null))
        .hasMessageContainingAll("compacted the revisions after " + revision, "--replace");
    model.setCut(false);
    model.write();
    assertThat(model.settle()).as("the old link continues").isEqualTo(model.head());

    model.setCut(true);
    model.write();
    primary.compacted = model.settle() + 1;
    start(file("0", "012", false), NEVER, null);
    model.setCut(false);
    assertReplicates(file("0", "012", false));
  }

  @Test
  void aCompactionDoesNotPreventTheHandoverOfADrainedLink() throws InterruptedException {
    begin(file("0", "0", false));
    primary.compacted = Long.MAX_VALUE;

    start(file("0", "012", false), NEVER, null);

    assertReplicates(file("0", "012", false));
  }

  @ParameterizedTest
  @CsvSource({"etcd.txn.max.ops, 9999", "consumer.override.group.id, denied"})
  void aHandoverRepairsASinkThatItsSettingsHaveFailed(String key, String value)
      throws InterruptedException {
    Map<String, String> faulty = file("0", "0", false);
    faulty.put("b." + key, value);
    begin(faulty);
    model.failSinkWith(key, value);

    start(file("0", "012", false), NEVER, null);

    assertReplicates(file("0", "012", false));
  }

  @Test
  void anEntryIsDeliveredOnlyByALinkThatWorks() throws InterruptedException {
    begin(file("012", "0", false));
    Reconciler reconciler = model.reconciler(LinkModel.link(file("012", "0", false)));
    long delivered = model.settle();
    model.setCut(true);
    model.write();

    assertThat(reconciler.run(new Goal.Delivered(delivered, TIMEOUT, TIMEOUT), model))
        .isEqualTo(Action.REACHED);
    assertThat(reconciler.run(new Goal.Delivered(delivered + 1, TIMEOUT, TIMEOUT), model).reason())
        .contains("has delivered no entry");

    model.setCut(false);
    model.kill("b0:1");
    assertThat(reconciler.run(new Goal.Delivered(model.head(), TIMEOUT, TIMEOUT), model).reason())
        .as("received, but not applied")
        .contains("has delivered no entry");
    model.turnReportsOff();
    assertThat(reconciler.run(new Goal.Delivered(model.head(), TIMEOUT, TIMEOUT), model))
        .as("with a checkpoint that lags, and a sink that cannot be asked")
        .isEqualTo(Action.REACHED);
  }

  @Test
  void aUsersConnectorWithTheNameOfABackupIsKept() throws InterruptedException {
    begin(file("0", "0", false));
    model.addConnector("a-to-b-etcd-sink-backup", Map.of("connector.class", "FileSink"));

    start(file("0", "0", false), NEVER, null);

    assertThat(model.backups()).containsExactly("a-to-b-etcd-sink-backup");
  }

  /** A stop takes no lock, because it must work without etcd. */
  @ParameterizedTest
  @ValueSource(strings = {"0", "012"})
  @Tag("slow")
  @Tag("ci")
  void aStopAtAnyPointOfAStartLeavesALinkThatResumes(String members) throws InterruptedException {
    Map<String, String> file = file("0", members, false);
    AtomicInteger left = new AtomicInteger();
    for (int requests = 1; left.get() <= 0; requests++) {
      begin(file("0", "0", false));
      model.loseInstance(ConnectorRole.WRITER);
      model.loseTasks(ConnectorRole.WRITER);
      left.set(requests);
      model.afterChange(() -> {
        if (left.decrementAndGet() == 0) {
          assertDoesNotThrow(() -> continueWith(Sequel.STOP, file));
        }
      });
      apply(file);

      start(file, NEVER, null);
      assertReplicates(file);
      assertThat(model.backups()).isEmpty();
    }
  }

  private void begin(Map<String, String> file) {
    model = new LinkModel(file);
    model.write();
    model.settle();
    IntStream.range(0, 3).forEach(i -> model.write());
  }

  /** Applies a file, and returns false if the failure after some requests has ended that. */
  private boolean start(Map<String, String> file, int requests, RuntimeException failure)
      throws InterruptedException {
    int before = model.changes();
    model.afterChange(() -> {
      if (model.changes() - before == requests) {
        throw failure;
      }
    });
    try {
      apply(file);
      return true;
    } catch (Killed | RsmException e) {
      if (failure == null) {
        throw e;
      }
      assertThat(e).isSameAs(failure);
      return false;
    } finally {
      model.afterChange(() -> {});
    }
  }

  private void apply(Map<String, String> file) throws InterruptedException {
    PairLink link = LinkModel.link(file);
    PairWorkers workers = model.workers(link);
    Reconciler reconciler = model.reconciler(link);
    reconciler.require(new Goal.Restored(ConnectorRole.STOP_ORDER));
    Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
    LinkUpdate update = LinkUpdate.plan(workers, link, found);
    if (update.needsHandover()) {
      model.requestReports();
      new LinkRepair(workers, update, reconciler, model, primary, primary, TIMEOUT)
          .run(found, LinkRepair.Damage.NONE);
    } else {
      reconciler.require(update.running(Goal.Move.IF_ANY_IS_LOST));
    }
  }

  private ConnectorDrain drain(PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    return new ConnectorDrain(model.workers(link), model.reconciler(link), link, found, TIMEOUT);
  }

  private void continueWith(Sequel sequel, Map<String, String> file) throws InterruptedException {
    PairLink link = LinkModel.link(file);
    PairWorkers workers = model.workers(link);
    if (sequel == Sequel.STOP) {
      model.reconciler(link).require(new Goal.Restored(ConnectorRole.STOP_ORDER));
      for (PairSide side : List.of(link.to(), link.from())) {
        PairConnectors.find(workers, link, side).stop(model.reconciler(link));
      }
    } else if (sequel == Sequel.DRAIN || sequel == Sequel.DRAIN_WITHOUT_PRIMARY) {
      Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
      found
          .keySet()
          .removeIf(role -> sequel != Sequel.DRAIN && link.sideOf(role).equals(link.from()));
      ConnectorDrain drain = drain(link, found);
      drain.begin();
      long lastAtSource = drain.findEndOfSourceTopic();
      long received = model.received();
      assertThat(drain.finish(model, lastAtSource).verdict())
          .as("%s", model.output())
          .isNotEqualTo(Verdict.FAILED);
      assertThat(model.checkpoint())
          .as("a promotion has all that was received")
          .isGreaterThanOrEqualTo(received);
    }
  }

  private void assertReplicates(Map<String, String> file) throws InterruptedException {
    model.write();
    assertThat(model.settle()).as("%s", model.output()).isEqualTo(model.head());
    PairLink link = LinkModel.link(file);
    for (ConnectorRole role : ConnectorRole.values()) {
      int generation = link.generationOf(role, model.settings(role));
      assertThat(model.settings(role))
          .isEqualTo(model.workers(link).accepted(link.inGeneration(generation), role));
      if (role.isSource()) {
        assertThat(model.offsetPartitions(role)).hasSize(link.sideOf(role).replicas());
      }
    }
  }
}
