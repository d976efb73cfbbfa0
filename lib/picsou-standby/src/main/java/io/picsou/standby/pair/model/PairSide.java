package io.picsou.standby.pair.model;

import io.picsou.common.HostPort;
import io.picsou.common.HostPorts;
import io.picsou.common.connect.RsmReplicas;
import io.picsou.common.tls.PemFile;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.pair.rest.RestSecurity;
import io.picsou.standby.pair.rest.WorkerAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * One side of a pair: an etcd cluster or log files, and their Connect cluster. Immutable.
 *
 * @param name its name in the pair file
 * @param settings its settings without the name prefix, plus the connection settings that the file
 *     gives to both sides
 */
public record PairSide(String name, Map<String, String> settings) {
  static final String WORKERS = "workers";
  public static final String RECEIVER_ADDRESSES = "picsou.receiving.places";
  static final String LOCAL_RECEIVER_ADDRESSES = "picsou.receiving.local.places";
  static final String SENT_TOPIC = "topic.sent";
  static final String RECEIVED_TOPIC = "topic.received";

  public static final String MANIFEST_DIRECTORY = "command.manifests.directory";
  public static final String MANIFEST_FORMAT = "command.manifests.format";
  public static final String MANIFEST_CLUSTER = "command.manifests.cluster";

  /** The prefix of settings that the command uses for its own connections. */
  private static final String COMMAND = "command.";

  private static final String KAFKA = COMMAND + "kafka.";
  private static final String REST_USER = "workers.user";
  private static final String REST_PASSWORD = "workers.password";
  private static final String REST_CA = "workers.cacert";
  private static final String REST_CERTIFICATE = "workers.cert";
  private static final String REST_KEY = "workers.key";
  private static final Set<String> REST =
      Set.of(REST_USER, REST_PASSWORD, REST_CA, REST_CERTIFICATE, REST_KEY);
  private static final Set<String> ETCD_CONNECTION =
      Set.copyOf(EtcdConfig.defineConnection(new ConfigDef()).names());
  private static final int FIRST_PORT = 7100;
  private static final int LAST_PORT = 7109;
  private static final String USE_LOCAL_PROVIDER = "Use ${env:NAME} or ${file:PATH:KEY}";

  public PairSide {
    settings = Map.copyOf(settings);
  }

  /** Whether a setting is for the command alone, and goes to no connector. */
  static boolean isForCommand(String key) {
    return REST.contains(key)
        || Set.of(MANIFEST_DIRECTORY, MANIFEST_FORMAT, MANIFEST_CLUSTER).contains(key)
        || key.equals(SENT_TOPIC)
        || key.equals(RECEIVED_TOPIC)
        || key.startsWith(KAFKA)
        || (key.startsWith(COMMAND) && ETCD_CONNECTION.contains(key.substring(COMMAND.length())));
  }

  /** Whether a side inherits a setting that the file gives to both. */
  static boolean inherits(String key) {
    return isForCommand(key)
        || key.equals(RsmReplicas.SETTING)
        || key.equals(PairLink.LISTEN)
        || (ETCD_CONNECTION.contains(key) && !key.equals(EtcdConfig.ENDPOINTS));
  }

  /** The addresses of its workers, as the user wrote them. They may contain passwords. */
  public List<String> workers() {
    return items(settings.get(WORKERS));
  }

  public List<WorkerAddress> addresses() {
    return workers().stream().map(WorkerAddress::parse).toList();
  }

  /** Returns the number of its etcd members, or of the replicas of its log file. */
  public int replicas() {
    return settings.containsKey(EtcdConfig.ENDPOINTS)
        ? items(settings.get(EtcdConfig.ENDPOINTS)).size()
        : Integer.parseInt(settings.getOrDefault(RsmReplicas.SETTING, "1").strip());
  }

  /**
   * Returns the addresses at which senders find this side's receivers. They default to the hosts of
   * its workers, with the ports on which the receivers listen.
   */
  public String receiverAddresses() {
    if (settings.containsKey(RECEIVER_ADDRESSES)) {
      return settings.get(RECEIVER_ADDRESSES);
    }

    String ports = portsOf(parsed(PairLink.LISTEN));
    return addresses().stream()
        .map(each -> each.base().getHost() + ports)
        .distinct()
        .collect(Collectors.joining(","));
  }

  /**
   * Returns where the receivers listen unless the pair file says so: on all interfaces, or only on
   * the loopback interface if nobody looks for them elsewhere. The ports are those of the
   * receivers' addresses if these name the workers themselves, because another host may map them.
   */
  String defaultListenAddress() {
    List<HostPorts> all =
        parse(receiverAddresses() + "," + settings.getOrDefault(LOCAL_RECEIVER_ADDRESSES, ""));
    boolean isLoopback = !all.isEmpty() && all.stream().allMatch(HostPorts::isLoopback);
    List<HostPorts> nearest =
        parsed(
            settings.containsKey(LOCAL_RECEIVER_ADDRESSES)
                ? LOCAL_RECEIVER_ADDRESSES
                : RECEIVER_ADDRESSES);
    boolean areDirect = isLoopback || nearest.stream().allMatch(this::namesWorker);
    String host = isLoopback ? all.get(0).host() : "0.0.0.0";
    return new HostPort(host, FIRST_PORT)
        .toString()
        .replaceFirst(":\\d+$", portsOf(areDirect ? nearest : List.of()));
  }

