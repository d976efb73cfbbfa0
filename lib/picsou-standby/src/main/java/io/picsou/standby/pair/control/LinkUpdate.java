package io.picsou.standby.pair.control;

import io.picsou.common.connect.MissingEntriesSetting;
import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.common.metrics.PositionMetrics;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.log.rotation.RotationSettings;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileConfig;
import io.picsou.standby.pair.check.LinkEndsCheck;
import io.picsou.standby.pair.check.TopicCheck;
import io.picsou.standby.pair.check.TopicReplication;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.ConnectorType;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.Secrets;
import io.picsou.standby.pair.model.SettingKind;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The difference between the four connectors of a registered link and the pair file. The {@link
 * SettingKind} of each changed setting decides how it is applied. Immutable.
 */
final class LinkUpdate {
  private final PairWorkers workers;
  private final PairLink link;
  private final Map<ConnectorRole, Map<String, String>> registered;
  private final Map<ConnectorRole, Map<String, String>> wanted = new EnumMap<>(ConnectorRole.class);
  private final boolean needsHandover;

  /** One setting of one connector. A value is null if the setting is absent. */
  private record Change(ConnectorRole role, String key, String before, String after) {
    @Override
    public String toString() {
      return "%s from %s to %s".formatted(key, printable(before), printable(after));
    }

    private String printable(String value) {
      return value == null ? "its default" : "'" + Secrets.printable(key, value) + "'";
    }
  }

  private LinkUpdate(
      PairWorkers workers,
      PairLink link,
      Map<ConnectorRole, Map<String, String>> registered,
      boolean needsHandover)
      throws InterruptedException {
    this.workers = workers;
    this.link = link;
    this.registered = registered;
    this.needsHandover = needsHandover;
    for (ConnectorRole role : ConnectorRole.values()) {
      if (needsHandover) {
        wanted.put(role, workers.forNewTopic(link, role, registered.get(role)));
        TopicReplication.warningOfLoss(link, role, registered.get(role), wanted.get(role))
            .ifPresent(workers::say);
      } else {
        wanted.put(role, workers.accepted(link, role));
        wanted.get(role).putAll(TopicReplication.chosen(link, role, registered.get(role)));
        keepOffsetLink(role);
        wanted
            .get(role)
            .compute(PositionMetrics.PAIR_REVISION, (key, none) -> registered.get(role).get(key));
        if (link.pair().kind() == PairKind.ETCD
            && !registered.get(role).containsKey(MissingEntriesSetting.NAME)) {
          // A sink that 1.9.0 has started waits without the setting, so it needs no restart.
          wanted.get(role).remove(MissingEntriesSetting.NAME);
        }
      }
    }
  }

  /**
   * A repair writes offsets without a link, which the source of a managed link would ignore with
   * this setting.
   */
  private void keepOffsetLink(ConnectorRole role) {
    String id = registered.get(role).get(OffsetLinkSetting.NAME);
    if (id != null && (link.pair().isDeclared() || !new LinkId(id).isManaged())) {
      wanted.get(role).put(OffsetLinkSetting.NAME, id);
    }
  }

  /**
   * Compares a link with the pair file, and changes nothing.
   *
   * @param link the registered link, in any generation
   * @param found its four connectors
   */
  static LinkUpdate plan(
      PairWorkers workers, PairLink link, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    Map<ConnectorRole, Map<String, String>> registered = settingsOf(found);
    int generation = 0;
    for (ConnectorRole role : ConnectorRole.values()) {
      generation = Math.max(generation, link.generationOf(role, registered.get(role)));
    }
    LinkUpdate inPlace = new LinkUpdate(workers, link.inGeneration(generation), registered, false);
    return hasUnfinishedHandover(link, found) || !inPlace.changes(SettingKind.HANDOVER).isEmpty()
        ? inPlace.withHandover()
        : inPlace;
  }

  /** Whether some connectors of a link show that a handover was interrupted. */
  static boolean hasUnfinishedHandover(
      PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    return found.entrySet().stream()
            .map(each -> link.generationOf(each.getKey(), each.getValue().settings()))
            .distinct()
            .count()
        > 1;
  }

