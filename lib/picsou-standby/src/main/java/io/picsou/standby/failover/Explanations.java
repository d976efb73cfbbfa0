package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.replication.readiness.CopyAge;
import io.picsou.etcd.replication.records.MirrorKeys;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Connectors;
import io.picsou.standby.planner.Differences;
import io.picsou.standby.planner.Observation;
import io.picsou.standby.planner.Plan;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * Builds the messages that describe observations, steps and refusals to the operator.
 *
 * @param source the source, or null if the command does not name it
 */
record Explanations(Site source, Site target, Operator operator) {
  static final String READING_AHEAD = "reading the keys while clients still write";

  private String sourceName() {
    return source == null ? "the old primary" : source.name();
  }

  private String targetName() {
    return target.name();
  }

  /**
   * Explains why a request is refused, and what to do instead.
   *
   * @param outage the message for a cluster that is unreachable
   */
  String refusal(Plan plan, Observation observed, String outage) throws InterruptedException {
    String connectors =
        observed.forward().problem().isEmpty()
            ? observed.reverse().problem()
            : observed.forward().problem();
    return switch (plan.refusal()) {
      case SOURCE_UNREACHABLE -> outage + ". " + ifSourceIsLost();
      case TARGET_UNREACHABLE -> outage;
      case WORKERS_UNREACHABLE, FOREIGN_CONNECTORS -> connectors;
      case SPLIT_BRAIN -> splitBrain(observed);
      case TARGET_IS_PRIMARY ->
          ("%s was promoted to primary in epoch %s, so %s may not overwrite it. To make %3$s its"
                  + " standby, run: %s%nTo give up all writes to %1$s since the promotion instead,"
                  + " add --discard-epoch %s to: %s")
              .formatted(
                  targetName(),
                  observed.target().epoch(),
                  sourceName(),
                  operator.replicateCommand(target, source),
                  observed.source().consentFor(observed.target(), plan.obstacle()),
                  operator.replicateCommand(source, target));
      case RANGE_IS_PRIMARY ->
          ("%s was promoted to primary in epoch %s for %s, so %s may not overwrite them. Leave these"
                  + " keys out.%nTo give up all writes to them since the promotion instead, first"
                  + " replicate only these keys, with --discard-epoch %s")
              .formatted(
                  targetName(),
                  plan.obstacle().epoch(),
                  plan.obstacle().scope(),
                  sourceName(),
                  observed.source().consentFor(observed.target(), plan.obstacle()));
      case TARGET_HIDDEN ->
          ("%s may have been promoted, but this etcd user may not read its role records. Grant it"
                  + " read permission for the prefixes %s and %s, and write permission for %s.")
              .formatted(
                  targetName(),
                  KeyText.of(MirrorKeys.ROLES),
                  KeyText.of(SinkKeys.roles(target.config().appliedPrefix())),
                  KeyText.of(target.keys().role()));
      case SOURCE_DEMOTED ->
          ("%s is no longer the primary: a switch has moved its clients to another cluster in epoch"
                  + " %s. Make %s a standby of that cluster, and switch from there.%nIf that cluster"
                  + " is lost, run: %s")
              .formatted(
                  sourceName(),
                  observed.source().epoch(),
                  targetName(),
                  operator.promoteLostCommand(source));
      case SOURCE_IS_STANDBY -> sourceIsStandby(observed);
      case SOURCE_IS_PRIMARY ->
          ("%s was promoted to primary in epoch %s, and %s does not have its writes. First make"
                  + " %3$s its standby: %s")
              .formatted(
                  sourceName(),
                  observed.source().epoch(),
                  targetName(),
                  operator.replicateCommand(source, target));
      case SOURCE_NOT_PRIMARY ->
          "%s is not the primary. To move clients to it, run: %s%nIf %s is lost, run: %s"
              .formatted(
                  sourceName(),
                  operator.switchCommand(target, source),
                  targetName(),
                  operator.promoteLostCommand(source));
      case SOURCE_PROMOTING ->
          "The promotion of %s was interrupted. Finish it first: %s%nWithout its old primary, run: %s"
              .formatted(
                  sourceName(),
                  operator.switchCommand(target, source),
                  operator.promoteLostCommand(source));
      case SOURCE_INCOMPLETE ->
          "%s is an incomplete copy of %s, so it may not overwrite it. To complete the copy, run: %s%nTo use it as it is, run: %s --allow-incomplete"
              .formatted(
                  sourceName(),
                  targetName(),
                  operator.replicateCommand(target, source),
                  operator.promoteLostCommand(source));
      case SOURCE_OUTDATED ->
          ("%s has lost data that %s has: it was restored or wiped. To keep that data, run: %s%nTo"
                  + " give it up, run: %s --replace")
              .formatted(
                  sourceName(),
                  targetName(),
                  operator.promoteLostCommand(target),
                  operator.replicateCommand(source, target));
      case WIDER_SCOPE ->
          ("%s is the primary for %s only, but the command covers %s. It would delete keys in %s"
                  + " that were never replicated. Use the prefixes of the original direction.")
              .formatted(
                  sourceName(), observed.source().record().scope(), source.scope(), targetName());
      case OTHER_SCOPE ->
          ("Sides with these names already replicate other keys than %s in these clusters. For a"
                  + " second pair, give its sides other names. To change the prefixes of the"
                  + " existing pair, add --replace to: %s")
              .formatted(source.scope(), operator.replicateCommand(source, target));
      case OTHER_UPSTREAM -> otherUpstream(observed.target().checkpoint());
      case TARGET_DIVERGED -> alternative(observed) + targetDiverged(observed.differences());
      case SOURCE_DIVERGED ->
          ("%s is the primary, but it lacks writes to %s. To save them to a rescue file and make %s"
                  + " a standby, run: %s --replace")
              .formatted(
                  targetName(),
                  keys(observed.differences()) + " of " + sourceName(),
                  sourceName(),
                  operator.replicateCommand(target, source));
      case NOT_A_STANDBY -> notAStandby(observed);
      case TARGET_OUTDATED ->
          (observed.target().checkpoint() != null && observed.target().checkpoint().isIncomplete()
                  ? incompleteCopy() + System.lineSeparator()
                  : "")
              + ("%s was restored from a backup that is older than its link, so it lacks the entries in its"
                      + " topic. If %s still has its data, run: %s%nTo fill %1$s from the topic instead, back"
                      + " it up, start its etcd without any data, and repeat this command. To promote it"
                      + " with the data of the backup, add --allow-incomplete. If it was not restored,"
                      + " keep its data, and see docs/restores.md#a-restored-or-wiped-standby")
                  .formatted(targetName(), sourceName(), operator.replicateCommand(source, target));
      case UNAPPLIED_ENTRIES ->
          undrained(
              observed.target(),
              "%s has received entries that it has not applied. %s"
                  .formatted(
                      targetName(),
                      observed.forward().atTarget() == Connectors.Presence.BOTH
                          ? "They may delete its keys, because its source was restored or wiped, and"
                              + " the connectors may have sent a snapshot of it."
                          : "To apply them, register its etcd sink again with its former settings."));
      case TARGET_INCOMPLETE ->
          "%s %sIf %s can be recovered, let replication finish. Otherwise add --allow-incomplete."
              .formatted(
                  incompleteCopy(),
                  observed.forward().equals(Connectors.UNOBSERVED)
                      ? "Without --skip drain, the entries in its topic may complete it. "
                      : "",
                  sourceName());
      case CANNOT_DRAIN ->
          undrained(observed.target(), drainObstacle(observed.forward(), connectors));
    };
  }

