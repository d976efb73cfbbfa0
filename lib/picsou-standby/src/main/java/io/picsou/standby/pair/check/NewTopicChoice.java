package io.picsou.standby.pair.check;

import io.picsou.standby.pair.check.TopicDryRun.Outcome;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the most durable topic that Kafka accepts in a dry run of the worker's exact request. A
 * task would fail if the brokers were too few, or if a topic policy forbade one of the settings.
 * What the pair file sets is never changed.
 *
 * <p>A default of the brokers of three or more replicas stays. Otherwise it tries three replicas
 * with {@code min.insync.replicas=2}. If a policy refuses a default of the command, it falls back
 * to the brokers' value where that can work.
 */
record NewTopicChoice(PairLink link, ConnectorRole source, TopicDryRun kafka) {
  static final String FACTOR = "topic.creation.default.replication.factor";
  static final String MIN_IN_SYNC = "topic.creation.default.min.insync.replicas";
  static final int WANTED_FACTOR = 3;

  /** The defaults that the brokers' own may replace, starting with the least important. */
  private static final List<String> OPTIONAL =
      List.of(
          "topic.creation.default.cleanup.policy",
          "topic.creation.default.retention.ms",
          "topic.creation.default.max.message.bytes");

  /** All settings of a source connector, and the topic that they would create. */
  record Candidate(Map<String, String> settings, Outcome topic) {}

  /** Returns the best candidate, or the given settings with their refusal if none is accepted. */
  Candidate choose(Map<String, String> settings) throws ExecutionException, InterruptedException {
    Candidate complete = mostDurable(settings);
    if (complete.topic().isAccepted()) {
      return complete;
    }
    for (Set<String> omitted : omissions(settings)) {
      Map<String, String> fewer = new TreeMap<>(settings);
      RejectedDefaults.remove(omitted, fewer);
      Candidate candidate = mostDurable(fewer);
      if (isKnownToSuit(candidate, omitted)) {
        return candidate;
      }
    }
    return complete;
  }

  /** Returns the sets of defaults that may be left out. Each comes after its subsets. */
  private List<Set<String>> omissions(Map<String, String> settings) {
    List<Set<String>> sets = new ArrayList<>(List.of(Set.of()));
    for (String key : OPTIONAL) {
      if (settings.containsKey(key) && !link.isSetInFile(source, key)) {
        for (Set<String> smaller : List.copyOf(sets)) {
          sets.add(Stream.concat(smaller.stream(), Stream.of(key)).collect(Collectors.toSet()));
        }
      }
    }
    return sets.subList(1, sets.size());
  }

  /** The brokers' own defaults may lose entries, so they must be visible. */
  private boolean isKnownToSuit(Candidate candidate, Set<String> omitted) {
    Map<String, String> config = candidate.topic().config();
    return omitted.stream()
            .allMatch(key -> config.containsKey(key.replace("topic.creation.default.", "")))
        && new TopicCheck(link, source, candidate.settings())
            .checkConfig(config).stream().noneMatch(Finding::isError);
  }

  private Candidate mostDurable(Map<String, String> settings)
      throws ExecutionException, InterruptedException {
    Candidate plain = attempt(settings, Map.of());
    if (plain.topic().isAccepted()
        && (link.isSetInFile(source, FACTOR) || mayHaveEnoughReplicas(plain))) {
      return plain;
    }
    String factor = Integer.toString(WANTED_FACTOR);
    for (Map<String, String> more :
        List.of(Map.of(FACTOR, factor, MIN_IN_SYNC, "2"), Map.of(FACTOR, factor))) {
      Candidate replicated = attempt(settings, more);
      if (replicated.topic().factor() >= WANTED_FACTOR) {
        return replicated;
      }
    }
    return plain;
  }

  /**
   * A default that Kafka does not show must not be lowered. It cannot exceed the number of brokers.
   */
  private boolean mayHaveEnoughReplicas(Candidate plain)
      throws ExecutionException, InterruptedException {
    return plain.topic().factor() < 0
        ? attempt(plain.settings(), Map.of(FACTOR, Integer.toString(WANTED_FACTOR + 1)))
            .topic()
            .isAccepted()
        : plain.topic().factor() >= WANTED_FACTOR;
  }

  private Candidate attempt(Map<String, String> settings, Map<String, String> more)
      throws ExecutionException, InterruptedException {
    Map<String, String> all = new TreeMap<>(settings);
    more.keySet().stream()
        .filter(key -> !link.isSetInFile(source, key))
        .forEach(key -> all.put(key, more.get(key)));
    return new Candidate(all, kafka.create(TopicDryRun.requestOf(all)));
  }
}