  /** Returns the same update in new topics. */
  LinkUpdate withHandover() throws InterruptedException {
    return needsHandover
        ? this
        : new LinkUpdate(workers, link.inGeneration(link.generation() + 1), registered, true);
  }

  static Map<ConnectorRole, Map<String, String>> settingsOf(
      Map<ConnectorRole, RegisteredConnector> found) {
    Map<ConnectorRole, Map<String, String>> all = new EnumMap<>(ConnectorRole.class);
    found.forEach((role, connector) -> all.put(role, connector.settings()));

    return all;
  }

  /** Whether the connectors still have the settings that were compared. */
  boolean wasPlannedFor(Map<ConnectorRole, RegisteredConnector> found) {
    return registered.equals(settingsOf(found));
  }

  /** The link after the update. */
  PairLink link() {
    return link;
  }

  /** A connector's settings after the update. */
  Map<String, String> settings(ConnectorRole role) {
    return wanted.get(role);
  }

  boolean needsHandover() {
    return needsHandover;
  }

  /** Names the settings that ask for a handover, without those that the handover itself changes. */
  String reasonForHandover() throws InterruptedException {
    LinkUpdate inPlace =
        new LinkUpdate(workers, link.inGeneration(link.generation() - 1), registered, false);
    return inPlace.changes(SettingKind.HANDOVER).stream()
        .map(Change::key)
        .distinct()
        .collect(Collectors.joining(", "));
  }

  private List<Change> changes() {
    List<Change> changes = new ArrayList<>();
    for (ConnectorRole role : ConnectorRole.values()) {
      Map<String, String> before = registered.get(role);
      Map<String, String> after = wanted.get(role);
      Set<String> keys = new TreeSet<>(before.keySet());
      keys.addAll(after.keySet());
      keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
      keys.forEach(key -> changes.add(new Change(role, key, before.get(key), after.get(key))));
    }
    return changes;
  }

  private List<Change> changes(SettingKind kind) {
    return changes().stream().filter(change -> kindOf(change) == kind).toList();
  }

  /** A setting without a kind was added to the connector by hand, and is removed. */
  private SettingKind kindOf(Change change) {
    if (!hasEffect(change.role(), change.key())) {
      return SettingKind.IN_PLACE;
    }
    SettingKind kind = SettingKind.of(change.key()).orElse(SettingKind.IN_PLACE);
    return link.pair().kind() == PairKind.FILES ? kindForLogFiles(change, kind) : kind;
  }

  /** A link of log files has no handover, because a new topic would lack the earlier entries. */
  private static SettingKind kindForLogFiles(Change change, SettingKind declared) {
    boolean isInPlace =
        switch (change.key()) {
          // The topic of its source decides, so this only corrects a change by hand.
          case "topics" -> true;
          // A single file does not become a directory, nor the reverse.
          case FileConfig.SEGMENT_BYTES -> isSet(change.before()) && isSet(change.after());
          // The reader fails without it once its log has been rotated.
          case RotationSettings.PATTERN -> isSet(change.after());
          default -> declared == SettingKind.IN_PLACE;
        };
    return isInPlace ? SettingKind.IN_PLACE : SettingKind.REFUSED;
  }

  private static boolean isSet(String value) {
    return value != null && !value.strip().matches("0*");
  }

  /** Stating a default has no effect, and neither has another order of the prefixes. */
  private boolean hasEffect(ConnectorRole role, String key) {
    Map<String, String> before = registered.get(role);
    Map<String, String> after = wanted.get(role);
    if (key.equals(EtcdConfig.INCLUDE) || key.equals(EtcdConfig.EXCLUDE)) {
      return !scope(before).isSameAs(scope(after));
    }
    ConnectorType type = link.type(role);
    return !type.effectiveValue(before, key).equals(type.effectiveValue(after, key));
  }

