package io.picsou.etcd.client;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.picsou.common.Setting;
import io.picsou.common.SettingList;
import io.picsou.common.tls.StoreSettings;
import io.picsou.common.tls.TlsSource;
import io.picsou.log.ServerSettings;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.NonEmptyString;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/**
 * Defines the settings of {@link EtcdConfig}, with their defaults, validators and documentation.
 */
final class EtcdConfigDefinition {
  static final String PREFIX = "etcd.";

  /** The timeout and backoff settings, which all clients of remote servers have in common. */
  private static final ServerSettings SERVER = new ServerSettings(PREFIX);

  private static final Validator ENDPOINTS =
      LambdaValidator.with(
          EtcdConfigDefinition::checkEndpoints, () -> "one or more etcd client URLs");
  private static final Validator PREFIXES =
      LambdaValidator.with(EtcdConfigDefinition::items, () -> "key prefixes, separated by commas");

  private EtcdConfigDefinition() {}

  static ConfigDef addConnection(ConfigDef def) {
    addMembers(def);
    addTls(def);
    addRetries(def);
    return def;
  }

  private static void addMembers(ConfigDef def) {
    Setting.inPlace(def, EtcdConfig.ENDPOINTS, Type.LIST, ConfigDef.NO_DEFAULT_VALUE)
        .valid(ENDPOINTS)
        .documentedAs(
            "Client endpoints of the cluster's members, each as host:port, http://host:port"
                + " or https://host:port. A source runs one task per endpoint. A sink uses"
                + " one endpoint, and switches to the next when it fails. The JVM's"
                + " https.proxyHost is ignored.");
    Setting.inPlace(def, EtcdConfig.USER, Type.STRING, "")
        .documentedAs("Name of the etcd user. Leave it empty if authentication is disabled.");
    Setting.inPlace(def, EtcdConfig.PASSWORD, Type.PASSWORD, "")
        .documentedAs("Password of " + EtcdConfig.USER + ".");
  }

  private static void addTls(ConfigDef def) {
    StoreSettings.define(
        PREFIX,
        (key, type, value, doc) -> Setting.inPlace(def, key, type, value).documentedAs(doc));
    Setting.inPlace(def, EtcdConfig.SSL_CA, Type.STRING, "")
        .documentedAs(
            "PEM file with the CA certificates to trust for https. If neither it nor a trust"
                + " store is set, the JVM's trust store is used.");
    Setting.inPlace(def, EtcdConfig.SSL_CERTIFICATE, Type.STRING, "")
        .documentedAs(
            "PEM file with the client certificate, followed by any intermediate certificates."
                + " Set it, or a key store, if etcd requires client certificates.");
    Setting.inPlace(def, EtcdConfig.SSL_KEY, Type.STRING, "")
        .documentedAs(
            "PEM file with the private key of "
                + EtcdConfig.SSL_CERTIFICATE
                + ": RSA, EC or Ed25519, in PKCS#8, PKCS#1 or SEC1 form, without a password. It may"
                + " be the same file.");
  }

  private static void addRetries(ConfigDef def) {
    SERVER.define(def, "etcd");
    Setting.inPlace(def, EtcdConfig.MAX_MESSAGE, Type.INT, 64 << 20)
        .valid(atLeast(1 << 20))
        .importance(LOW)
        .documentedAs("Largest message that the connector accepts from etcd.");
  }

  static ConfigDef addReader(ConfigDef def) {
    addFilter(def);
    addReading(def);
    addLeases(def);
    addHeartbeat(def);
    return def;
  }

  private static void addFilter(ConfigDef def) {
    Setting.fixed(def, EtcdConfig.INCLUDE, Type.LIST, "")
        .valid(PREFIXES)
        .importance(HIGH)
        .documentedAs(
            "Comma-separated prefixes of the keys to replicate. If empty, all keys are"
                + " replicated.");
    Setting.fixed(def, EtcdConfig.EXCLUDE, Type.LIST, "")
        .valid(PREFIXES)
        .documentedAs(
            "Prefixes of the keys to leave out. They take precedence over "
                + EtcdConfig.INCLUDE
                + ".");
    addAppliedPrefix(
        def,
        "Prefix of the keys in which sinks store their checkpoints. Sources never replicate"
            + " them. Give all connectors of a cluster the same value.");
    Setting.inPlace(def, EtcdConfig.FORWARD_APPLIED, Type.BOOLEAN, null)
        .importance(LOW)
        .documentedAs(
            "Whether to replicate the changes that a sink has applied to this cluster. In a"
                + " chain from A to B to C, set it to true at B. For two-way replication,"
                + " set it to false at both sides. If it is not set, the task fails at the first such change of a replicated key.");
  }

