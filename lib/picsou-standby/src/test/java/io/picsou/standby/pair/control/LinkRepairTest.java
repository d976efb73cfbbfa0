package io.picsou.standby.pair.control;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.SENDER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.standby.failover.RepairNeededException;
import io.picsou.standby.pair.control.LinkRepair.Damage;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.FakeTime;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.planner.Action.Verdict;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Damages a {@link LinkModel}, and repairs it as {@code picsou connect start} does. */
class LinkRepairTest {
  private static final Duration TIMEOUT = HandoverTest.TIMEOUT;

  private Map<String, String> file = HandoverTest.file("012", "012", false);
  private LinkModel model;
  private final ModelClusters clusters = new ModelClusters(() -> model.checkpoint());

  private void begin() {
    model = new LinkModel(file);
    model.write();
    model.settle();
    IntStream.range(0, 3).forEach(i -> model.write());
  }

  static IntStream seeds() {
    return IntStream.range(0, 120);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  @Tag("ci")
  void anyLossIsRepairedDespiteAnInterruption(int seed) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(seed);
    file = HandoverTest.file("012", random.nextBoolean() ? "0" : "012", random.nextBoolean());
    begin();
    clusters.compacted = model.checkpoint() + 1;
    for (ConnectorRole role : ConnectorRole.values()) {
      if (role.isSource() && random.nextBoolean()) {
        model.loseEntriesAfter(role, random.nextLong(model.head()));
      }
      if (role.isSource() && random.nextInt(4) == 0) {
        model.loseOffsets(role);
      }
      if (random.nextInt(3) == 0) {
        model.loseConnector(role);
      }
    }
    interruptAfter(1 + random.nextInt(25));
    try {
      start();
    } catch (CancellationException e) {
      start();
    }
    assertFollows();
    assertThat(model.output()).noneMatch(line -> line.contains("incomplete"));
  }

  @Test
  void aHandoverLeavesALostTopicOnlyIfThePrimaryCanReplaceItsEntries() throws InterruptedException {
    begin();
    model.setCut(true);
    model.deleteTopic(RECEIVER);
    file = HandoverTest.file("012", "01", false);
    clusters.compacted = Long.MAX_VALUE;
    assertThatThrownBy(this::start).hasMessageContaining("the previous pair file");

    clusters.compacted = 0;
    Duration before = model.now();
    start();
    assertThat(model.now().minus(before)).isLessThan(TIMEOUT.dividedBy(2));

    model.setCut(false);
    assertFollows();
  }

  /** The consumers of a deleted topic can keep their group from reading the new one for minutes. */
  @Test
  void aStallAfterTheHandoverFromALostTopicCostsNoFurtherTopics() throws InterruptedException {
    begin();
    model.settle();
    model.setCut(true);
    model.deleteTopic(RECEIVER);
    file = HandoverTest.file("012", "01", false);
    start();
    start();

    assertThat(generation()).isOne();
    model.setCut(false);
    assertFollows();
  }

  @Test
  void aHandoverGivesASlowSinkTheWholeTimeout() throws InterruptedException {
    begin();
    IntStream.range(0, 3).forEach(each -> model.takeOffline(each, TIMEOUT));
    file = HandoverTest.file("012", "01", false);
    clusters.compacted = Long.MAX_VALUE;
    start();

    assertThat(generation()).isOne();
    assertFollows();
  }

  @Test
  void aHandoverKeepsASilentTopicWithWritesThatThePrimaryHasLost() {
    begin();
    model.setCut(true);
    model.deleteTopic(RECEIVER);
    file = HandoverTest.file("012", "01", false);
    clusters.lastRevision = model.checkpoint() + 1;

    assertThatThrownBy(this::start).hasMessage("the primary has lost writes");
    assertThat(generation()).isZero();
  }

  @Test
  void aCutLineCausesOneHandover() throws InterruptedException {
    begin();
    model.setCut(true);
    for (int run = 0; run < 3; run++) {
      start();
    }
    assertThat(generation()).isOne();
    assertThat(clusters.snapshots).isOne();
    model.setCut(false);
    assertFollows();
  }

  @Test
  void theStandbyCanBeDrainedAtEveryPointOfARepairDuringACut() throws InterruptedException {
    boolean hasFinished = false;
    for (int changes = 1; !hasFinished; changes++) {
      begin();
      model.setCut(true);
      clusters.repairedAt = -1;
      interruptAfter(changes);
      try {
        start();
        hasFinished = true;
      } catch (CancellationException e) {
        assertThat(model.changes()).isEqualTo(changes);
      }
      model.afterChange(() -> {});
      PairLink link = LinkModel.link(file);
      PairWorkers workers = model.workers(link);
      ConnectorDrain drain =
          new ConnectorDrain(
              workers,
              model.reconciler(link),
              link,
              workers.find(link, link.to()::equals),
              TIMEOUT);
      drain.begin();

      assertThat(drain.finish(model, 0).verdict())
          .as("%s", model.output())
          .isNotEqualTo(Verdict.FAILED);
      assertThat(model.checkpoint()).isEqualTo(model.received());
    }
  }

