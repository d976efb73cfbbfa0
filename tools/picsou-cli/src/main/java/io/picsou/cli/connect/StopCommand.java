package io.picsou.cli.connect;

import io.picsou.rsm.RsmException;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.RepairStore;
import io.picsou.standby.pair.control.LogConnectors;
import io.picsou.standby.pair.control.PairConnectors;
import io.picsou.standby.pair.control.PairSession;
import io.picsou.standby.pair.control.Removal;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.common.config.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code picsou connect stop}: stops replication. It needs etcd only if the addresses in the pair
 * file do not show that the connectors are the pair's own.
 */
@Command(
    name = "stop",
    description = {
      "Stops the connectors of a pair. They keep their offsets, and 'start' resumes them.",
      "If the workers of one side do not answer, it stops those of the other side, and fails."
    })
final class StopCommand implements Callable<Integer> {
  @Mixin private PairFile file;

  @Option(
      names = "--remove",
      description =
          "Delete them and their offsets as well, and list the topics and copies that remain. The next start makes a new copy.")
  private boolean remove;

  @Mixin private ConnectOptions options;

  @Override
  public Integer call() throws InterruptedException {
    Pair pair = file.read();
    if (pair.isDeclared()) {
      throw RsmException.fatal(
          ("The connectors are declared in %s, so a deployment would undo this command. Nothing was changed."
                  + " Stop them with the tool that deploys them, as by Strimzi's state: stopped. To remove them, delete their files.")
              .formatted(PairSide.MANIFEST_DIRECTORY));
    }
    try (ProgressOutput out = options.begin();
        PairSession session = options.open(pair, out, null, /* dryRun= */ false)) {
      Set<String> problems = new HashSet<>();
      List<PairConnectors> own = new ArrayList<>();
      if (pair.kind() == PairKind.FILES) {
        own.addAll(new LogConnectors(session, pair.logFiles().orElseThrow()).find(problems));
      } else {
        for (PairSide from : pair.sides()) {
          own.addAll(
              find(session, PairLink.withNewId(pair, from, pair.other(from), false), problems));
        }
      }
      Removal removal = new Removal(session);
      for (PairConnectors each : own) {
        if (remove) {
          recordRemoval(session, each);
          removal.remove(each);
        } else {
          each.stop(session.reconciler(each.direction()));
        }
      }
      removal.listLeftovers();
      if (!problems.isEmpty()) {
        throw RsmException.fatal(
            "%s%nRepeat this command when all workers answer."
                .formatted(String.join(System.lineSeparator(), problems)));
      }
      session.say(own.isEmpty() ? "There is nothing to stop." : "Nothing is copied any more.");
    }
    return ExitCode.OK;
  }

  /**
   * Without this record, the next start takes the connectors for lost, and continues their link.
   */
  private static void recordRemoval(PairSession session, PairConnectors receiving)
      throws InterruptedException {
    if (receiving.direction().pair().kind() != PairKind.ETCD
        || !receiving.found().containsKey(ConnectorRole.WRITER)
        || receiving.link().isEmpty()) {
      return;
    }
    PairLink direction = receiving.direction();
    PairLink named =
        direction.withLog(direction.from(), receiving.setting(ConnectorRole.WRITER, "rsm.id"));
    try {
      RepairStore.recordRemoval(session.site(named, named.to()), receiving.link());
    } catch (RsmException | InvalidConfigurationException | ConfigException e) {
      session.say(
          "warning: The next start may resume from the checkpoint of %s, unless you add --replace: %s"
              .formatted(direction.to().name(), e.getMessage()));
    }
  }

  /** The connectors of one direction, the receiving side first. Refuses those of another pair. */
  private static List<PairConnectors> find(
      PairSession session, PairLink direction, Set<String> problems) throws InterruptedException {
    List<PairConnectors> own = new ArrayList<>();
    Set<String> ownLinks = new HashSet<>();
    for (PairSide side : List.of(direction.to(), direction.from())) {
      PairConnectors connectors = session.find(direction, side);
      if (connectors == null) {
        problems.add(session.outage(side));
      } else if (connectors.areForeign(ownLinks)
          && connectors.areForeign(session.recordedLinks(direction))) {
        throw RsmException.fatal(connectors.foreignMessage());
      } else if (!connectors.found().isEmpty()) {
        // A leftover without its etcd connector is no evidence of who owns the rest of its link.
        if (!connectors.etcdEndpoints().isEmpty()) {
          ownLinks.add(connectors.link());
        }
        own.add(connectors);
      }
    }
    return own;
  }
}
