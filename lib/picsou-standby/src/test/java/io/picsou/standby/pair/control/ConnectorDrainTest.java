package io.picsou.standby.pair.control;

import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.planner.Action;
import io.picsou.standby.pair.planner.Action.Result;
import io.picsou.standby.pair.planner.Action.Verdict;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Drains a {@link LinkModel} whose primary is lost. The sink does nothing after the drain has
 * ended.
 */
class ConnectorDrainTest {
  private static final Map<String, String> FILE = HandoverTest.file("0", "012", false);
  private static final PairLink LINK = LinkModel.link(FILE);
  private static final Duration FOREVER = Duration.ofDays(1);

  private LinkModel model;

  enum Fault {
    NO_REPORTS,
    NO_METRICS,
    STALLED_SINK,
    FAILED_SINK,
    LOST_TASKS,
    PHANTOM_TASKS,
    LOST_INSTANCE,
    OFFLINE_PARTITION,
    SLOW_PARTITION
  }

  /** Only partition 1 has the last entries, and no offset shows them. */
  @BeforeEach
  void loseThePrimary() {
    model = new LinkModel(FILE);
    model.write();
    model.settle();
    model.setCut(true);
    IntStream.range(0, 5).forEach(i -> model.write());
    model.receiveWithoutCommit(1);
  }

  private void inject(Fault fault) {
    switch (fault) {
      case NO_REPORTS -> model.turnReportsOff();
      case NO_METRICS -> model.hideMetrics();
      case STALLED_SINK -> List.of("b0:1", "b1:1", "b2:1").forEach(model::kill);
      case FAILED_SINK -> model.failSinkWith("rsm.id", "a");
      case LOST_TASKS -> model.loseTasks(WRITER);
      case PHANTOM_TASKS -> model.returnWithoutTasks(WRITER);
      case LOST_INSTANCE -> model.loseInstance(WRITER);
      case OFFLINE_PARTITION -> model.takeOffline(1, FOREVER);
      case SLOW_PARTITION -> model.takeOffline(2, Duration.ofSeconds(25));
    }
  }

  private Result drain() throws InterruptedException {
    return drain(LINK);
  }

  private Result drain(PairLink link) throws InterruptedException {
    PairWorkers workers = model.workers(link);
    ConnectorDrain drain =
        new ConnectorDrain(
            workers,
            model.reconciler(link),
            link,
            workers.find(link, link.to()::equals),
            HandoverTest.TIMEOUT);
    drain.begin();
    return drain.finish(model, 0);
  }

  @Test
  void aSinkThatWorksIsDrainedWithoutConnectsLeader() throws InterruptedException {
    model.loseTasks(RECEIVER);
    model.takeOffline(1, Duration.ofSeconds(22));

    assertThat(drain()).isEqualTo(Action.REACHED);

    assertThat(model.checkpoint()).isEqualTo(model.received());
    assertThat(model.slowRequests()).isEmpty();
    assertThat(model.now()).isLessThanOrEqualTo(Duration.ofSeconds(25));
  }

  @ParameterizedTest
  @CsvSource({
    "STALLED_SINK, FAILED, its sink does not apply",
    "FAILED_SINK, FAILED, a-to-b-etcd-sink has failed",
    "OFFLINE_PARTITION, UNVERIFIED, end of partition 1",
    "NO_REPORTS, UNVERIFIED, etcd.drain.reports=true",
    "NO_METRICS, UNVERIFIED, records-lag"
  })
  void aDrainWithoutProofSaysWhy(Fault fault, Verdict verdict, String reason)
      throws InterruptedException {
    inject(fault);

    Result result = drain();

    assertThat(result.verdict()).isEqualTo(verdict);
    assertThat(result.reason()).contains(reason);
  }

  @ParameterizedTest
  @CsvSource({"FAILED_SINK", "STALLED_SINK"})
  void aBrokenSinkOfAnUnusedLinkFailsTheDrain(Fault fault) throws InterruptedException {
    model.recordNewTopic();
    inject(fault);
    // Only the offsets can tell a stalled sink from one without a topic.
    model.setCut(fault == Fault.FAILED_SINK);
    assertThat(drain().verdict()).isEqualTo(Verdict.FAILED);
  }

  @ParameterizedTest
  @CsvSource({"LOST_TASKS", "PHANTOM_TASKS"})
  @Timeout(60)
  void anUnansweredRepairDoesNotBlockASinkThatRecovers(Fault fault) throws InterruptedException {
    inject(fault);
    model.blockStops();

    assertThat(drain()).isEqualTo(Action.REACHED);

    assertThat(model.checkpoint()).isEqualTo(model.received());
    assertThat(model.slowRequests()).isEmpty();
    assertThat(model.output())
        .anyMatch(line -> line.contains("not confirmed the stop of a-to-b-etcd-sink"));
  }

  @Test
  void aRecreatedSinkIsResumedOnceItsWorkerListsIt() throws InterruptedException {
    inject(Fault.LOST_TASKS);
    inject(Fault.LOST_INSTANCE);
    model.delayListing(Duration.ofSeconds(2));

    assertThat(drain()).isEqualTo(Action.REACHED);
    assertThat(model.output()).noneMatch(line -> line.contains("404"));
  }