  /** The text is what the command has seen of the connectors. */
  private String drainObstacle(Connectors forward, String text) {
    if (forward.areMissingAtTarget()) {
      return "%s may have received entries that it has not applied, because one of its connectors is not registered. To apply them, register it again with its former settings. If it was never deployed, there are none."
          .formatted(targetName());
    }
    if (forward.atTarget() == Connectors.Presence.BOTH) {
      return "Cannot drain the topic at %s, because its connectors belong to another link than its copy, as after an interrupted start --replace. The old link's topic may have entries that it has not applied."
          .formatted(targetName());
    }
    return "%s. %s may have received entries that it has not applied. Start its workers or restore access to them, and repeat this command."
        .formatted(text.replaceFirst("\\.$", ""), targetName());
  }

  /**
   * Explains that entries cannot be drained. An incomplete copy is the worse problem, so it comes
   * first.
   */
  String undrained(ClusterState state, String problem) throws InterruptedException {
    if (state.checkpoint() == null || state.checkpoint().isIncomplete()) {
      return "%s%n%s%nTo promote this incomplete copy as it is, add --allow-incomplete."
          .formatted(incompleteCopy(), problem);
    }
    return "%s%n%s To promote it without the entries in its topic, add --skip drain. Unlike --allow-incomplete, that accepts only a complete copy."
        .formatted(problem, copyAge(state));
  }

