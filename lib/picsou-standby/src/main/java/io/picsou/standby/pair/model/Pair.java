package io.picsou.standby.pair.model;

import io.picsou.common.connect.RecordSettings;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.rsm.file.FileConfig;
import io.picsou.runner.ConnectorFile;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.Operator;
import io.picsou.standby.pair.rest.WorkerAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Two etcd clusters, or a {@linkplain LogAndCopy log and its copy}, each with its Connect workers,
 * as a properties file describes them:
 *
 * <pre>
 *   a.etcd.endpoints=a0:2379,a1:2379,a2:2379
 *   a.workers=worker-a0,worker-a1
 *   b.etcd.endpoints=b0:2379,b1:2379,b2:2379
 *   b.workers=worker-b0,worker-b1
 * </pre>
 *
 * <p>Any other setting goes to all connectors that accept it. With a side's name as a prefix, it
 * applies to that side only. Immutable.
 *
 * @param file the file's name, for messages
 * @param common the settings without a side's prefix
 * @param logs the names of the sides' logs, by the name of the side, as far as they are known
 */
public record Pair(
    String file, List<PairSide> sides, Map<String, String> common, Map<String, String> logs) {
  public Pair {
    sides = List.copyOf(sides);
    common = Map.copyOf(common);
    logs = Map.copyOf(logs);
  }

  public Pair(String file, List<PairSide> sides, Map<String, String> common) {
    this(file, sides, common, Map.of());
  }

  public PairKind kind() {
    boolean hasFiles =
        Stream.of(LogAndCopy.LOG_PATH, LogAndCopy.COPY_PATH, FileConfig.PATH)
            .anyMatch(key -> sides.stream().anyMatch(side -> side.settings().containsKey(key)));
    return hasFiles ? PairKind.FILES : PairKind.ETCD;
  }

  /** Returns the log files of a pair that is not one of etcd clusters. */
  public Optional<LogAndCopy> logFiles() {
    return kind() == PairKind.FILES ? Optional.of(new LogAndCopy(this)) : Optional.empty();
  }

  /** Returns the {@code rsm.id} of the log that is read from a side. By default it is its name. */
  public String log(PairSide side) {
    return logs.getOrDefault(side.name(), side.name());
  }

  /** Returns the file's name for a command that a message recommends. */
  public String argument() {
    return Operator.word(file);
  }

  /**
   * Returns whether the connectors are declared in files, so that commands must not change them
   * through the REST API.
   */
  public boolean isDeclared() {
    return sides.stream()
        .flatMap(side -> side.settings().keySet().stream())
        .anyMatch(key -> key.startsWith("command.manifests."));
  }

  Pair withLog(PairSide side, String log) {
    Map<String, String> named = new TreeMap<>(logs);
    named.put(side.name(), log);
    return new Pair(file, sides, common, named);
  }

  /**
   * Reads and validates the file.
   *
   * @throws InvalidConfigurationException listing all errors
   */
  public static Pair read(Path file) {
    Map<String, String> all = new TreeMap<>(ConnectorFile.read(file).settings());
    List<String> names =
        all.keySet().stream()
            .filter(key -> key.matches("[A-Za-z0-9_-]+\\." + PairSide.WORKERS))
            .map(key -> key.substring(0, key.indexOf('.')))
            .toList();
    if (names.size() != 2) {
      throw invalid(
          List.of(
              "%s names the workers of %s; it needs two sides, such as a.%s and b.%s"
                  .formatted(
                      file,
                      names.isEmpty() ? "no side" : String.join(", ", names),
                      PairSide.WORKERS,
                      PairSide.WORKERS)));
    }
    List<PairSide> sides =
        names.stream().map(name -> new PairSide(name, extract(all, name + "."))).toList();
    new Pair(file.toString(), sides, all).check();
    return new Pair(file.toString(), sides.stream().map(side -> inherit(side, all)).toList(), all);
  }

  private static PairSide inherit(PairSide side, Map<String, String> common) {
    Map<String, String> settings = new TreeMap<>(common);
    settings.keySet().removeIf(key -> !PairSide.inherits(key));
    settings.putAll(side.settings());
    return new PairSide(side.name(), settings);
  }

  /** Removes the settings with a side's prefix, and returns them without that prefix. */
  private static Map<String, String> extract(Map<String, String> all, String prefix) {
    Map<String, String> own =
        all.entrySet().stream()
            .filter(each -> each.getKey().startsWith(prefix))
            .collect(
                Collectors.toMap(
                    each -> each.getKey().substring(prefix.length()), Map.Entry::getValue));
    all.keySet().removeIf(key -> key.startsWith(prefix));
    return own;
  }

  private void check() {
    List<String> problems = new ArrayList<>();
    logFiles().ifPresent(logs -> logs.problems().forEach(each -> problems.add(file + ": " + each)));
    for (PairSide side : sides) {
      if (kind() == PairKind.ETCD
          && side.settings().getOrDefault(EtcdConfig.ENDPOINTS, "").isBlank()) {
        problems.add("%s: %s.%s is missing".formatted(file, side.name(), EtcdConfig.ENDPOINTS));
      }
      if (side.workers().isEmpty()) {
        problems.add("%s: %s.%s is empty".formatted(file, side.name(), PairSide.WORKERS));
      }
      if (side.settings().getOrDefault(EtcdConfig.ENDPOINTS, "").contains("@")) {
        problems.add(
            "%s: %s.%s: give the login in %s and %s"
                .formatted(
                    file, side.name(), EtcdConfig.ENDPOINTS, EtcdConfig.USER, EtcdConfig.PASSWORD));
      }
      addWrongAddresses(side, problems);
      addWrongTopics(side, problems);
      side.settings().keySet().stream()
          .filter(key -> !key.equals(PairSide.WORKERS))
          .forEach(key -> addProblem(side.name() + ".", key, problems));
    }
    common.keySet().forEach(key -> addProblem("", key, problems));
    if (!problems.isEmpty()) {
      throw invalid(problems);
    }
  }

  private void addWrongAddresses(PairSide side, List<String> problems) {
    try {
      side.workers().forEach(WorkerAddress::parse);
    } catch (IllegalArgumentException e) {
      // A comma splits a password, and the part before it no longer looks like one.
      String problem =
          side.settings().get(PairSide.WORKERS).contains("@")
              ? "an address is malformed. Percent-encode the password, or use workers.password"
              : e.getMessage();
      problems.add("%s: %s.%s: %s".formatted(file, side.name(), PairSide.WORKERS, problem));
    }
  }

  private void addWrongTopics(PairSide side, List<String> problems) {
    for (String key : List.of(PairSide.SENT_TOPIC, PairSide.RECEIVED_TOPIC)) {
      String topic = side.settings().get(key);
      if (topic != null && !RecordSettings.isTopicName(topic)) {
        problems.add(
            "%s: %s.%s: '%s' is not a topic name".formatted(file, side.name(), key, topic));
      }
    }
    String sent = side.settings().get(PairSide.SENT_TOPIC);
    if (sent != null && sent.equals(side.settings().get(PairSide.RECEIVED_TOPIC))) {
      problems.add("%s: %s needs two different topics".formatted(file, side.name()));
    }
  }

  private void addProblem(String prefix, String key, List<String> problems) {
    String problem = kind().problem(key, !prefix.isEmpty());
    if (problem != null) {
      problems.add("%s: %s%s: %s".formatted(file, prefix, key, problem));
    }
  }

  private static InvalidConfigurationException invalid(List<String> problems) {
    return new InvalidConfigurationException(problems);
  }

  /**
   * Returns the side with the given name.
   *
   * @throws InvalidConfigurationException if there is none
   */
  public PairSide side(String name) {
    return sides.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            invalid(
                List.of(
                    "%s has no side '%s'; it has %s and %s"
                        .formatted(file, name, sides.get(0).name(), sides.get(1).name()))));
  }

  /** Omits the settings, which contain passwords. */
  @Override
  public String toString() {
    return file;
  }

  public PairSide other(PairSide side) {
    return sides.get(0).equals(side) ? sides.get(1) : sides.get(0);
  }
}