  @Test
  void aLossDuringACutIsRepairedAtTheSameCheckpoint() throws InterruptedException {
    begin();
    model.setCut(true);
    start();
    model.loseEntriesAfter(READER, 0);
    model.setCut(false);
    start();
    assertFollows();
  }

  @Test
  void aRepeatedRepairRequestsASnapshotOfCompactedRevisions() throws InterruptedException {
    begin();
    model.setCut(true);
    start();
    clusters.compacted = Long.MAX_VALUE;
    start();
    assertThat(generation()).isOne();
    assertThat(clusters.snapshots).isEqualTo(2);
  }

  @Test
  void lostConnectorsNeedNoPermissionToChangeOffsets() throws InterruptedException {
    begin();
    List.of(ConnectorRole.values()).forEach(model::loseConnector);
    model.forbid("PATCH");
    start();
    assertFollows();
    assertThat(clusters.snapshots).isOne();
  }

  @Test
  void aTopicThatHasCompactedRevisionsRefillsARebuiltKafka() throws InterruptedException {
    begin();
    clusters.compacted = Long.MAX_VALUE;
    model.loseEntriesAfter(RECEIVER, 0);
    List.of(RECEIVER, WRITER).forEach(model::loseConnector);
    start();
    assertThat(generation()).isZero();
    assertFollows();
  }

  @Test
  void writesThatOnlyTheStandbysTopicHasAreAppliedAndKept() {
    begin();
    long received = model.received();
    clusters.lastRevision = model.checkpoint() + 1;
    model.loseEntriesAfter(READER, 0);
    List.of(READER, SENDER).forEach(model::loseConnector);
    for (int run = 0; run < 2; run++) {
      assertThatThrownBy(this::start).hasMessage("the primary has lost writes");
    }
    assertThat(model.checkpoint()).isEqualTo(received);
    assertThat(clusters.snapshots).isZero();
    assertThat(model.runs(READER)).isFalse();
  }

  @Test
  void writesThatOnlyThePrimarysTopicHasAreKept() {
    begin();
    model.setCut(true);
    clusters.lastRevision = model.settle() + 1;
    assertThatThrownBy(this::start).hasMessage("the primary has lost writes");
    assertThat(generation()).isZero();
    model.setCut(false);
    assertFollows();
  }

  @Test
  void aTopicThatTheSinkCannotReadIsKept() throws InterruptedException {
    begin();
    model.setCut(true);
    IntStream.range(0, 3).forEach(each -> model.takeOffline(each, Duration.ofDays(1)));
    start();
    assertThat(generation()).isZero();
  }

  @Test
  void aStallIsRepairedOncePerCommandAndOnlyAfterItsTimeout() {
    FakeTime time = new FakeTime(() -> {});
    DamageMonitor monitor = new DamageMonitor(TIMEOUT, time);
    monitor.checkProgress(1, List.of());
    time.sleep(monitor.stallTimeout());
    monitor.checkProgress(2, List.of());
    time.sleep(monitor.stallTimeout());
    assertThatThrownBy(() -> monitor.checkProgress(2, List.of()))
        .isInstanceOf(RepairNeededException.class);
    assertThat(monitor.take()).contains(Damage.SUSPECTED);

    time.sleep(TIMEOUT);
    monitor.checkProgress(2, List.of());
    assertThat(monitor.take()).isEmpty();
  }

  private void start() throws InterruptedException {
    PairLink link = LinkModel.link(file);
    PairWorkers workers = model.workers(link);
    Reconciler reconciler = model.reconciler(link);
    MissingConnectors missing = MissingConnectors.of(workers, link, workers.find(link), 100);
    missing.register(reconciler);
    Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
    LinkUpdate update = LinkUpdate.plan(workers, link, found);
    DamageMonitor monitor = new DamageMonitor(TIMEOUT, new FakeTime(() -> {}));
    missing.damage().ifPresent(monitor::report);
    LinkRepair.findLostOffsets(workers, link, found, model.checkpoint()).ifPresent(monitor::report);
    Optional<Damage> damage = monitor.take();
    if (damage.isPresent() || update.needsHandover()) {
      repair(link, damage.orElse(Damage.NONE));
    } else {
      reconciler.require(update.running(Goal.Move.IF_ANY_IS_LOST));
      if (model.settle() < model.head()) {
        repair(link, Damage.SUSPECTED);
      }
    }
  }

  private void repair(PairLink link, Damage damage) throws InterruptedException {
    PairWorkers workers = model.workers(link);
    Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
    model.requestReports();
    new LinkRepair(
            workers,
            LinkUpdate.plan(workers, link, found),
            model.reconciler(link),
            model,
            clusters,
            clusters,
            TIMEOUT)
        .run(found, damage);
  }

  private int generation() {
    return LinkModel.link(file).generationOf(SENDER, model.settings(SENDER));
  }

  private void assertFollows() {
    model.write();
    assertThat(model.settle()).as("%s", model.output()).isEqualTo(model.head());
  }

  private void interruptAfter(int changes) {
    int last = model.changes() + changes;
    model.afterChange(() -> {
      if (model.changes() == last) {
        throw new CancellationException();
      }
    });
  }
}
