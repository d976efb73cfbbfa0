package io.picsou.connect.source.resilientdb;

import io.picsou.common.Backoff;
import io.picsou.common.HostPort;
import io.picsou.log.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings of a ResilientDB reader, as a fragment of a connector's configuration. Immutable and
 * thread-safe.
 */
public final class ResilientDbConfig {
  public static final String SOURCE = "resilientdb.source";
  public static final String ENDPOINT = "resilientdb.endpoint";
  public static final String LOG_PATH = "resilientdb.log.path";
  public static final String REPLICAS = "resilientdb.replicas";
  public static final String POLL_INTERVAL = "resilientdb.poll.interval.ms";
  public static final String QUERY_ENTRIES = "resilientdb.query.max.entries";
  public static final String STALL_TIMEOUT = "resilientdb.stall.timeout.ms";

  static final String REPLICA_IDS = "resilientdb.replica.ids";
  static final String PEER_LOG_PATHS = "resilientdb.peer.log.paths";
  static final String QUERY = "query";
  static final String LOG = "log";
  static final ServerSettings SERVER = new ServerSettings("resilientdb.");

  private final AbstractConfig config;

  /**
   * Reads the settings from a configuration whose definition was extended with {@link #define}.
   *
   * @throws ConfigException that names the invalid setting
   */
  public ResilientDbConfig(AbstractConfig config) {
    this.config = config;
    SERVER.check(config);
    if (isQuery()) {
      require(ENDPOINT);
      requireUnset(LOG_PATH);
      requireUnset(PEER_LOG_PATHS);
      endpoint();
    } else {
      require(LOG_PATH);
      requireUnset(ENDPOINT);
      if (config.getInt(REPLICAS) == 0) {
        throw new ConfigException(
            REPLICAS,
            0,
            "set it to the number of replicas in the cluster, which determines the quorum");
      }
      if (Files.exists(logPath()) && !Files.isDirectory(logPath())) {
        throw new ConfigException(LOG_PATH, logPath(), "name the directory, not one of its files");
      }
      checkPeerLogPaths(members());
    }
  }

  /** Parses the settings from a map. Unknown keys are ignored. */
  public static ResilientDbConfig of(Map<String, String> settings) {
    return new ResilientDbConfig(new AbstractConfig(define(new ConfigDef()), settings, false));
  }

  /** Adds the settings to a connector's definition. */
  public static ConfigDef define(ConfigDef def) {
    return ResilientDbDefinition.add(def);
  }

  private void require(String key) {
    if (config.getString(key).isBlank()) {
      throw new ConfigException(key, "", "is needed for " + SOURCE + "=" + source());
    }
  }

  private void requireUnset(String key) {
    Object value = config.values().get(key);
    if (value instanceof List<?> list ? !list.isEmpty() : !value.toString().isBlank()) {
      throw new ConfigException(
          key, value, "is not used with " + SOURCE + "=" + source() + "; remove it");
    }
  }

  private String source() {
    return config.getString(SOURCE);
  }

  private boolean isQuery() {
    return source().equals(QUERY);
  }

  private HostPort endpoint() {
    String text = config.getString(ENDPOINT);
    try {
      return HostPort.parse(text);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(ENDPOINT, text, e.getMessage());
    }
  }

  private Path logPath() {
    return Path.of(config.getString(LOG_PATH).strip());
  }

  private Membership members() {
    int size = config.getInt(REPLICAS);
    List<String> listed = config.getList(REPLICA_IDS);
    if (listed.isEmpty()) {
      return new Membership(size, id -> id >= 1 && id <= size);
    }
    Set<Long> ids = new HashSet<>();
    listed.stream().filter(id -> id.matches("\\d{1,9}")).map(Long::valueOf).forEach(ids::add);
    if (listed.size() != size || ids.size() != size) {
      throw new ConfigException(
          REPLICA_IDS, listed, "list %s different numbers, as %s says".formatted(size, REPLICAS));
    }
    return new Membership(size, ids::contains);
  }

  private List<Path> peerLogPaths() {
    return config.getList(PEER_LOG_PATHS).stream().map(Path::of).toList();
  }

  private void checkPeerLogPaths(Membership members) {
    List<Path> paths = peerLogPaths();
    if (!paths.isEmpty() && paths.size() <= members.faults()) {
      throw new ConfigException(
          PEER_LOG_PATHS,
          paths,
          "list the logs of at least %s other replicas, because %s may be Byzantine"
              .formatted(members.faults() + 1, members.faults()));
    }
    Set<Path> seen = new HashSet<>(Set.of(resolved(logPath())));
    for (Path path : paths) {
      if (path.toString().isEmpty() || !seen.add(resolved(path))) {
        throw new ConfigException(
            PEER_LOG_PATHS, paths, "list a different directory for each other replica");
      }
    }
  }

  /** Resolves symbolic links if the path exists. It need not exist where settings are validated. */
  private static Path resolved(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return path.toAbsolutePath().normalize();
    }
  }

  /** Opens the configured source of batches. */
  BatchSource open() {
    return isQuery()
        ? new ReplicaQuery(
            endpoint(), SERVER.requestTimeout(config), config.getInt(QUERY_ENTRIES), stallTimeout())
        : new ReplicaLog(logPath(), members(), !peerLogPaths().isEmpty());
  }

  /** Opens the logs that close gaps in the source. Returns null if the source is not a log. */
  PeerLogs openPeers() {
    return isQuery() ? null : new PeerLogs(peerLogPaths(), members());
  }

  Duration pollInterval() {
    return Duration.ofMillis(config.getLong(POLL_INTERVAL));
  }

  Duration stallTimeout() {
    return Duration.ofMillis(config.getLong(STALL_TIMEOUT));
  }

  Backoff backoff() {
    return SERVER.backoff(config);
  }
}