  private String incompleteCopy() throws InterruptedException {
    long keys = KeyCount.of(target.etcd(), target.replicatedKeys(), 0);
    return String.format(
        Locale.ROOT,
        "%s is an incomplete copy of %s: a copy of all keys or of a large revision was still in progress. It has %,d %s, and any number of keys can be missing or outdated.",
        targetName(),
        sourceName(),
        keys,
        keys == 1 ? "key" : "keys");
  }

  private String copyAge(ClusterState state) throws InterruptedException {
    ByteString key = CopyAge.key(target.config(), state.checkpoint().key());
    return CopyAge.describe(targetName(), CopyAge.read(target.etcd(), key), Instant.now());
  }

  /** Returns what the operator must know about a promotion that is about to begin. */
  Optional<String> warning(Request request, Observation observed) throws InterruptedException {
    Checkpoint checkpoint = observed.target().checkpoint();
    if (request.skipsDrain() && checkpoint != null) {
      return Optional.of(
          "warning: The drain is skipped, so entries that are still in Kafka are not applied. "
              + (checkpoint.isIncomplete() ? incompleteCopy() : copyAge(observed.target()))
              + (observed.source().isReachable()
                  ? "%nwarning: %s still responds, and this command does not check that its clients have stopped. A planned switch would lose no write."
                      .formatted(sourceName())
                  : ""));
    }
    if (request instanceof Request.Switch
        && observed.source().followsOtherThan(observed.target())) {
      return Optional.of(
          ("warning: %s is itself a standby, and its primary is not demoted. Make sure that no client"
                  + " uses that primary. Writes that have not reached %1$s are missing.")
              .formatted(sourceName()));
    }
    if (observed.target().role() == Role.DEMOTED) {
      return Optional.of(
          ("warning: %s has none of the writes to its successor, and keeps its lower revision."
                  + " Restart all clients that watch or cache revisions. Keys whose leases have expired"
                  + " since the switch are not restored.")
              .formatted(targetName()));
    }
    return Optional.empty();
  }

  private String sourceIsStandby(Observation observed) {
    if (observed.upstreamIsLive()) {
      return ("%s is itself a standby, and its primary is still replicating to it, so a switch would"
              + " leave two primaries. First switch from that primary to %1$s, or stop that"
              + " replication. Then repeat this command.")
          .formatted(sourceName());
    }
    return ("%s is itself a standby, and its copy is incomplete. Let that copy finish.%nIf its primary"
            + " is lost, run: %s")
        .formatted(sourceName(), operator.promoteLostCommand(target));
  }

  private String ifSourceIsLost() {
    return "If %s is lost, run: %s".formatted(sourceName(), operator.promoteLostCommand(target));
  }

  private String splitBrain(Observation observed) {
    ClusterState from = observed.source();
    ClusterState to = observed.target();
    String epochs =
        from.epoch() == to.epoch()
            ? "epoch " + to.epoch()
            : "epochs %s and %s, and neither descends from the other"
                .formatted(from.epoch(), to.epoch());
    return ("Split brain: both %s and %s were promoted in %s. Nothing was changed. Stop the"
            + " clients of the cluster that you give up. Its writes are saved to a rescue file.%n"
            + "To keep %1$s, run: %s --discard-epoch %s%n"
            + "To keep %2$s, run: %s --discard-epoch %s")
        .formatted(
            sourceName(),
            targetName(),
            epochs,
            operator.replicateCommand(source, target),
            from.consentFor(to, to.record()),
            operator.replicateCommand(target, source),
            to.consentFor(from, from.record()));
  }

