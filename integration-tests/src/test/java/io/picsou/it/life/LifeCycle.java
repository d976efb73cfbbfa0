package io.picsou.it.life;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.file.Path;

/** Runs one {@link Plan} on a new pair. */
final class LifeCycle {
  private final Context context;
  private final Incidents incidents;
  private final Operations operations;
  private final Runbook runbook;

  private LifeCycle(Context context, Path directory) {
    this.context = context;
    incidents = new Incidents(context);
    operations = new Operations(context);
    runbook = new Runbook(context, operations, new RescuedWrites(directory));
  }

  /**
   * Fails at the first violation, with the command that replays the run.
   *
   * @param seed selects the writes, and the replicas whose members fail
   */
  static void run(Path directory, long seed, Plan plan) throws IOException, InterruptedException {
    History history = new History();
    Causes causes = new Causes();
    String replay = "make test SUITE=life-cycle SEED=%s PLAN=%s".formatted(seed, plan);
    String current = "The setup";
    Journal.add(replay);
    try (Deployment pair = new Deployment(directory, seed)) {
      pair.start();
      try (Clients clients = new Clients(history, seed);
          StandbyMonitor monitor = new StandbyMonitor(pair, history, causes)) {
        Commands commands = new Commands(pair, directory);
        LifeCycle life =
            new LifeCycle(
                new Context(pair, clients, history, causes, monitor, commands), directory);
        clients.moveTo(pair.primary().etcd());
        clients.resume();
        int number = 0;
        for (Step step : plan.steps()) {
          current = "Step %s of %s (%s)".formatted(++number, plan.steps().size(), step);
          Journal.add("=== %s, with the primary %s".formatted(current, pair.primary().name()));
          life.take(step);
          monitor.check();
        }
      }
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "%s has failed. The logs are in %s. Replay it with%n%s%n%s"
              .formatted(current, directory, replay, Throwables.getRootCause(e)),
          e);
    }
    Journal.add("All %s steps have passed.".formatted(plan.steps().size()));
  }

  private void take(Step step) throws IOException, InterruptedException {
    switch (step.kind()) {
      case KILL -> incidents.fail(site(step), step.argument(1, Incidents.Server.class), Fault.KILL);
      case FREEZE ->
          incidents.fail(site(step), step.argument(1, Incidents.Server.class), Fault.FREEZE);
      case STALL -> incidents.stallDisk(site(step));
      case CUT -> incidents.cut();
      case FILL -> incidents.fill(site(step));
      case RECOVER -> context.pair().recover();
      case DELETE_TOPICS -> incidents.deleteTopics(site(step));
      case WIPE_KAFKA -> incidents.wipeKafka(site(step));
      case STALE_STATUS -> site(step).kafka().writeStaleStatus();
      case COMPACT -> incidents.compact(site(step));
      case WRITE -> context.clients().awaitRounds(step.number());
      case BURST -> incidents.burst(step.number());
      case LEASES -> incidents.burstOfLeases(step.number());
      case BALLAST -> Clients.addBallast(context.pair().primary().etcd());
      case LOSE -> incidents.lose(step.argument(0, Incidents.Loss.class));
      case REBUILD -> {
        incidents.rebuild();
        runbook.assessLostData();
      }
      case RESTORE -> {
        incidents.restore(step.argument(0, Incidents.Backup.class));
        runbook.assessLostData();
      }
      case START -> operations.start(step.killPoint());
      case STOP -> operations.stop();
      case STATUS -> operations.status();
      case HAND_OVER -> operations.handOver(step.killPoint());
      case REPLACE_MEMBER -> operations.replaceMember(site(step));
      case BUMP -> operations.bump();
      case SWITCH -> runbook.plannedSwitch(step.killPoint());
      case PROMOTE -> runbook.promote(step.killPoint());
      case FAIL_BACK -> runbook.failBack(step.killPoint());
      case REPEAT_PROMOTION -> runbook.repeatPromotion();
      case OVERWRITE -> runbook.overwrite();
      case HEAL -> {
        context.pair().recover();
        runbook.finishSwitch();
        operations.heal();
      }
    }
  }

  private Site site(Step step) {
    return context.pair().site(step.argument(0, Deployment.Role.class));
  }
}
