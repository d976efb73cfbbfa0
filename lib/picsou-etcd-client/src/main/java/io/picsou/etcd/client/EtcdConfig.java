package io.picsou.etcd.client;

import com.google.protobuf.ByteString;
import io.netty.handler.ssl.SslContext;
import io.picsou.common.SettingList;
import io.picsou.etcd.client.keys.KeyIntervals;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.types.Password;

/**
 * The settings of an etcd reader or applier, as a fragment of a connector's configuration. A source
 * connector uses {@link #defineConnection} and {@link #defineReader}, and a sink connector uses
 * {@link #defineConnection} and {@link #defineApplier}. Immutable and thread-safe.
 */
public final class EtcdConfig {
  public static final String ENDPOINTS = "etcd.endpoints";
  public static final String USER = "etcd.user";
  public static final String PASSWORD = "etcd.password";
  public static final String SSL_CA = "etcd.ssl.ca.path";
  public static final String SSL_CERTIFICATE = "etcd.ssl.certificate.path";
  public static final String SSL_KEY = "etcd.ssl.key.path";
  public static final String REQUEST_TIMEOUT = "etcd.request.timeout.ms";
  public static final String UNREACHABLE_TIMEOUT = "etcd.unreachable.timeout.ms";
  public static final String RETRY_BACKOFF = "etcd.retry.backoff.ms";
  public static final String RETRY_BACKOFF_MAX = "etcd.retry.backoff.max.ms";
  public static final String MAX_MESSAGE = "etcd.max.message.bytes";

  public static final String BASE_REVISION = "etcd.base.revision";
  public static final String INCLUDE = "etcd.include.prefixes";
  public static final String EXCLUDE = "etcd.exclude.prefixes";
  public static final String APPLIED_PREFIX = "etcd.applied.prefix";
  public static final String FORWARD_APPLIED = "etcd.forward.applied";
  public static final String STALL_TIMEOUT = "etcd.stall.timeout.ms";
  public static final String CATCH_UP_STREAMS = "etcd.catchup.streams";
  public static final String ON_COMPACTION = "etcd.on.compaction";
  public static final String ON_RESTORE = "etcd.on.restore";

  public static final String HISTORY_PROOF = "etcd.history.proof";
  public static final String SNAPSHOT_INTERVAL = "etcd.snapshot.interval.ms";
  public static final String SNAPSHOT_MIN_RATE = "etcd.snapshot.min.bytes.per.second";

  public static final String HEARTBEAT_INTERVAL = "etcd.heartbeat.interval.ms";
  public static final String LEASES = "etcd.leases";

  public static final String FOREIGN_KEYS = "etcd.foreign.keys";
  public static final String TXN_OPS = "etcd.txn.max.ops";
  public static final String TXN_BYTES = "etcd.txn.batch.bytes";
  public static final String MERGE_WHEN_LAGGING = "etcd.merge.when.lagging";
  public static final String REWRITE_OLD_KEYS = "etcd.rewrite.old.keys";

  /**
   * The default prefix of checkpoints. Readers treat a revision that writes a key with this prefix
   * as replicated.
   */
  public static final String DEFAULT_APPLIED_PREFIX = "picsou/applied/";

  /**
   * Short timeouts for clients that can switch to another member instead of waiting for a failed
   * one.
   */
  public static final Map<String, String> QUICK =
      Map.of(UNREACHABLE_TIMEOUT, "1", STALL_TIMEOUT, "2000", RETRY_BACKOFF_MAX, "1000");

  private final AbstractConfig config;
  private final List<EtcdEndpoint> endpoints;
  private final EtcdTls tls;

  /**
   * Reads the settings that a connector's own {@link ConfigDef} has parsed already.
   *
   * @throws org.apache.kafka.common.config.ConfigException naming the key that is wrong
   */
  public EtcdConfig(AbstractConfig config) {
    this.config = config;
    this.endpoints =
        items(ENDPOINTS).stream().map(text -> EtcdEndpoint.parse(ENDPOINTS, text)).toList();
    EtcdConfigDefinition.check(config, endpoints);
    this.tls = new EtcdTls(config);
  }

  private EtcdConfig(AbstractConfig config, EtcdTls tls, EtcdEndpoint endpoint) {
    this.config = config;
    this.tls = tls;
    this.endpoints = List.of(endpoint);
  }

  /** Returns the same settings with only the endpoint at this index. */
  public EtcdConfig member(int index) {
    return new EtcdConfig(config, tls, endpoints.get(index));
  }

  /** Returns the same settings with {@link #QUICK} applied, for a watch that may switch members. */
  public EtcdConfig withFastFailover() {
    Map<String, String> all = new HashMap<>(config.originalsStrings());
    all.putAll(QUICK);
    return of(all);
  }

  /** Returns the same settings without the login and the client certificate. */
  public EtcdConfig withoutCredentials() {
    Map<String, String> all = new HashMap<>(config.originalsStrings());
    all.keySet().removeAll(List.of(USER, PASSWORD, SSL_CERTIFICATE));
    all.keySet().removeIf(key -> key.startsWith("etcd.ssl.key")); // The key and the key store.
    return of(all);
  }