  private String otherUpstream(Checkpoint checkpoint) {
    Checkpoint.Origin origin = checkpoint.origin();
    String upstream =
        origin == null
            ? "the checkpoint " + KeyText.of(checkpoint.key()) + " of other connectors"
            : "a mirror of %s of etcd %s"
                .formatted(origin.scope(), String.join(",", origin.addresses()));
    return "%s holds %s. Check that %s is the right source, and stop this command if it is not. To replace that copy, add --replace to: %s%nIf its source was lost or rebuilt, and you want to keep the copy, run: %s"
        .formatted(
            targetName(),
            upstream,
            sourceName(),
            operator.replicateCommand(source, target),
            operator.promoteLostCommand(target));
  }

  /**
   * Returns a line on how to keep the target's writes, if the roles suggest it, or else nothing.
   */
  private String alternative(Observation observed) {
    ClusterState from = observed.source();
    ClusterState to = observed.target();
    if (from.isStandbyOf(to)) {
      return "%s is a standby of %s. If %2$s has lost no data, resume that replication with: %s%n"
          .formatted(sourceName(), targetName(), operator.replicateCommand(target, source));
    }
    if (to.checkpoint() != null && to.hasSameIdAs(from)) {
      return ("One of %s and %s was restored from a backup of the other. To keep the data of the"
              + " standby %2$s, run: %s%n")
          .formatted(sourceName(), targetName(), operator.promoteLostCommand(target));
    }
    return "";
  }

  String targetDiverged(Differences differences) {
    return ("%s has writes that %s never had, to %s. No key was changed. To save them to a rescue"
            + " file and make %1$s equal to %2$s, run: %s --replace")
        .formatted(
            targetName(),
            sourceName(),
            keys(differences),
            operator.replicateCommand(source, target));
  }

  private String notAStandby(Observation observed) throws InterruptedException {
    if (source == null) {
      return targetName() + " is not a standby: it has no checkpoint and no role record.";
    }
    ClusterState state = observed.target();
    String keep = operator.promoteLostCommand(target);
    if (state.role() == null) {
      keep = operator.replicateCommand(target, source);
    } else if (state.checkpoint() != null && !state.hasOwnCheckpoint()) {
      ByteString key = state.checkpoint().key();
      Standbys ranges =
          new Standbys(target.name(), target.etcd(), target.config(), target.addresses());
      keep = promoteOtherReplication(key, ranges.isAssumed(key));
    }
    return ("%s is not a standby of %s that this command manages. If %1$s has the data that you want"
            + " to keep, run: %s%nIf %2$s has it, run: %s")
        .formatted(targetName(), sourceName(), keep, operator.replicateCommand(source, target));
  }

  /**
   * Recommends promoting the mirror or sink of a checkpoint, whose keys may not be the pair's.
   *
   * @param isAssumed whether no record names its keys, so that only --prefix limits the promotion
   */
  String promoteOtherReplication(ByteString checkpoint, boolean isAssumed) {
    String options;
    if (checkpoint.startsWith(ReservedKeys.MIRRORS)) {
      String prefix = checkpoint.substring(ReservedKeys.MIRRORS.size()).toStringUtf8();
      options = prefix.isEmpty() ? "" : " --prefix " + Operator.word(prefix);
    } else {
      options = isAssumed ? Operator.prefixOptions(target) : "";
      options += Operator.logOption(target.sinkKeys(checkpoint).log());
    }
    options += Operator.appliedPrefixOption(target);
    return ("picsou promote --lost %s%s%nIf etcd needs a login or certificates, add them as in"
            + " docs/failover.md#logins-and-key-stores")
        .formatted(String.join(",", target.config().endpoints()), options);
  }

  /** Formats the number of diverged keys, with examples. */
  static String keys(Differences differences) {
    String examples = String.join(", ", differences.examples());
    if (differences.diverged() == 1) {
      return "key " + examples;
    }
    String more = differences.diverged() > differences.examples().size() ? ", ..." : "";
    return String.format(Locale.ROOT, "%,d keys (%s%s)", differences.diverged(), examples, more);
  }