  private static Scope scope(Map<String, String> settings) {
    return Scope.of(
        PairSide.items(settings.getOrDefault(EtcdConfig.INCLUDE, "")),
        PairSide.items(settings.getOrDefault(EtcdConfig.EXCLUDE, "")));
  }

  /**
   * Fails if the update is not safe, or if the link would not work afterwards. Changes nothing.
   *
   * @param validates whether to run the checks of {@code picsou connect check} too
   */
  void check(boolean validates) throws InterruptedException {
    List<Change> refused = changes(SettingKind.REFUSED);
    if (!refused.isEmpty()) {
      throw refusal(
          link,
          refused.stream()
              .map(change -> "A running link cannot change " + change + ".")
              .distinct()
              .collect(Collectors.joining(" ")));
    }
    List<String> problems = LinkEndsCheck.newProblems(link, registered, wanted);
    if (!problems.isEmpty()) {
      throw RsmException.fatal(String.join(" ", problems) + " Nothing was changed.");
    }
    for (ConnectorRole role : List.of(ConnectorRole.READER, ConnectorRole.RECEIVER)) {
      if (link.hasNamedTopic(role) && (isResized(role) || hasEffect(role, role.topicKey()))) {
        TopicCheck.requireSuitable(link, role, wanted.get(role));
      }
    }
    if (validates && !changes().isEmpty()) {
      workers.refuseTakenResources(link);
      workers.validate(link);
    }
  }

  private boolean isResized(ConnectorRole role) {
    return hasEffect(role, "tasks.max");
  }

  /** Returns the refusal of a change that takes a new copy. */
  static RsmException refusal(PairLink link, String reason) {
    return RsmException.fatal(
        "%s Nothing was changed. Undo that change in %s, or %s"
            .formatted(reason, link.pair().file(), newCopy(link)));
  }

  static String newCopy(PairLink link) {
    if (link.pair().kind() == PairKind.FILES) {
      return ("run picsou connect stop %s --remove, and start a new link. That needs a new %s if the"
              + " log has lost its first entries, or if the copy gets another form.")
          .formatted(link.pair().argument(), LogAndCopy.COPY_PATH);
    }
    return "make a new copy with: picsou connect start %s %s %s --replace"
        .formatted(link.pair().argument(), link.from().name(), link.to().name());
  }

  /** Describes the link after a handover. */
  String goal() {
    return "new topics at the checkpoint of %s (members: %s at %s, %s at %s)"
        .formatted(
            link.to().name(),
            link.from().replicas(),
            link.from().name(),
            link.to().replicas(),
            link.to().name());
  }

  /** Prints what the update would change. */
  void describe() {
    if (needsHandover) {
      workers.say("Would hand the link over to %s.".formatted(goal()));
    }
    for (Change change : changes()) {
      workers.say("Would change in %s: %s.".formatted(link.name(change.role()), change));
    }
    warnOfReverseTopics();
  }

  /** Prints which named topics of the other direction must follow the number of members. */
  void warnOfReverseTopics() {
    PairLink reverse = link.reversed();
    Map<ConnectorRole, ConnectorRole> afterFailover = new EnumMap<>(ConnectorRole.class);
    afterFailover.put(ConnectorRole.READER, ConnectorRole.RECEIVER);
    afterFailover.put(ConnectorRole.RECEIVER, ConnectorRole.READER);
    afterFailover.forEach((now, later) -> {
      PairSide side = link.sideOf(now);
      if (isResized(now) && reverse.hasNamedTopic(later)) {
        workers.say(
            "warning: %s: for a failover, %s.%s must also name a topic with partitions=%s"
                .formatted(side.name(), side.name(), later.topicSetting(), side.replicas()));
      }
    });
  }

  /** Returns the goal that all four connectors run with their new settings. */
  Goal running(Goal.Move move) {
    Map<ConnectorRole, Map<String, String>> next = new EnumMap<>(wanted);
    if (link.pair().kind() == PairKind.FILES) {
      next.replaceAll((role, settings) ->
          settings.equals(registered.get(role)) ? settings : PairLink.revised(settings));
    }
    return new Goal.Running(Map.copyOf(next), move);
  }
}
