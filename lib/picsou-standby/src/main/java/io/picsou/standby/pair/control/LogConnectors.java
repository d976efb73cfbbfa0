package io.picsou.standby.pair.control;

import static io.picsou.standby.pair.model.ConnectorRole.READER;

import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.logs.LinkView;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Operation;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Starts and changes the link of a pair of log files. Its only state is in Connect: each connector
 * and each source offset records the link's ID. So a start depends on what it finds:
 *
 * <table>
 *   <caption>The link that a start uses</caption>
 *   <tr><th>It finds<th>It
 *   <tr><td>Connectors of somebody else, or of several links<td>refuses
 *   <tr><td>A receiver with offsets, but neither a reader nor its offsets<td>refuses
 *   <tr><td>Some connectors of a link<td>registers the others, which find their old offsets
 *   <tr><td>At most the reader, with offsets of a link<td>continues that link
 *   <tr><td>None of these<td>begins a new link, with new topics
 * </table>
 *
 * <p>Only a {@link Removal} deletes offsets, and nothing deletes a copy. Not thread-safe.
 */
public final class LogConnectors {
  private final PairSession session;
  private final PairWorkers workers;
  private final LogAndCopy files;

  public LogConnectors(PairSession session, LogAndCopy files) {
    this.session = session;
    this.workers = session.workers();
    this.files = files;
  }

  /** Returns the connectors and the metrics of one side. */
  public LinkView observe(PairSide side) throws InterruptedException {
    PairLink link = files.newLink();
    workers.at(side).forgetOutages();
    return LinkView.ask(workers.at(side), link, side, workers.observe(link, side));
  }

  /**
   * Returns those of both sides, and refuses connectors that are not the pair's own. The copies
   * come first, so that no true one is ahead of the log.
   */
  public LinkView observe() throws InterruptedException {
    LinkView view =
        LinkView.of(files.newLink(), List.of(observe(files.to()), observe(files.from())));
    LinkView.requireOwn(view.link(), view.connectors());
    return view;
  }

  /**
   * Returns the pair's connectors at each side that answers, the receiving side first.
   *
   * @param outages gets the reason for each other side
   */
  public List<PairConnectors> find(Collection<String> outages) throws InterruptedException {
    PairLink link = files.newLink();
    List<PairConnectors> sides = new ArrayList<>();
    for (PairSide side : List.of(files.to(), files.from())) {
      Optional.ofNullable(session.find(link, side))
          .ifPresentOrElse(sides::add, () -> outages.add(session.outage(side)));
    }
    LinkView.requireOwn(link, merged(sides));
    sides.removeIf(each -> each.found().isEmpty());
    return sides;
  }

  private static Map<ConnectorRole, RegisteredConnector> merged(List<PairConnectors> sides) {
    Map<ConnectorRole, RegisteredConnector> all = new EnumMap<>(ConnectorRole.class);
    sides.forEach(side -> all.putAll(side.found()));
    return all;
  }

  /**
   * Makes the four connectors run with the settings of the pair file.
   *
   * @return whether that has taken any change
   */
  public boolean start(boolean dryRun) throws InterruptedException {
    return start(dryRun, /* validates= */ true);
  }

  /**
   * @param validates whether to run the checks of {@code picsou connect check} too
   */
  boolean start(boolean dryRun, boolean validates) throws InterruptedException {
    List<String> outages = new ArrayList<>();
    Map<ConnectorRole, RegisteredConnector> found = merged(find(outages));
    if (!outages.isEmpty()) {
      throw RsmException.fatal(String.join(" ", outages));
    }
    PairLink link = existing(files.newLink(), found);
    LinkUpdate update = plan(link, found);
    update.check(/* validates= */ false);
    workers.refuseTakenResources(link);
    if (validates) {
      workers.validate(link);
    }
    if (dryRun) {
      describe(link, found);
      update.describe();
      return false;
    }
    link = register(link, found);
    workers.chooseLogins(link);
    Map<ConnectorRole, RegisteredConnector> registered = workers.find(link);
    if (!update.wasPlannedFor(registered)) {
      update = plan(existing(link, registered), registered);
      update.check(/* validates= */ false);
    }
    return session.reconciler(link).require(update.running(Goal.Move.IF_ANY_IS_LOST));
  }

  private static PairLink existing(PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    List<String> ids =
        found.values().stream().map(each -> each.setting(PairLink.OWNER)).distinct().toList();
    if (ids.size() > 1) {
      throw RsmException.fatal(
          "The connectors belong to the links %s. Delete the obsolete ones, or %s"
              .formatted(String.join(" and ", ids), LinkUpdate.newCopy(link)));
    }
    return ids.isEmpty() ? link : link.withId(ids.get(0));
  }

  /** A missing connector counts as registered, so that a refusal comes before any change. */
  private LinkUpdate plan(PairLink link, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    Map<ConnectorRole, RegisteredConnector> all = new EnumMap<>(ConnectorRole.class);
    for (ConnectorRole role : ConnectorRole.values()) {
      all.put(
          role,
          found.containsKey(role)
              ? found.get(role)
              : RegisteredConnector.stopped(link.name(role), workers.forNewTopic(link, role)));
    }
    return LinkUpdate.plan(workers, link, all);
  }

  private void describe(PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    for (ConnectorRole role : ConnectorRole.values()) {
      if (!found.containsKey(role) || !found.get(role).runsAllTasks()) {
        session.say("Would start %s at %s.".formatted(link.name(role), link.sideOf(role)));
      }
    }
  }

  /**
   * Registers the missing connectors, and returns their link. The reader comes first, because
   * Connect shows offsets only for a connector that exists.
   */
  private PairLink register(PairLink planned, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    if (!found.containsKey(READER)) {
      workers.register(planned, READER);
      refuseUnfinishedRemoval(planned, found);
    }
    PairLink link = found.keySet().stream().allMatch(READER::equals) ? ofOffsets(planned) : planned;
    for (ConnectorRole role : ConnectorRole.values()) {
      if (role != READER && !found.containsKey(role)) {
        workers.register(link, role);
      }
    }
    session.reconciler(link).require(new Goal.Listed(List.of(ConnectorRole.values())));
    return link;
  }

  /** A reader without offsets may number the lines of a rotated log differently. */
  private void refuseUnfinishedRemoval(PairLink link, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    if (found.containsKey(ConnectorRole.RECEIVER)
        && workers.offsets(link, READER).isEmpty()
        && !workers.offsets(link, ConnectorRole.RECEIVER).isEmpty()) {
      workers.change(link, new Call(Operation.DELETE, READER));
      throw RsmException.fatal(
          "The link was removed at %s, but not at %s. Finish that with: picsou connect stop %s --remove"
              .formatted(link.from(), link.to(), link.pair().argument()));
    }
  }

  /** Moves the reader to the link that its offsets record, whose connectors were deleted. */
  private PairLink ofOffsets(PairLink link) throws InterruptedException {
    Optional<String> recorded =
        workers.at(link.from()).offsets(link.name(READER)).stream()
            .map(each -> each.offset().get(OffsetLinkSetting.FIELD))
            .filter(id -> id != null && !id.equals(link.id()))
            .map(String::valueOf)
            .findFirst();
    if (recorded.isEmpty()) {
      return link;
    }
    PairLink earlier = link.withId(recorded.get());
    session.say(
        "Continuing the link %s, whose offsets Connect has kept. If its topics or copies are gone, %s"
            .formatted(earlier.id(), LinkUpdate.newCopy(link)));
    workers.change(
        earlier, new Call(Operation.CONFIGURE, READER, workers.forNewTopic(earlier, READER)));
    return earlier;
  }
}
