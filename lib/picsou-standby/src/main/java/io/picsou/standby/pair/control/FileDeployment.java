package io.picsou.standby.pair.control;

import io.picsou.common.Timer;
import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.rsm.RsmException;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.Replication.Position;
import io.picsou.standby.failover.SiteStatus;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps the wanted connectors in files, and waits until somebody has deployed them. Not
 * thread-safe.
 *
 * <p>The link that the standby has recorded decides what is wanted, so any command can write the
 * files again. They are written only after that record, so a deployment is safe at any time and in
 * any order. Old connectors run until then. They do no harm, because their checkpoint is fenced,
 * and a new link never has the name of their log.
 *
 * <p>For a new copy, the standby counts as incomplete from the comparison of its keys until the
 * copy has ended. It keeps its keys meanwhile, but not the records of their leases. A link that
 * stalls after Kafka has lost data gets a snapshot, because files cannot change offsets.
 */
final class FileDeployment implements Deployment {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final PairSession session;
  private final PairWorkers workers;
  private final LinkObserver observer;
  private final LinkHealth health;
  private final PairFiles files;

  /**
   * The settings of the link's connectors. It is empty for a promotion, which waits for no
   * deployment.
   */
  private final Map<ConnectorRole, Map<String, String>> wanted = new EnumMap<>(ConnectorRole.class);

  private PairLink link;
  private boolean isPromotion;
  private boolean isRequestedCopy;

  /** What the last plan changes in the link; null if it does not resume that link. */
  private LinkUpdate update;

  FileDeployment(PairSession session, LinkObserver observer, LinkHealth health) {
    this.session = session;
    this.workers = session.workers();
    this.observer = observer;
    this.health = health;
    this.files = session.files();
  }

  @Override
  public void check(Request request, List<Step> steps) throws InterruptedException {
    link = observer.resumedLink();
    isPromotion = !(request instanceof Request.Replicate);
    isRequestedCopy =
        request instanceof Request.Replicate replicate
            && replicate.trigger() == Request.Trigger.NEW_COPY;
    update = null;
    wanted.clear();
    if (steps.stream().anyMatch(Step.Validate.class::isInstance)) {
      files.check(observer.ownLinks());
    }
    if (steps.contains(new Step.CreateConnectors())
        && session.logNames().inUse(link).contains(link.log())
        && isObservationCurrent()) {
      throw RsmException.fatal(
          "%s cannot continue its copy with the declared connectors. Nothing was changed. If %s has the data to keep, %s"
              .formatted(link.to().name(), link.from().name(), LinkUpdate.newCopy(link)));
    }
    if (!isPromotion && Deployment.resumesLink(steps)) {
      planUpdate();
    }
    if (request instanceof Request.Switch && steps.contains(new Step.Confirm())) {
      requireRunningLink();
    }
  }

  /**
   * Another command may have begun a link and written its files since. The plan then fails at the
   * lock, and is made again.
   */
  private boolean isObservationCurrent() throws InterruptedException {
    return Objects.equals(observer.targetRecord(), SiteStatus.read(session.standby(link)).record());
  }

  /** Clients must not stop while only a deployment could deliver their last writes. */
  private void requireRunningLink() {
    long running =
        observer.observedLink().values().stream()
            .filter(each -> each.tasks().stream().anyMatch(RegisteredConnector.Task::runs))
            .count();
    if (observer.missing() != null || running < ConnectorRole.values().length) {
      throw RsmException.fatal(
          "The connectors from %s are not all deployed and running. Nothing was changed. First run: picsou connect start %s %s %s"
              .formatted(link, link.pair().argument(), link.from().name(), link.to().name()));
    }
  }

  private void planUpdate() throws InterruptedException {
    Map<ConnectorRole, RegisteredConnector> known = observer.observedLink();
    Map<ConnectorRole, RegisteredConnector> declared = files.declared(link);
    for (ConnectorRole role :
        observer.missing() == null ? List.<ConnectorRole>of() : observer.missing().roles()) {
      RegisteredConnector file = declared.get(role);
      if (file != null && link.owns(role, file.settings())) {
        known.put(role, file);
      } else {
        known.put(role, RegisteredConnector.stopped(link.name(role), forNewLink(role)));
      }
    }
    workers.expect(known.values());
    update = LinkUpdate.plan(workers, link, known);
    if (update.needsHandover()) {
      throw LinkUpdate.refusal(
          link,
          "A change of %s needs a handover. That changes offsets, which files cannot do."
              .formatted(update.reasonForHandover()));
    }
    update.check(/* validates= */ false);
    Stream.of(ConnectorRole.values()).forEach(role -> wanted.put(role, update.settings(role)));
  }

  private Map<String, String> forNewLink(ConnectorRole role) throws InterruptedException {
    Map<String, String> settings = new TreeMap<>(workers.forNewTopic(link, role));
    if (role.isSource()) {
      settings.put(OffsetLinkSetting.NAME, link.id());
    }
    return settings;
  }