  @Test
  void offsetsRevealAStalledSinkWithoutReports() throws InterruptedException {
    inject(Fault.NO_REPORTS);
    inject(Fault.STALLED_SINK);
    model.delayCommits(RECEIVER);
    model.setCut(false);

    assertThat(drain().reason()).contains("The standby has received 10 entries");
  }

  @Test
  void heartbeatsDoNotExtendTheWaitIndefinitely() throws InterruptedException {
    inject(Fault.OFFLINE_PARTITION);
    model.setCut(false);
    model.sendHeartbeats();

    assertThat(drain().verdict()).isEqualTo(Verdict.UNVERIFIED);
  }

  @Test
  void anEmptyTopicIsUnverifiedWithoutARepair() throws InterruptedException {
    model = new LinkModel(FILE);
    model.write();
    model.settle();
    model.expireReceived();

    assertThat(drain().verdict()).isEqualTo(Verdict.UNVERIFIED);
    assertThat(model.changes()).isZero();
  }

  @Test
  void entriesThatHaveExpiredUnappliedFailTheDrain() throws InterruptedException {
    model.setCut(false);
    model.write();
    model.setCut(true);
    model.expireReceived();

    assertThat(drain().reason()).contains("The standby has received 11 entries");
  }

  @Test
  void reportsFromBeforeTheDrainDoNotCount() throws InterruptedException {
    assertThat(drain()).isEqualTo(Action.REACHED);
    inject(Fault.STALLED_SINK);
    model.write();
    model.receiveWithoutCommit(0);

    assertThat(drain().verdict()).isEqualTo(Verdict.FAILED);
  }

  /** A connector keeps running with "required" after its workers have lost the support. */
  @ParameterizedTest
  @ValueSource(strings = {"requested", "required"})
  void equalOffsetsDoNotEndTheWaitForAnOldSinkThatWasJustStarted(String exactlyOnce)
      throws InterruptedException {
    model = new LinkModel(FILE);
    model.settings(RECEIVER).put("exactly.once.support", exactlyOnce);
    model.write();
    model.settle();
    model.delayCommits(RECEIVER);
    model.write();
    model.setCut(true);
    model.crash(RECEIVER);
    inject(Fault.NO_REPORTS);
    inject(Fault.LOST_TASKS);
    IntStream.range(0, 3)
        .forEach(partition -> model.takeOffline(partition, Duration.ofSeconds(15)));

    assertThat(drain().verdict()).isEqualTo(Verdict.UNVERIFIED);
    assertThat(model.checkpoint()).isEqualTo(model.received());
  }

  @Test
  @Tag("slow")
  @Tag("ci")
  void everyCombinationOfFaultsGetsATrueResult() throws InterruptedException {
    for (Set<Fault> faults : Sets.powerSet(EnumSet.allOf(Fault.class))) {
      loseThePrimary();
      faults.forEach(this::inject);
      boolean isBroken = faults.contains(Fault.STALLED_SINK) || faults.contains(Fault.FAILED_SINK);
      boolean canApply = !isBroken && !faults.contains(Fault.OFFLINE_PARTITION);
      boolean canProve = !faults.contains(Fault.NO_REPORTS) && !faults.contains(Fault.NO_METRICS);

      Verdict verdict = drain().verdict();

      assertThat(model.checkpoint() == model.received()).as("%s", faults).isEqualTo(canApply);
      assertThat(verdict == Verdict.REACHED).as("%s", faults).isEqualTo(canApply && canProve);
      assertThat(verdict == Verdict.FAILED)
          .as("%s", faults)
          .isEqualTo(
              faults.contains(Fault.NO_REPORTS) ? faults.contains(Fault.FAILED_SINK) : isBroken);
      assertThat(ConnectorRole.values()).as("%s", faults).allMatch(model::runs);
      assertThat(model.backups()).isEmpty();
      assertThat(model.now()).isLessThan(HandoverTest.TIMEOUT.plusMinutes(1));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SLOW_PARTITION, REACHED",
    "LOST_INSTANCE, REACHED",
    "STALLED_SINK, FAILED",
    "FAILED_SINK, FAILED",
    "LOST_TASKS, FAILED",
    "PHANTOM_TASKS, FAILED",
    "OFFLINE_PARTITION, UNVERIFIED",
    "NO_METRICS, UNVERIFIED"
  })
  void declaredConnectorsAreDrainedWithoutAChange(Fault fault, Verdict verdict)
      throws InterruptedException {
    Map<String, String> file = new TreeMap<>(FILE);
    file.put("b.command.manifests.directory", "connectors");
    for (boolean primaryIsAlive : List.of(false, true)) {
      loseThePrimary();
      inject(fault);
      long received = model.received();
      if (primaryIsAlive) {
        model.setCut(false);
        model.sendHeartbeats();
      }

      assertThat(drain(LinkModel.link(file)).verdict()).isEqualTo(verdict);
      assertThat(model.changes()).isZero();
      assertThat(model.checkpoint())
          .isGreaterThanOrEqualTo(verdict == Verdict.REACHED ? received : 0);
    }
  }
}