  /** Describes the role, revision and checkpoint of a site, for a dry run. */
  static String state(Site site, ClusterState state) {
    if (!state.isReachable()) {
      return site.name() + " is unreachable.";
    }
    String role =
        state.role() == null
            ? "no role yet"
            : "the role %s in epoch %s".formatted(state.role(), state.epoch());
    String text =
        "%s has %s, and is at revision %s.".formatted(site.name(), role, state.revision());
    return state.checkpoint() == null
        ? text
        : "%s It has %s.".formatted(text, checkpoint(state.checkpoint()));
  }

  /** Completes the words "the standby has". */
  static String checkpoint(Checkpoint checkpoint) {
    String position =
        checkpoint.revision() > 0
            ? "revision " + checkpoint.revision() + " of its source"
            : "entry " + checkpoint.position();
    return (checkpoint.isIncomplete() ? "an incomplete copy up to " : "all writes up to ")
        + position;
  }

  /**
   * Describes what a step would do, for a dry run. Returns null for the steps that a dry run either
   * performs or does not mention.
   */
  String step(Step step) {
    if (step instanceof Step.WriteRecord write) {
      return "%srecord %s as %s in epoch %s"
          .formatted(
              write.fence() ? "fence its writers and " : "",
              write.side() == Step.Side.SOURCE ? sourceName() : targetName(),
              write.record().role(),
              write.record().epoch());
    } else if (step instanceof Step.RemoveConnectors) {
      return "remove the pair's old connectors, if there are any";
    } else if (step instanceof Step.CreateConnectors) {
      return "register connectors from %s to %s".formatted(sourceName(), targetName());
    } else if (step instanceof Step.Seed) {
      return "make %s a standby, and copy %s from %s"
          .formatted(targetName(), source.scope(), sourceName());
    } else if (step instanceof Step.Rejoin) {
      return "make %s a standby that continues from the promotion of %s"
          .formatted(targetName(), sourceName());
    } else if (step instanceof Step.ResumeConnectors) {
      return "start the connectors that do not run";
    } else if (step instanceof Step.AwaitCopy) {
      return "wait until %s equals %s".formatted(targetName(), sourceName());
    } else if (step instanceof Step.ReadAhead) {
      return "read the keys of %s and %s while clients still write"
          .formatted(sourceName(), targetName());
    } else if (step instanceof Step.AwaitLastWrites) {
      return "wait until the clients of %s have stopped and %s equals it"
          .formatted(sourceName(), targetName());
    } else if (step instanceof Step.Drain) {
      return "apply the entries that are in transit to " + targetName();
    } else if (step instanceof Step.Fence fence) {
      return "fence replication to %s and begin epoch %s"
          .formatted(targetName(), fence.record().epoch());
    } else if (step instanceof Step.VerifySource) {
      return "verify that %s has accepted no further write".formatted(sourceName());
    } else if (step instanceof Step.FinishPromotion) {
      return "prepare %s for clients and record it as primary".formatted(targetName());
    }
    return null;
  }

  /** Describes a step while it runs, for {@link Operator#beginStep}. */
  String activity(Step step) {
    if (step instanceof Step.RemoveConnectors) {
      return "removing any old connectors";
    } else if (step instanceof Step.CreateConnectors || step instanceof Step.ResumeConnectors) {
      return "starting the connectors";
    } else if (step instanceof Step.Seed || step instanceof Step.Rejoin) {
      return "making %s a standby".formatted(targetName());
    } else if (step instanceof Step.AwaitCopy) {
      return "waiting for %s to catch up with %s".formatted(targetName(), sourceName());
    } else if (step instanceof Step.ReadAhead) {
      return READING_AHEAD;
    } else if (step instanceof Step.AwaitLastWrites) {
      return "waiting for the clients of %s to stop, and for their last writes to reach %s"
          .formatted(sourceName(), targetName());
    } else if (step instanceof Step.Drain) {
      return "applying the writes that are in transit to " + targetName();
    } else if (step instanceof Step.FinishPromotion) {
      return "preparing %s for clients".formatted(targetName());
    }
    return Operator.CHECKING;
  }
}
