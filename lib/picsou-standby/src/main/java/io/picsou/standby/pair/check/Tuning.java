package io.picsou.standby.pair.check;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.SENDER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;

import io.picsou.common.connect.RecordSettings;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.FailureCause;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The defaults that a link works without, each with its condition and its fallback. A connector
 * gets one only if it fits the pair file and all workers accept it. Validation does not reach the
 * brokers or a worker's own client settings, so some are also withdrawn after a task has failed at
 * them. {@link NewTopicChoice} chooses the settings of topics.
 */
public enum Tuning {
  COMPRESSION(
      "the topics get only the workers' own compression, which is none by default. For zstd, the"
          + " brokers and the workers must be able to load it"),

  /**
   * Kafka replaces a silent broker after 9 s, so a shorter timeout would only endanger large
   * batches on a slow network. A client refuses it if the worker has a shorter timeout for the
   * whole call.
   */
  PRODUCER_TIMEOUT(
      "a silent broker pauses the sources for the workers' own request.timeout.ms, which is 30 s by default"),

  /** The same for the admin client, which creates the topic and finds the end of the offsets. */
  ADMIN_TIMEOUT("a silent broker can delay the start of a source for longer"),

  /**
   * The same for consumers. Each fetch from a quiet topic would time out if the worker let it wait
   * for longer, so the timeout comes only together with Kafka's default wait.
   */
  FETCH_TIMEOUT(
      "a silent broker pauses the consumers for the workers' own request.timeout.ms, which is 30 s by default"),

  /** The timeout doubles with each attempt, so slow connections still succeed. */
  CONNECTION_TIMEOUT(null),

  /**
   * The sender's validation refuses this on a Byzantine link. It needs receivers that all feed the
   * same target, which copies of a file are not.
   */
  ACK_QUORUM(null);

  static final String REJECTED =
      "a task has failed with it (to try again, set it in the pair file)";

  private static final String FETCH_WAIT = "consumer.override.fetch.max.wait.ms";
  private static final String CONSUMER_TIMEOUT = "consumer.override.request.timeout.ms";
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final long KAFKA_TIMEOUT_MILLIS = 30_000;

  private final String fallback;

  /**
   * @param fallback what holds without it, or null if that deserves no warning
   */
  Tuning(String fallback) {
    this.fallback = fallback;
  }

  /** Returns all that a connector gets if neither the workers nor Kafka object. */
  public static Map<String, String> all(PairLink link, ConnectorRole role) {
    Map<String, String> all = new TreeMap<>();
    Stream.of(values())
        .filter(each -> each.conflict(link, role).isEmpty())
        .forEach(each -> all.putAll(each.settings(link, role)));
    return all;
  }

  /** Returns its settings for a connector, without those that the pair file sets or removes. */
  Map<String, String> settings(PairLink link, ConnectorRole role) {
    Map<String, String> settings = new TreeMap<>(appliesTo(link, role) ? defaults(role) : Map.of());
    settings.keySet().removeIf(key -> link.isSetInFile(role, key));
    return settings;
  }

  private boolean appliesTo(PairLink link, ConnectorRole role) {
    return switch (this) {
      case COMPRESSION, PRODUCER_TIMEOUT, ADMIN_TIMEOUT -> role.isSource();
      case FETCH_TIMEOUT ->
          !link.isSetInFile(role, CONSUMER_TIMEOUT)
              || millis(link, role, CONSUMER_TIMEOUT) <= TIMEOUT_MILLIS;
      case CONNECTION_TIMEOUT -> true;
      case ACK_QUORUM ->
          role == SENDER && link.pair().kind() == PairKind.ETCD && link.to().replicas() > 1;
    };
  }

  /**
   * With exactly-once support, a source also has a consumer and an admin client, for its offsets.
   */
  private Map<String, String> defaults(ConnectorRole role) {
    return switch (this) {
      case COMPRESSION -> Map.of(PairLink.COMPRESSION, "zstd");
      case PRODUCER_TIMEOUT -> Map.of("producer.override.request.timeout.ms", "" + TIMEOUT_MILLIS);
      case ADMIN_TIMEOUT -> Map.of("admin.override.request.timeout.ms", "" + TIMEOUT_MILLIS);
      case FETCH_TIMEOUT -> Map.of(CONSUMER_TIMEOUT, "" + TIMEOUT_MILLIS, FETCH_WAIT, "500");
      case CONNECTION_TIMEOUT ->
          overrides(
              role.isSource() ? List.of("producer", "consumer", "admin") : List.of("consumer"),
              "socket.connection.setup.timeout.ms",
              2_000);
      case ACK_QUORUM -> Map.of(PairLink.ACK_QUORUM, "one");
    };
  }

  private static Map<String, String> overrides(List<String> clients, String key, long value) {
    return clients.stream()
        .collect(Collectors.toMap(client -> client + ".override." + key, client -> "" + value));
  }