  /** Parses settings for use without a connector. Unknown keys are ignored. */
  public static EtcdConfig of(Map<String, String> settings) {
    ConfigDef def = defineApplier(defineReader(defineConnection(new ConfigDef())));
    return new EtcdConfig(new AbstractConfig(def, settings, false));
  }

  /** Adds the settings that readers and appliers share. */
  public static ConfigDef defineConnection(ConfigDef def) {
    return EtcdConfigDefinition.addConnection(def);
  }

  /** Adds the settings of a reader. */
  public static ConfigDef defineReader(ConfigDef def) {
    return EtcdConfigDefinition.addReader(def);
  }

  /** Adds the settings of an applier. */
  public static ConfigDef defineApplier(ConfigDef def) {
    return EtcdConfigDefinition.addApplier(def);
  }

  /** Returns the client URLs of the members, each with its scheme. */
  public List<String> endpoints() {
    return endpoints.stream().map(EtcdEndpoint::toString).toList();
  }

  /** Returns the etcd user, which is empty if the client does not authenticate. */
  public String user() {
    return config.getString(USER);
  }

  public Password password() {
    return config.getPassword(PASSWORD);
  }

  /** Returns the TLS context for https connections to a host. It picks up renewed files. */
  public SslContext sslContext(String host) {
    return tls.context(host);
  }

  /** Returns a factory for https connections to a host that do not use gRPC. */
  public SSLSocketFactory sslSocketFactory(String host) {
    return tls.socketFactory(host);
  }

  /** Returns the chain of the client certificate, which is empty if there is none. */
  public List<X509Certificate> clientCertificates() {
    return tls.clientCertificates();
  }

  /** Returns the value of a setting in milliseconds. */
  public Duration getDuration(String key) {
    return Duration.ofMillis(config.getLong(key));
  }

  /** Returns the value of an integer setting. */
  public int getInt(String key) {
    return config.getInt(key);
  }

  /** The value of {@link #TXN_OPS}. */
  public int maxTxnOps() {
    return getInt(TXN_OPS);
  }

  public long baseRevision() {
    return config.getLong(BASE_REVISION);
  }

  /**
   * Returns the keys that the log replicates. Readers apply this filter themselves, and not in the
   * watch: a filtered watch skips revisions, which would be indistinguishable from lost ones.
   */
  public KeyIntervals replicatedKeys() {
    KeyIntervals keys =
        includesAllKeys() ? KeyIntervals.ALL : KeyIntervals.ofPrefixes(prefixes(INCLUDE));
    return keys.without(prefixes(EXCLUDE));
  }

  public boolean includesAllKeys() {
    return items(INCLUDE).isEmpty();
  }

  private List<ByteString> prefixes(String key) {
    return items(key).stream().map(ByteString::copyFromUtf8).toList();
  }

  private List<String> items(String key) {
    return SettingList.items(key, config.getList(key));
  }

  /** The prefix of the keys in which connectors keep their state. */
  public String appliedPrefix() {
    return config.getString(APPLIED_PREFIX);
  }

  /** Returns whether the cluster is declared to be in the middle of a chain. */
  public boolean forwardApplied() {
    return Boolean.TRUE.equals(config.getBoolean(FORWARD_APPLIED));
  }

  /** Returns whether the cluster is declared to be one side of two-way replication. */
  public boolean isTwoWay() {
    return Boolean.FALSE.equals(config.getBoolean(FORWARD_APPLIED));
  }

  /** Whether a sink that lags may write only the last of several changes of one key. */
  public boolean mergesWhenLagging() {
    return config.getBoolean(MERGE_WHEN_LAGGING);
  }

  /** Returns whether replication writes the old keys of a bumped standby again. */
  public boolean rewritesOldKeys() {
    return config.getBoolean(REWRITE_OLD_KEYS);
  }

  /** Returns whether a reader that has missed revisions resumes with a snapshot. */
  public boolean snapshotsEnabled() {
    return config.getString(ON_COMPACTION).equals(SettingValues.SNAPSHOT);
  }

  /** Returns whether a reader fails if its cluster was restored from a backup or wiped. */
  public boolean failsOnRestore() {
    return !config.getString(ON_RESTORE).equals(SettingValues.SNAPSHOT);
  }

  /** Returns whether each entry carries a digest of all earlier changes. */
  public boolean provesHistory() {
    return failsOnRestore() && !isTwoWay();
  }

  /** The value of {@link #HEARTBEAT_INTERVAL}, if it is set. */
  public Optional<Duration> heartbeatInterval() {
    return Optional.ofNullable(config.getLong(HEARTBEAT_INTERVAL)).map(Duration::ofMillis);
  }

  /** The value of {@link #LEASES}. */
  public String leases() {
    return config.getString(LEASES);
  }

  /** Returns whether an applier may overwrite foreign keys. */
  public boolean replacesForeignKeys() {
    return config.getString(FOREIGN_KEYS).equals(SettingValues.REPLACE);
  }
}
