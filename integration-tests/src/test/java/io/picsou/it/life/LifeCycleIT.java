package io.picsou.it.life;

import io.picsou.it.fixtures.TestFiles;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Takes a real pair through plans of faults and procedures. The package's description has the
 * rules.
 */
@Tag("slow")
@Tag("newer-etcd")
class LifeCycleIT {
  private static final Path WORK = TestFiles.workDirectory(LifeCycleIT.class);

  /**
   * Runs {@code picsou.plan}, or else at least {@code picsou.steps} random steps of {@code
   * picsou.seed}.
   */
  @Test
  @Tag("seeded")
  void anyPlan() throws Exception {
    long seed = Long.getLong("picsou.seed", 1);
    String given = System.getProperty("picsou.plan");
    Plan plan =
        given == null
            ? PlanGenerator.generate(seed, Integer.getInteger("picsou.steps", 30))
            : Plan.parse(given);
    LifeCycle.run(WORK.resolve("seed-" + seed), seed, plan);
  }

  @Test
  @Tag("ci")
  void aPairSurvivesASwitchABumpAndADisaster() throws Exception {
    run(
        "short",
        """
        bump ballast start kill:primary:member hand-over:4 switch bump heal
        cut start lose:etcd promote compact:primary fail-back
        stall:primary leases:1000 start heal
        """);
  }

  @Test
  void stalledDisksStopNeitherReplicationNorAFailover() throws Exception {
    run(
        "stalled-disks",
        "start stall:primary stall:standby leases:1000 start switch heal stall:standby leases:1000 lose:killed promote fail-back heal");
  }

  @Test
  void aRebuiltSiteDoesNotEraseTheStandby() throws Exception {
    run("rebuilt-site", "start heal rebuild promote fail-back heal");
  }

  @Test
  void aMemberThatReturnsAfterACompactionDoesNotStopTheStandby() throws Exception {
    run(
        "returning-member",
        "start kill:primary:member write:30 compact:primary write:60 stop recover burst:30000 heal");
  }

  @Test
  void aStartOnACutLineDoesNotBlockADisasterFailover() throws Exception {
    run("cut-line", "start heal cut start lose:killed promote fail-back heal");
  }

  @Test
  void theStandbyOfARestoredPrimaryKeepsItsDataUntilTheOperatorDecides() throws Exception {
    run(
        "restored-primary",
        "start restore:recent promote repeat-promotion heal restore:empty overwrite heal");
  }

  @Test
  void aHandoverRepairsALostTopic() throws Exception {
    run("lost-topic", "start delete-topics:standby hand-over heal");
  }

  @Test
  void aStaleStatusOfTheConnectorsIsNoProblem() throws Exception {
    run("stale-status", "start stale-status:standby heal stale-status:primary switch heal");
  }

  private static void run(String name, String plan) throws Exception {
    LifeCycle.run(WORK.resolve(name), 1, Plan.parse(plan));
  }
}