  private static void addAppliedPrefix(ConfigDef def, String documentation) {
    String defaultValue = EtcdConfig.DEFAULT_APPLIED_PREFIX;
    Setting.fixed(def, EtcdConfig.APPLIED_PREFIX, Type.STRING, defaultValue)
        .valid(new NonEmptyString())
        .importance(LOW)
        .documentedAs(documentation);
  }

  private static void addReading(ConfigDef def) {
    Setting.fixed(def, EtcdConfig.BASE_REVISION, Type.LONG, 1L)
        .valid(atLeast(1))
        .documentedAs(
            "The etcd revision before entry 1. The default replicates the whole history. Use"
                + " the same value for every replica, and never change it.");
    Setting.inPlace(def, EtcdConfig.STALL_TIMEOUT, Type.LONG, 5_000L)
        .valid(atLeast(1))
        .importance(LOW)
        .documentedAs(
            "Time without a watch response after which the connector checks whether it has"
                + " missed any revision.");
    Setting.inPlace(def, EtcdConfig.CATCH_UP_STREAMS, Type.INT, 8)
        .valid(between(1, 64))
        .importance(LOW)
        .documentedAs(
            "Number of parallel watches that read old revisions while the connector catches"
                + " up. More watches are faster, but put more load on the member.");
    ValidString choices = ValidString.in(SettingValues.SNAPSHOT, "fail");
    Setting.inPlace(def, EtcdConfig.ON_COMPACTION, Type.STRING, SettingValues.SNAPSHOT)
        .valid(choices)
        .documentedAs(
            "What to do when etcd no longer has revisions that the connector"
                + " needs. snapshot: resume with a snapshot of all keys. fail: stop with an"
                + " error.");
    Setting.inPlace(def, EtcdConfig.ON_RESTORE, Type.STRING, "fail")
        .valid(choices)
        .documentedAs(
            "What to do when etcd was restored from a backup or wiped. fail: stop with an error, so that the target keeps its data. Except in two-way replication, each entry then carries a digest of all earlier changes, which the sink checks. That needs write access to "
                + EtcdConfig.APPLIED_PREFIX
                + ". snapshot: resume with a snapshot, so that the target loses what the source has lost. With "
                + EtcdConfig.ON_COMPACTION
                + "=fail, the connector stops in any case.");
    Setting.inPlace(def, EtcdConfig.HISTORY_PROOF, Type.BOOLEAN, true)
        .importance(LOW)
        .documentedAs("Has no effect. See " + EtcdConfig.ON_RESTORE + ".");
    Setting.inPlace(def, EtcdConfig.SNAPSHOT_INTERVAL, Type.LONG, 0L)
        .valid(atLeast(0))
        .importance(LOW)
        .documentedAs(
            "Time between snapshots of all keys, so that topics may delete older entries."
                + " With 0, a snapshot is taken only when history is missing. Needs "
                + EtcdConfig.ON_COMPACTION
                + "=snapshot.");
    Setting.inPlace(def, EtcdConfig.SNAPSHOT_MIN_RATE, Type.INT, 64 << 10)
        .valid(atLeast(1))
        .importance(LOW)
        .documentedAs(
            "Lowest rate of a paced snapshot, such as the periodic one. A higher rate fills a wiped target sooner,"
                + " but delays new writes if the network cannot carry it.");
  }

  private static void addLeases(ConfigDef def) {
    ValidString choices = ValidString.in(SettingValues.LEASES_AUTO, "true", "false");
    Setting.inPlace(def, EtcdConfig.LEASES, Type.STRING, SettingValues.LEASES_AUTO)
        .valid(choices)
        .documentedAs(
            "Whether the log replicates leases, so that a promotion can restore them. auto: a"
                + " new log does, an existing log stays as it is. true: switch them on, with a"
                + " snapshot. false: switch them"
                + " off. The choice is stored in the source cluster and applies to all replicas."
                + " Needs "
                + EtcdConfig.ON_COMPACTION
                + "=snapshot, and write access to "
                + EtcdConfig.APPLIED_PREFIX
                + ".");
  }

  private static void addHeartbeat(ConfigDef def) {
    Validator interval =
        LambdaValidator.with(EtcdConfigDefinition::checkHeartbeat, () -> "0, or at least 1000");
    Setting.inPlace(def, EtcdConfig.HEARTBEAT_INTERVAL, Type.LONG, null)
        .valid(interval)
        .documentedAs(
            "Time between the heartbeats that the source writes to its cluster, from which the"
                + " standby knows the age of its copy. 0 turns them off. If it is not set, a log"
                + " that replicates leases in a Connect worker uses 5000, and any other log has no"
                + " heartbeats.");
  }

  private static void checkHeartbeat(String key, Object value) {
    if (value instanceof Long millis && millis != 0 && millis < 1_000) {
      throw new ConfigException(key, value, "must be at least 1000, or 0 to turn heartbeats off");
    }
  }

