package io.picsou.cli.connect;

import io.picsou.cli.failover.RescueOptions;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.Executor;
import io.picsou.standby.pair.check.SplitCheck;
import io.picsou.standby.pair.control.LogCatchUp;
import io.picsou.standby.pair.control.LogConnectors;
import io.picsou.standby.pair.control.PairSession;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Request.Consent;
import io.picsou.standby.planner.Request.Trigger;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code picsou connect start}: one side gets a copy of the other. */
@Command(
    name = "start",
    description = {
      "Registers the four connectors that replicate FROM to TO, and waits until TO has all keys or lines.",
      "If the connectors exist, it applies the settings of the file, and starts those that are"
          + " stopped or have failed. For etcd, that includes a change of the members of either side, which"
          + " needs no new copy.",
      "If Kafka or Connect has lost records, topics, offsets or connectors, etcd resumes from the"
          + " checkpoint of TO.",
      "With command.manifests.directory in the file, it writes the connectors there, and waits for their deployment.",
      "It changes nothing if TO has writes that FROM never had, unless --replace allows that."
    })
final class StartCommand implements Callable<Integer> {
  @Mixin private PairArguments arguments;

  @Option(
      names = "--replace",
      description =
          "Make a new copy, even if TO is a standby already. Keys of TO that differ from FROM are"
              + " saved to a rescue file, and then overwritten.")
  private boolean replace;

  @Option(
      names = "--discard-epoch",
      paramLabel = "EPOCH",
      description =
          "Overwrite TO although it was promoted in this epoch, as after a split brain. The ID of"
              + " the promotion may take the place of its epoch.")
  private long discardedEpoch;

  @Mixin private RescueOptions rescue;
  @Mixin private ConnectOptions options;

  @Override
  public Integer call() throws InterruptedException {
    PairLink wanted = arguments.link(false);
    if (wanted.pair().kind() == PairKind.FILES && (replace || discardedEpoch != 0)) {
      throw new InvalidConfigurationException(
          List.of(
              "No option overwrites the copy of a log file. To begin a new link, first run: picsou connect stop %s --remove"
                  .formatted(wanted.pair().argument())));
    }

    try (ProgressOutput out = options.begin();
        PairSession session = options.open(wanted.pair(), out, null, rescue.dryRun())) {
      if (wanted.pair().kind() == PairKind.FILES) {
        startLogFiles(session, out, wanted.pair().logFiles().orElseThrow());
        return ExitCode.OK;
      }
      SplitCheck.require(wanted.pair(), null);
      Scope scope = wanted.keys();
      if (!scope.equals(Scope.ALL)) {
        session.say("The pair replicates " + scope + " only.");
      }
      if (replace && session.canContinueCopy(wanted, rescue.directory())) {
        session.say(
            "Continuing the new copy that an earlier command has begun. To make another one, repeat this command afterwards.");
        replace = false;
      }
      Request.Replicate request =
          new Request.Replicate(
              replace ? Consent.REPLACE : Consent.NONE,
              replace ? Trigger.NEW_COPY : Trigger.START,
              discardedEpoch);
      Executor executor =
          session.executor(session.logNames().forStart(wanted, replace), rescue.directory(), false);
      if (rescue.dryRun()) {
        executor.dryRun(request);
      } else {
        executor.run(request);
        if (wanted.rewritesOldKeys()) {
          executor.awaitRewrite();
        }
        executor.recommendBump();
      }
    }
    return ExitCode.OK;
  }

  private void startLogFiles(PairSession session, ProgressOutput out, LogAndCopy files)
      throws InterruptedException {
    LogConnectors link = new LogConnectors(session, files);
    out.beginStep("checking the workers");
    boolean hasChanged = link.start(rescue.dryRun());
    if (!rescue.dryRun()) {
      session.say(new LogCatchUp(session, link, out).await(hasChanged).lag());
    }
  }
}