  @Override
  public void describe() {
    if (update != null) {
      update.describe();
    }
    session.say(
        "Would change the connectors only by the files in %s, and wait for their deployment."
            .formatted(files.directories()));
  }

  @Override
  public void remove() {
    if (!isPromotion) {
      return; // The files of the new link replace the old ones.
    }
    try {
      files.check(observer.ownLinks());
      files.declare(link, Map.of());
      session.say(
          "The old connectors are fenced, so their removal can wait until the next deployment.");
    } catch (RsmException | InvalidConfigurationException e) {
      session.say("The old connectors are fenced, but their files remain: " + e.getMessage());
    }
  }

  @Override
  public void create(PairLink created) throws InterruptedException {
    link = created;
    for (ConnectorRole role : ConnectorRole.values()) {
      wanted.put(role, forNewLink(role));
    }
  }

  @Override
  public void start(PairLink created, LinkHealth.Origin origin, Position applied)
      throws InterruptedException {
    session.repairs(created).recordDeclared(isRequestedCopy);
    RoleRecord before = observer.targetRecord();
    if (origin == LinkHealth.Origin.NEW_COPY
        && before != null
        && before.role() == RoleRecord.Role.STANDBY) {
      session.say(
          "warning: Until the files are deployed and the new copy has ended, a failover to %s needs --allow-incomplete, and cannot restore all leases."
              .formatted(link.to().name()));
    }
    declare();
    health.onStarted(created, origin, applied);
  }

  @Override
  public boolean resume(Position applied) throws InterruptedException {
    if (isPromotion) {
      health.onStarted(link, LinkHealth.Origin.ENDING, applied);
      return true;
    }
    declare();
    if (health.damage().take().isPresent()) {
      session.say(
          "Requested a snapshot, in case Kafka has lost entries. If the line and the brokers work, and that does not help, "
              + LinkUpdate.newCopy(link));
      session.primary(link).requestSnapshot(/* isUrgent= */ true);
    }
    boolean hasRun = observer.missing() == null;
    health.onStarted(
        link, hasRun ? LinkHealth.Origin.REPAIRABLE : LinkHealth.Origin.CONTINUED, applied);
    return true;
  }

  private void declare() throws InterruptedException {
    workers.requireLock();
    files.declare(link, wanted);
  }

  @Override
  public void await() throws InterruptedException {
    if (isPromotion) {
      return;
    }
    List<String> pending = findPending();
    if (!pending.isEmpty()) {
      session.say(
          "Deploy the files in %s now, in any order. These changes are needed:"
              .formatted(files.directories()));
      pending.forEach(each -> session.say("* " + each));
      session.beginStep("waiting for the deployment");
      awaitChanges(pending.size());
      session.say("The connectors are deployed.");
      health.onTasksRestarted();
    }
    session.repairs(link).recordDeployed();
  }

  private void awaitChanges(int count) throws InterruptedException {
    int fewest = count;
    Timer deadline = Timer.start(session.timeout());
    for (List<String> pending = findPending(); !pending.isEmpty(); pending = findPending()) {
      if (pending.size() < fewest) {
        fewest = pending.size();
        deadline.reset();
      } else if (deadline.isExpired()) {
        throw RsmException.fatal(
            "The files in %s were not deployed within %s s. Clients may keep using %s. Deploy the files, prune the connectors that have none, and repeat this command, which continues. Still needed:%n* %s"
                .formatted(
                    files.directories(),
                    session.timeout().toSeconds(),
                    link.from().name(),
                    String.join(System.lineSeparator() + "* ", pending)));
      }
      deadline.sleep(POLL_INTERVAL);
    }
  }

  /** Returns one sentence for each connector in which the workers differ from the files. */
  private List<String> findPending() throws InterruptedException {
    List<String> pending = new ArrayList<>();
    Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
    wanted.forEach((role, settings) -> {
      String connector = link.name(role) + " at " + link.sideOf(role).name();
      RegisteredConnector deployed = found.get(role);
      if (deployed == null) {
        pending.add("Create %s.".formatted(connector));
      } else if (!differingKeys(role, settings, deployed).isEmpty()) {
        pending.add(
            "Update %s (%s)."
                .formatted(connector, String.join(", ", differingKeys(role, settings, deployed))));
      } else if (deployed.isStopped()) {
        pending.add("Resume %s.".formatted(connector));
      }
    });
    PairLink reverse = link.reversed();
    workers
        .find(reverse)
        .forEach((role, old) ->
            pending.add("Delete %s at %s.".formatted(old.name(), reverse.sideOf(role).name())));
    return pending;
  }

  /** A platform may add settings of its own, which no pair file can have. */
  private Set<String> differingKeys(
      ConnectorRole role, Map<String, String> settings, RegisteredConnector deployed) {
    Set<String> keys = new TreeSet<>(settings.keySet());
    deployed.settings().keySet().stream().filter(link.type(role)::accepts).forEach(keys::add);
    keys.removeIf(key -> Objects.equals(settings.get(key), deployed.settings().get(key)));
    return keys;
  }
}
