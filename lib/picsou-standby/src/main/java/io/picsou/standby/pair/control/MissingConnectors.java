package io.picsou.standby.pair.control;

import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The connectors of a link that Connect has lost. They are registered again in the generation of
 * the others. Offsets that have survived are kept, because they show what was in transit.
 *
 * @param link the link in that generation
 */
record MissingConnectors(PairWorkers workers, PairLink link, List<ConnectorRole> roles) {
  /** A generation has at most nine digits, and handovers need room to count on. */
  private static final int GENERATIONS = 900_000_000;

  /**
   * Compares the found connectors with the four of a link.
   *
   * @param standbyRevision gives an unused generation if none is found, because each handover
   *     raises it by more than 1
   */
  static MissingConnectors of(
      PairWorkers workers,
      PairLink link,
      Map<ConnectorRole, RegisteredConnector> found,
      long standbyRevision) {
    int generation =
        found.entrySet().stream()
            .mapToInt(each -> link.generationOf(each.getKey(), each.getValue().settings()))
            .max()
            .orElse((int) (standbyRevision % GENERATIONS));
    return new MissingConnectors(
        workers,
        link.inGeneration(generation),
        PairConnectors.CREATION_ORDER.stream().filter(role -> !found.containsKey(role)).toList());
  }

  /**
   * Like {@link #of}, for a declared pair. The workers may still have earlier links, and the files
   * know the generation.
   */
  static MissingConnectors ofDeclared(
      PairWorkers workers,
      PairLink link,
      Map<ConnectorRole, RegisteredConnector> found,
      Map<ConnectorRole, RegisteredConnector> declared) {
    List<ConnectorRole> roles =
        Stream.of(ConnectorRole.values())
            .filter(
                role -> !found.containsKey(role) || !link.owns(role, found.get(role).settings()))
            .toList();
    int generation =
        Stream.concat(found.entrySet().stream(), declared.entrySet().stream())
            .mapToInt(each -> link.generationOf(each.getKey(), each.getValue().settings()))
            .max()
            .orElse(0);
    return new MissingConnectors(workers, link.inGeneration(generation), roles);
  }

  /**
   * Returns the connectors as they will be after {@link #register}, so that changes can be checked
   * first.
   */
  Map<ConnectorRole, RegisteredConnector> addTo(Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    Map<ConnectorRole, RegisteredConnector> all = new EnumMap<>(ConnectorRole.class);

    for (ConnectorRole role : roles) {
      all.put(role, RegisteredConnector.stopped(link.name(role), workers.accepted(link, role)));
    }
    all.putAll(found);
    return all;
  }

  /** A source that is registered again may have offsets that do not fit its topic. */
  Optional<LinkRepair.Damage> damage() {
    if (roles.contains(ConnectorRole.READER)) {
      return Optional.of(LinkRepair.Damage.UNUSABLE_TOPICS);
    }
    return roles.contains(ConnectorRole.RECEIVER)
        ? Optional.of(LinkRepair.Damage.AT_STANDBY)
        : Optional.empty();
  }

  /** Whether the standby's topic may have been lost with its connectors. */
  boolean affectsStandby() {
    return roles.stream().anyMatch(link.rolesAt(link.to())::contains);
  }

  void describe() {
    roles.forEach(role ->
        workers.say(
            "Would register %s again, and resume from the checkpoint of %s."
                .formatted(link.name(role), link.to().name())));
  }

  /** Registers them in the state STOPPED, and waits until the workers list them. */
  void register(Reconciler reconciler) throws InterruptedException {
    for (ConnectorRole role : roles) {
      workers.register(link, role);
    }
    reconciler.require(new Goal.Listed(roles));
  }
}
