package io.picsou.standby.pair.check;

import io.picsou.standby.pair.check.Precedents.Precedent;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A connector's settings as a Connect cluster accepts them. The REST API does not show a worker's
 * configuration, but validation reveals its override policy and whether it can load zstd. Defaults
 * of the command that these forbid are dropped. What the pair file asks for is never dropped.
 *
 * <p>If an override is dropped, the worker's own setting applies. With {@code auto.offset.reset} at
 * {@code latest}, a new sink may wait for the next write before it reads the existing records, and
 * at {@code none} it fails. Automatic commits would cover entries that were not delivered yet.
 * Several requests in flight without idempotence can reorder entries, which fails the sink.
 *
 * @param settings what to register
 * @param dropped the defaults that the workers forbid
 * @param withheld the reason for each {@link Tuning} that the connector does not get
 * @param errors what the workers still refuse, by setting
 * @param validated false if the validation endpoint cannot be reached
 */
public record AcceptedSettings(
    Map<String, String> settings,
    Set<String> dropped,
    Map<Tuning, String> withheld,
    Map<String, String> errors,
    boolean validated) {
  private static final String EXACTLY_ONCE = "exactly.once.support";
  private static final String ACKS = "producer.override.acks";
  private static final String OVERRIDE = ".override.";

  /** For each override that may be dropped, the setting that the worker itself then needs. */
  private static final Map<String, String> REQUIRED_OF_WORKER =
      Map.of(
          "consumer.override.isolation.level",
          "consumer.isolation.level=read_committed, if it has exactly-once support",
          "consumer.override.auto.offset.reset",
          "consumer.auto.offset.reset=earliest",
          "consumer.override.group.protocol",
          "consumer.group.protocol=classic",
          ACKS,
          "producer.acks=all",
          "producer.override.max.request.size",
          "producer.max.request.size above the largest etcd revision (its default is 1 MB)",
          "producer.override.batch.size",
          "producer.batch.size no larger than the topic's max.message.bytes");

  /** Negotiates a connector's settings outside a failover. */
  public static AcceptedSettings negotiate(
      ConnectCluster workers, PairLink link, ConnectorRole role) throws InterruptedException {
    return negotiate(workers, link, role, new Precedents());
  }

  public static AcceptedSettings negotiate(
      ConnectCluster workers, PairLink link, ConnectorRole role, Precedents precedents)
      throws InterruptedException {
    Precedent precedent = precedents.of(workers, link, role);
    Map<String, String> settings = new TreeMap<>(link.settings(role));
    RejectedDefaults.remove(rejected(link, role, precedent), settings);
    if (OffsetsLogin.isIn(precedent.settings())) {
      settings.putAll(OffsetsLogin.of(link, role));
    }
    Optional<Map<String, String>> first = workers.validate(link.name(role), settings);
    Map<String, String> errors = first.orElse(Map.of());
    Set<String> dropped = new TreeSet<>(errors.keySet());
    dropped.retainAll(settings.keySet());
    dropped.removeIf(key -> !isOptional(key) || link.isSetInFile(role, key));
    if (!dropped.isEmpty()) {
      settings.keySet().removeAll(dropped);
      errors = workers.validate(link.name(role), settings).orElse(Map.of());
    }
    AcceptedSettings accepted =
        new AcceptedSettings(
            settings, dropped, new EnumMap<>(Tuning.class), errors, first.isPresent());
    accepted.addTuning(workers, link, role, precedent);
    return accepted;
  }

  /** Returns the defaults that Kafka has rejected, earlier or just now. */
  private static Set<String> rejected(PairLink link, ConnectorRole role, Precedent precedent) {
    Set<String> keys = RejectedDefaults.of(precedent.settings());
    for (Tuning tuning : Tuning.values()) {
      if (precedent.hasFailed() && tuning.hasFailed(link, role, precedent.connector())) {
        keys.addAll(tuning.settings(link, role).keySet());
      }
    }
    if (precedent.sideLacksZstd()) {
      keys.addAll(Tuning.COMPRESSION.settings(link, role).keySet());
    }
    keys.removeIf(key -> link.isSetInFile(role, key));
    return keys;
  }

  private void addTuning(
      ConnectCluster workers, PairLink link, ConnectorRole role, Precedent precedent)
      throws InterruptedException {
    Map<Tuning, Map<String, String>> candidates = candidates(link, role, precedent);
    Map<String, String> all = new TreeMap<>();
    candidates.values().forEach(all::putAll);
    if (!canConfirm()
        || Tuning.areAccepted(all, settings, precedent.settings(), workers, link, role)) {
      settings.putAll(all);
      return;
    }
    for (Map.Entry<Tuning, Map<String, String>> each : candidates.entrySet()) {
      if (Tuning.areAccepted(
          each.getValue(), settings, precedent.settings(), workers, link, role)) {
        settings.putAll(each.getValue());
      } else {
        withheld.put(each.getKey(), "not all workers allow and support it");
      }
    }
  }

  /** Whether a validation can show that the workers accept a further setting. */
  private boolean canConfirm() {
    return validated && errors.isEmpty();
  }

  /** Returns the defaults that only the workers may still refuse, and withholds the others. */
  private Map<Tuning, Map<String, String>> candidates(
      PairLink link, ConnectorRole role, Precedent precedent) {
    Map<Tuning, Map<String, String>> candidates = new EnumMap<>(Tuning.class);
    for (Tuning tuning : Tuning.values()) {
      Map<String, String> wanted = tuning.settings(link, role);
      if (wanted.isEmpty()) {
        continue;
      }
      // Without a validation, the connector keeps what its plugin has accepted before.
      boolean mayKeep =
          tuning.isForClients()
              || (!validated && !tuning.isAffectedBy(precedent.settings(), settings));
      Map<String, String> inUse = new TreeMap<>(mayKeep ? wanted : Map.of());
      inUse.entrySet().retainAll(precedent.settings().entrySet());
      Optional<String> conflict = tuning.conflict(link, role);
      if (conflict.isPresent()) {
        withheld.put(tuning, "it does not fit " + conflict.get() + " in the pair file");
      } else if (!Collections.disjoint(wanted.keySet(), RejectedDefaults.of(settings))) {
        withheld.put(tuning, Tuning.REJECTED);
      } else if ((canConfirm() && !(precedent.isBinding() && tuning.isForClients()))
          || (!validated && tuning.isReliedOn(link, role))) {
        candidates.put(tuning, wanted);
      } else if (precedent.isBinding() ? !inUse.isEmpty() : inUse.equals(wanted)) {
        candidates.put(tuning, inUse);
      } else if (errors.isEmpty()) {
        withheld.put(
            tuning,
            validated
                ? "a failover keeps the settings that are known to work"
                : "the workers cannot confirm that they support it");
      }
    }
    return candidates;
  }

  private static boolean isOptional(String key) {
    return key.contains(OVERRIDE) || key.equals(EXACTLY_ONCE);
  }

  public List<Finding> findings(PairLink link, ConnectorRole role) {
    String side = link.sideOf(role).name();
    List<Finding> findings = new ArrayList<>();
    errors.forEach((key, error) ->
        findings.add(
            Finding.error(
                "%s: the workers refuse %s of %s: %s%s"
                    .formatted(side, key, link.name(role), error, remedy(key)))));
    withheld.forEach(
        (tuning, reason) -> tuning.warning(link, role, reason).ifPresent(findings::add));
    if (KafkaValues.number(settings, ACKS, -1) >= 0) {
      findings.add(
          Finding.warning(
              "%s: with %s=%s, the loss of one broker can lose acknowledged entries. Remove it from the pair file"
                  .formatted(side, ACKS, settings.get(ACKS))));
    }
    List<String> required =
        dropped.stream()
            .filter(REQUIRED_OF_WORKER::containsKey)
            .map(REQUIRED_OF_WORKER::get)
            .toList();
    if (!required.isEmpty()) {
      findings.add(
          Finding.warning(
              "%s: the override policy forbids %s overrides, so the worker's own settings apply. The REST API does not show them. Make sure that each worker has %s"
                  .formatted(
                      side,
                      role.isSource() ? "producer" : "consumer",
                      String.join(", and ", required))));
    }
    if (!validated) {
      findings.add(
          Finding.unknown(
              side
                  + ": whether the workers accept the settings. Allow /connector-plugins at the gateway"));
    } else if (errors.isEmpty()) {
      findings.add(Finding.ok("%s: the workers accept %s".formatted(side, link.name(role))));
    }
    return findings;
  }

  private static String remedy(String key) {
    return isOptional(key)
        ? " Remove the setting from the pair file, or allow it on the workers"
        : "";
  }
}