  static ConfigDef addApplier(ConfigDef def) {
    if (!def.names().contains(EtcdConfig.APPLIED_PREFIX)) {
      addAppliedPrefix(
          def,
          "Prefix of the key in which the sink stores its checkpoint. The log's name is"
              + " appended to it.");
    }
    addWriting(def);
    return def;
  }

  private static void addWriting(ConfigDef def) {
    Setting.inPlace(def, EtcdConfig.TXN_OPS, Type.INT, 128)
        .valid(atLeast(16))
        .importance(LOW)
        .documentedAs("The target's --max-txn-ops. The sink nests larger transactions.");
    Setting.inPlace(def, EtcdConfig.TXN_BYTES, Type.INT, 1280 << 10)
        .valid(atLeast(1))
        .importance(LOW)
        .documentedAs(
            "Maximum size of a transaction that batches several entries. The sink exceeds 512 KiB"
                + " only if the connection is fast, and the target's --max-request-bytes allows"
                + " this size.");
    Setting.inPlace(def, EtcdConfig.MERGE_WHEN_LAGGING, Type.BOOLEAN, true)
        .documentedAs(
            "Whether a sink that lags writes only the last of several changes of one key. With"
                + " false, watchers of the target see every change, but a key that changes often"
                + " makes the lag grow without bound.");
    Setting.inPlace(def, EtcdConfig.REWRITE_OLD_KEYS, Type.BOOLEAN, true)
        .documentedAs(
            "Whether the sink of a pair writes the old keys of a bumped standby again, which"
                + " shortens its promotion. Set it to false if the standby feeds a cluster that has"
                + " no room for a second revision of each key.");
    ValidString choices = ValidString.in("fail", SettingValues.REPLACE);
    Setting.inPlace(def, EtcdConfig.FOREIGN_KEYS, Type.STRING, "fail")
        .valid(choices)
        .documentedAs(
            "What to do before the log changes foreign keys, which other clients have written"
                + " to the target. fail: stop with an error that lists some of them. replace:"
                + " overwrite them.");
  }

  private static void checkEndpoints(String key, Object value) {
    List<String> endpoints = items(key, value);
    if (endpoints.isEmpty()) {
      throw new ConfigException(key, value, "name at least one etcd member");
    }
    endpoints.forEach(endpoint -> EtcdEndpoint.parse(key, endpoint));
  }

  private static List<String> items(String key, Object value) {
    List<?> elements = value == null ? List.of() : (List<?>) value;
    return SettingList.items(key, elements.stream().map(String::valueOf).toList());
  }

  /** Checks the constraints that involve more than one setting. */
  static void check(AbstractConfig config, List<EtcdEndpoint> endpoints) {
    if (endpoints.stream().map(EtcdEndpoint::tls).distinct().count() > 1) {
      throw new ConfigException(
          EtcdConfig.ENDPOINTS, endpoints, "either all endpoints are https or none is");
    }
    checkFiles(config, endpoints.get(0).tls());
    if (config.getString(EtcdConfig.USER).isEmpty()
        && !config.getPassword(EtcdConfig.PASSWORD).value().isEmpty()) {
      throw new ConfigException(
          EtcdConfig.PASSWORD + " is set, but " + EtcdConfig.USER + " is not");
    }
    Map<String, ?> values = config.values();
    if ("true".equals(values.get(EtcdConfig.LEASES))
        && !SettingValues.SNAPSHOT.equals(values.get(EtcdConfig.ON_COMPACTION))) {
      throw new ConfigException(
          EtcdConfig.LEASES, "true", "needs " + EtcdConfig.ON_COMPACTION + "=snapshot");
    }
    SERVER.check(config);
  }

  private static void checkFiles(AbstractConfig config, boolean tls) {
    for (String key : List.of(EtcdConfig.SSL_CA, EtcdConfig.SSL_CERTIFICATE, EtcdConfig.SSL_KEY)) {
      String path = config.getString(key);
      if (!tls && !path.isEmpty()) {
        throw new ConfigException(
            key,
            path,
            "needs https:// in " + EtcdConfig.ENDPOINTS + "; write that, or empty " + key);
      }
    }
    StoreSettings stores = StoreSettings.of(PREFIX, config);
    TlsSource store = stores.keyStore() == null ? stores.trustStore() : stores.keyStore();
    if (!tls && store != null) {
      throw store.invalid(
          "needs https:// in " + EtcdConfig.ENDPOINTS + "; write that, or remove the store");
    }
    if (stores.keyStore() == null) {
      requireWith(config, EtcdConfig.SSL_CERTIFICATE, EtcdConfig.SSL_KEY);
      requireWith(config, EtcdConfig.SSL_KEY, EtcdConfig.SSL_CERTIFICATE);
    }
  }

  private static void requireWith(AbstractConfig config, String given, String missing) {
    if (!config.getString(given).isEmpty() && config.getString(missing).isEmpty()) {
      throw new ConfigException(
          missing, "", "is empty, but " + given + " is set; set both, even to the same file");
    }
  }
}