  /** Returns the setting of the pair file that rules it out, if there is one. */
  Optional<String> conflict(PairLink link, ConnectorRole role) {
    return switch (this) {
      case COMPRESSION ->
          Optional.of(PairLink.POLL_RECORDS).filter(key -> link.isSetInFile(sinkOf(role), key));
      case PRODUCER_TIMEOUT, ADMIN_TIMEOUT -> limitBelow(TIMEOUT_MILLIS, link, role);
      case FETCH_TIMEOUT ->
          Optional.of(FETCH_WAIT)
              .filter(key ->
                  link.isSetInFile(role, key) && millis(link, role, key) > TIMEOUT_MILLIS / 2);
      default -> Optional.empty();
    };
  }

  /** Whether the pair file relies on it, because Kafka's own request timeout would not fit. */
  boolean isReliedOn(PairLink link, ConnectorRole role) {
    return limitBelow(KAFKA_TIMEOUT_MILLIS, link, role).isPresent();
  }

  /** Returns the setting, if any, for which the client would refuse a request timeout. */
  private Optional<String> limitBelow(long timeout, PairLink link, ConnectorRole role) {
    long linger = KafkaValues.number(link.settings(role), "producer.override.linger.ms", 0);
    return switch (this) {
      case PRODUCER_TIMEOUT ->
          Optional.of("producer.override.delivery.timeout.ms")
              .filter(key -> millis(link, role, key) < timeout + linger);
      case ADMIN_TIMEOUT ->
          Optional.of("admin.override.default.api.timeout.ms")
              .filter(key -> millis(link, role, key) < timeout);
      default -> Optional.empty();
    };
  }

  /** A time that only the workers know may have any length. */
  private static long millis(PairLink link, ConnectorRole role, String key) {
    return KafkaValues.number(link.settings(role), key, Long.MAX_VALUE);
  }

  /**
   * Whether all workers accept some defaults on top of a connector's other settings.
   *
   * @param present the connector's present settings, which decide if a gateway hides a validation
   */
  static boolean areAccepted(
      Map<String, String> defaults,
      Map<String, String> others,
      Map<String, String> present,
      ConnectCluster workers,
      PairLink link,
      ConnectorRole role)
      throws InterruptedException {
    Map<String, String> probe = new TreeMap<>(others);
    probe.putAll(defaults);
    boolean areInUse = present.entrySet().containsAll(defaults.entrySet());
    if (!defaults.containsKey(PairLink.COMPRESSION)) {
      return defaults.isEmpty() || workers.allAccept(link.name(role), probe, areInUse);
    }
    // The workers must load zstd, and the topic's sink needs the small polls that limit its memory.
    probe.put(RecordSettings.CHECK_ZSTD, "true");
    return workers.allAccept(link.name(role), probe, areInUse)
        && workers
            .validate(link.name(sinkOf(role)), link.settings(sinkOf(role)))
            .map(errors -> !errors.containsKey(PairLink.POLL_RECORDS))
            .orElse(areInUse);
  }

  private static ConnectorRole sinkOf(ConnectorRole source) {
    return source == READER ? SENDER : WRITER;
  }

  /** Whether it is a setting of Kafka's clients, for which validation is no proof. */
  boolean isForClients() {
    return this != ACK_QUORUM;
  }

  /** Whether a change of a connector's other settings may make its plugin refuse this default. */
  boolean isAffectedBy(Map<String, String> before, Map<String, String> after) {
    return this == ACK_QUORUM
        && Stream.of("picsou.sending.r", "picsou.receiving.r", "picsou.strategy", "picsou.acks")
            .anyMatch(key -> !Objects.equals(before.get(key), after.get(key)));
  }

  /** Whether a connector has this default, and has failed in the way that it can cause. */
  boolean hasFailed(PairLink link, ConnectorRole role, RegisteredConnector connector) {
    boolean hasSymptom =
        switch (this) {
          case COMPRESSION ->
              connector.lacksZstd() || connector.hasFailed(FailureCause.REJECTED_COMPRESSION);
          case PRODUCER_TIMEOUT -> connector.hasFailed(FailureCause.PRODUCER_TIMEOUT);
          case ADMIN_TIMEOUT -> connector.hasFailed(FailureCause.ADMIN_TIMEOUT);
          default -> false;
        };
    return hasSymptom
        && !Collections.disjoint(settings(link, role).entrySet(), connector.settings().entrySet());
  }

  /**
   * Returns a connector's settings without the defaults at which it has failed, if there are any.
   */
  public static Optional<Map<String, String>> fallBack(
      PairLink link,
      ConnectorRole role,
      RegisteredConnector connector,
      Consumer<Finding> warnings) {
    Map<String, String> settings = new TreeMap<>(connector.settings());
    for (Tuning each : values()) {
      if (each.hasFailed(link, role, connector)) {
        RejectedDefaults.remove(each.settings(link, role).keySet(), settings);
        each.warning(link, role, REJECTED).ifPresent(warnings);
      }
    }
    return settings.equals(connector.settings()) ? Optional.empty() : Optional.of(settings);
  }

  /** Returns the warning that a connector does without it. */
  Optional<Finding> warning(PairLink link, ConnectorRole role, String reason) {
    return Optional.ofNullable(fallback)
        .map(text ->
            Finding.warning(
                "%s: the command does not set %s, because %s. So %s"
                    .formatted(
                        link.sideOf(role).name(),
                        KafkaValues.describe(settings(link, role)),
                        reason,
                        text)));
  }
}