  /** Whether an address has the host of one of the side's workers. */
  public boolean namesWorker(HostPorts address) {
    return addresses().stream().anyMatch(each -> address.host().equals(each.base().getHost()));
  }

  /** Returns the default ports, unless all addresses have the same other ones. */
  private static String portsOf(List<HostPorts> addresses) {
    List<HostPorts> ranges =
        addresses.stream()
            .map(each -> new HostPorts("", each.first(), each.last()))
            .distinct()
            .toList();
    boolean isMoved =
        ranges.size() == 1
            && (ranges.get(0).first() < FIRST_PORT || ranges.get(0).last() > LAST_PORT);
    return isMoved
        ? ":%s-%s".formatted(ranges.get(0).first(), ranges.get(0).last())
        : ":%s-%s".formatted(FIRST_PORT, LAST_PORT);
  }

  private List<HostPorts> parsed(String key) {
    return parse(settings.getOrDefault(key, ""));
  }

  /** Returns none if one is malformed or refers to a config provider. The workers validate it. */
  private static List<HostPorts> parse(String addresses) {
    try {
      return items(addresses).stream().map(HostPorts::parse).toList();
    } catch (IllegalArgumentException e) {
      return List.of();
    }
  }

  /** Returns a warning if senders would look for the receivers at the host of a REST gateway. */
  public Optional<String> gatewayWarning() {
    if (settings.containsKey(RECEIVER_ADDRESSES)
        || addresses().stream().noneMatch(WorkerAddress::isGateway)) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s.workers names a gateway, so senders connect to %s. Unless the receivers are there, set"
                + " %1$s.%s to the workers' own hosts")
            .formatted(name, receiverAddresses(), RECEIVER_ADDRESSES));
  }

  /** Splits a comma-separated setting. */
  public static List<String> items(String list) {
    return Arrays.stream(list.split(",")).map(String::strip).filter(s -> !s.isEmpty()).toList();
  }

  /** Whether a connector's setting says how to reach etcd. */
  public static boolean isEtcdConnection(String key) {
    return ETCD_CONNECTION.contains(key);
  }

  /** Whether the command reaches etcd at other addresses than the workers do. */
  public boolean hasOwnEndpointsForCommand() {
    return settings.containsKey(COMMAND + EtcdConfig.ENDPOINTS);
  }

  /** How the command connects to its etcd cluster, with secrets resolved. */
  public ClusterAccess etcd() {
    Map<String, String> values = new HashMap<>();
    Map<String, String> names = new HashMap<>();
    for (String key : ETCD_CONNECTION) {
      String given = settings.containsKey(COMMAND + key) ? COMMAND + key : key;
      if (settings.containsKey(given)) {
        String remedy =
            "The command connects to etcd, too: set %s.%s%s to ${env:NAME} or ${file:PATH:KEY}"
                .formatted(name, COMMAND, key);
        values.put(key, resolve(given, remedy));
        names.put(key, name + "." + given);
      }
    }
    try {
      ClusterAccess end = new ClusterAccess(values, names);
      end.config();
      return end;
    } catch (ConfigException e) {
      throw invalid(e.getMessage());
    }
  }

  /** The credentials that the pair file has for its REST API. */
  RestSecurity restSecurity() {
    String login = null;
    if (settings.containsKey(REST_USER) != settings.containsKey(REST_PASSWORD)) {
      throw invalid("set both %s.%s and %s.%s".formatted(name, REST_USER, name, REST_PASSWORD));
    } else if (settings.containsKey(REST_USER)) {
      login =
          resolve(REST_USER, USE_LOCAL_PROVIDER) + ":" + resolve(REST_PASSWORD, USE_LOCAL_PROVIDER);
    }
    return new RestSecurity(login, file(REST_CA), file(REST_CERTIFICATE), file(REST_KEY));
  }

  /** The client settings by which the command may describe its topics; empty if there are none. */
  public Map<String, Object> kafka() {
    return settings.keySet().stream()
        .filter(key -> key.startsWith(KAFKA))
        .collect(
            Collectors.toMap(
                key -> key.substring(KAFKA.length()), key -> resolve(key, USE_LOCAL_PROVIDER)));
  }

  private PemFile file(String key) {
    return settings.containsKey(key)
        ? new PemFile(name + "." + key, Path.of(resolve(key, USE_LOCAL_PROVIDER)))
        : null;
  }

  private String resolve(String key, String remedy) {
    return Secrets.resolve(name + "." + key, settings.get(key), remedy);
  }

  private static InvalidConfigurationException invalid(String problem) {
    return new InvalidConfigurationException(List.of(problem));
  }

  /** Omits the settings, which contain passwords. */
  @Override
  public String toString() {
    return name;
  }
}
