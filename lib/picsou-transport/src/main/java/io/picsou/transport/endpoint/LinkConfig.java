package io.picsou.transport.endpoint;

import io.picsou.common.GeneratedLinkId;
import io.picsou.common.HostPorts;
import io.picsou.common.SettingList;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.transport.BatchOptions;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.TlsFiles;
import io.picsou.transport.config.LinkKeys;
import io.picsou.transport.config.PlaintextRule;
import io.picsou.transport.config.ReplicaList;
import io.picsou.transport.config.SigningKeys;
import io.picsou.transport.config.TlsSettings;
import io.picsou.transport.grpc.BandwidthLimiter;
import io.picsou.transport.handshake.PeerCertificate;
import io.picsou.transport.handshake.TlsContexts;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings of a link, which are part of the configuration of the connectors at both ends. An
 * invalid setting causes a {@link ConfigException} that names it. Immutable.
 */
public class LinkConfig {
  private final AbstractConfig config;
  private final Link link;
  private final EndpointOptions options;
  private final int replica;
  private final boolean wholeSide;

  /**
   * Reads and validates the settings.
   *
   * @param config a configuration whose definition was extended with {@link #define}
   * @param side the side of the link that this end is on
   */
  public LinkConfig(AbstractConfig config, Side side) {
    this.config = config;
    this.link = readLink(side);
    this.wholeSide = config.getInt(LinkKeys.REPLICA_ID) == null;
    this.replica = wholeSide ? 0 : readReplica(side);
    this.options = readOptions(side);
    checkSecurityProtocol(side);
  }

  /** Adds the settings of a link to a definition. */
  public static ConfigDef define(ConfigDef definition) {
    return LinkKeys.Definition.addTo(definition);
  }

  /** The link, with both of its clusters. */
  public Link link() {
    return link;
  }

  /** Returns the ID of this replica in its own cluster, or 0 if {@link #isWholeSide} is true. */
  public int replica() {
    return replica;
  }

  /**
   * Returns whether {@code picsou.replica.id} is unset, so that the settings apply to all replicas
   * of the side.
   */
  public boolean isWholeSide() {
    return wholeSide;
  }

  /** The settings of the endpoint. */
  public EndpointOptions options() {
    return options;
  }

  private Link readLink(Side own) {
    boolean searches =
        !config.getList(LinkKeys.PLACES).isEmpty()
            || (own == Side.RECEIVING && !config.getList(LinkKeys.LOCAL_PLACES).isEmpty());
    Cluster sending = readCluster(Side.SENDING, false);
    Cluster receiving = readCluster(Side.RECEIVING, !searches);
    if (sending.id().equals(receiving.id())) {
      throw new ConfigException(
          LinkKeys.cluster(Side.RECEIVING),
          receiving.id(),
          "must differ from " + LinkKeys.cluster(Side.SENDING));
    }
    try {
      return new Link(config.getString(LinkKeys.LINK_ID), sending, receiving);
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw invalidCluster(Side.RECEIVING, e);
    }
  }

  private Cluster readCluster(Side side, boolean addressRequired) {
    String key = LinkKeys.replicas(side);
    List<String> texts = items(key);
    List<Replica> replicas = ReplicaList.parse(key, texts, addressRequired);
    String id = config.getString(LinkKeys.cluster(side));
    long epoch = config.getLong(LinkKeys.epoch(side));
    try {
      return new Cluster(id, epoch, replicas, readThresholds(side, replicas));
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw invalidCluster(side, e);
    }
  }

  private ConfigException invalidCluster(Side side, RuntimeException cause) {
    String key = LinkKeys.replicas(side);
    return new ConfigException(
        key,
        items(key),
        cause.getMessage() + " (see " + LinkKeys.u(side) + " and " + LinkKeys.r(side) + ")");
  }

  /**
   * By default, u is the largest value for which 2u + r + 1 does not exceed the total stake.
   * Senders need only u + r + 1, so their u is at least r if their stake allows it. Three senders
   * with r = 1 thus have u = 1, and two have u = 0.
   */
  private Thresholds readThresholds(Side side, List<Replica> replicas) {
    long total = replicas.stream().mapToLong(Replica::stake).reduce(0, Math::addExact);
    Long u = config.getLong(LinkKeys.u(side));
    Long r = config.getLong(LinkKeys.r(side));
    long majorityVote = side == Side.SENDING && votesByDefault() ? total / 2 : 0;
    long byzantine = r == null ? majorityVote : r;
    long spare = Math.max(0, total - 1 - byzantine);
    long least = side == Side.SENDING ? Math.min(byzantine, spare) : 0;
    long faulty = u == null ? Math.max(least, spare / 2) : u;
    if (side == Side.RECEIVING && byzantine > faulty) {
      throw new ConfigException(
          LinkKeys.r(side),
          byzantine,
          "must not be above "
              + LinkKeys.u(side)
              + ", which is "
              + faulty
              + ": Byzantine replicas count as failures too");
    }
    return new Thresholds(faulty, byzantine);
  }

  /**
   * Each sender sends only its own stripes, so senders whose logs differ would write a mixture of
   * them unless they vote. The baselines cannot vote, and the senders of a pair read the members of
   * one etcd cluster, which Raft keeps identical.
   */
  private boolean votesByDefault() {
    return readStrategy() == Strategy.PICSOU
        && GeneratedLinkId.parse(config.getString(LinkKeys.LINK_ID)).isEmpty();
  }

  private Strategy readStrategy() {
    return Strategy.valueOf(config.getString(LinkKeys.STRATEGY).toUpperCase(Locale.ROOT));
  }

  private int readReplica(Side side) {
    Cluster own = side.of(link);
    int id = config.getInt(LinkKeys.REPLICA_ID);
    if (id >= own.size()) {
      throw new ConfigException(
          LinkKeys.REPLICA_ID,
          id,
          LinkKeys.replicas(side) + " lists the replicas 0 to " + (own.size() - 1));
    }
    return id;
  }

  private EndpointOptions readOptions(Side side) {
    TlsFiles tls = readTls(side);
    return new EndpointOptions(
        readLinkOptions(),
        readStrategy(),
        readBatching(),
        readConnection(tls),
        readListen(side),
        tls,
        SigningKeys.parse(signers(), items(LinkKeys.SENDING_KEYS), items(LinkKeys.EARLIER_KEYS)),
        readPlaces(LinkKeys.PLACES),
        readPlaces(LinkKeys.LOCAL_PLACES));
  }

  /** The default vote does not raise the number of signatures that a commit proof needs. */
  private Cluster signers() {
    Cluster senders = link.sending();
    Long r = config.getLong(LinkKeys.r(Side.SENDING));
    Thresholds declared = new Thresholds(senders.thresholds().u(), r == null ? 0 : r);
    return new Cluster(senders.id(), senders.epoch(), senders.replicas(), declared);
  }

  private List<HostPorts> readPlaces(String key) {
    return items(key).stream().map(each -> ports(key, each)).toList();
  }

  private String readListen(Side side) {
    String listen = config.getString(LinkKeys.LISTEN);
    if (!listen.isEmpty()) {
      ports(LinkKeys.LISTEN, listen);
    } else if (side == Side.RECEIVING && runsReceiverWithoutAddress()) {
      throw new ConfigException(
          LinkKeys.LISTEN,
          listen,
          "set where receivers without an address listen, such as 0.0.0.0:7100-7109");
    }
    return listen;
  }

  private boolean runsReceiverWithoutAddress() {
    return link.receiving().replicas().stream()
        .filter(each -> wholeSide || each.id() == replica)
        .anyMatch(each -> each.address().isEmpty());
  }

  private static HostPorts ports(String key, String text) {
    try {
      return HostPorts.parse(text);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(key, text, e.getMessage());
    }
  }

  private List<String> items(String key) {
    return SettingList.items(key, config.getList(key));
  }

  /** Returns null if TLS is not configured. */
  private TlsFiles readTls(Side side) {
    TlsFiles files = TlsSettings.read(config);
    if (files != null) {
      Cluster own = side.of(link);
      own.replicas().stream()
          .filter(each -> wholeSide || each.id() == replica)
          .forEach(each -> new TlsContexts(files).check(PeerCertificate.name(own.id(), each.id())));
    }
    return files;
  }

  private void checkSecurityProtocol(Side side) {
    String protocol = config.getString(LinkKeys.SECURITY_PROTOCOL);
    if (options.tls() == null) {
      Optional<String> refusal = PlaintextRule.refusal(protocol, addresses(side));
      if (refusal.isPresent()) {
        throw new ConfigException(refusal.get());
      }
    } else if (LinkKeys.PLAINTEXT.equalsIgnoreCase(protocol)) {
      throw new ConfigException(
          LinkKeys.SECURITY_PROTOCOL,
          protocol,
          "a secret or a certificate is set too; remove one of them");
    }
  }

  /** Returns where this end connects to and listens, by the name of the setting. */
  private Map<String, List<HostPorts>> addresses(Side side) {
    Map<String, List<HostPorts>> addresses = new LinkedHashMap<>();
    addresses.put(
        LinkKeys.replicas(Side.RECEIVING),
        link.receiving().replicas().stream()
            .map(Replica::address)
            .filter(address -> !address.isEmpty())
            .map(HostPorts::parse)
            .toList());
    addresses.put(LinkKeys.PLACES, options.places());
    if (side == Side.RECEIVING) {
      addresses.put(LinkKeys.LOCAL_PLACES, options.localPlaces());
      if (!options.listen().isEmpty()) {
        addresses.put(LinkKeys.LISTEN, List.of(HostPorts.parse(options.listen())));
      }
    }
    return addresses;
  }

  private LinkOptions readLinkOptions() {
    requireOrder(LinkKeys.REORDER_MIN, LinkKeys.REORDER_MAX);
    checkWindowSizes();
    return new LinkOptions(
        config.getInt(LinkKeys.STRIPE),
        config.getInt(LinkKeys.STRIPE_BYTES),
        config.getInt(LinkKeys.PHI),
        LinkOptions.Acks.valueOf(config.getString(LinkKeys.ACKS).toUpperCase(Locale.ROOT)),
        config.getLong(LinkKeys.SEND_WINDOW),
        config.getLong(LinkKeys.RECEIVE_WINDOW),
        config.getLong(LinkKeys.RETENTION),
        millis(LinkKeys.ACK_INTERVAL),
        millis(LinkKeys.REORDER_MIN),
        millis(LinkKeys.REORDER_MAX));
  }

  /** Repeats the check of {@link LinkOptions}, so that the error names the settings. */
  private void checkWindowSizes() {
    long send = config.getLong(LinkKeys.SEND_WINDOW);
    long receive = config.getLong(LinkKeys.RECEIVE_WINDOW);
    if (send > LinkOptions.roomFor(receive)) {
      throw new ConfigException(
          LinkKeys.RECEIVE_WINDOW,
          receive,
          "must be at least twice " + LinkKeys.SEND_WINDOW + ", which is " + send);
    }
  }

  private BatchOptions readBatching() {
    long batch = config.getInt(LinkKeys.BATCH_BYTES);
    long queue = config.getLong(LinkKeys.QUEUE_BYTES);
    if (queue < batch) {
      throw new ConfigException(
          LinkKeys.QUEUE_BYTES,
          queue,
          "must not be below " + LinkKeys.BATCH_BYTES + ", which is " + batch);
    }
    return new BatchOptions((int) batch, millis(LinkKeys.LINGER), queue);
  }

  private ConnectionOptions readConnection(TlsFiles tls) {
    requireOrder(LinkKeys.RECONNECT_MIN, LinkKeys.RECONNECT_MAX);
    return new ConnectionOptions(
        millis(LinkKeys.CONNECT_TIMEOUT),
        millis(LinkKeys.KEEP_ALIVE),
        millis(LinkKeys.KEEP_ALIVE_TIMEOUT),
        millis(LinkKeys.RECONNECT_MIN),
        millis(LinkKeys.RECONNECT_MAX),
        config.getInt(LinkKeys.FLOW_WINDOW),
        config.getInt(LinkKeys.MAX_MESSAGE),
        readCompression(tls),
        readBandwidthLimit());
  }

  /** A service mesh reveals compressed sizes just as the link's own TLS does. */
  private boolean readCompression(TlsFiles tls) {
    String compression = config.getString(LinkKeys.COMPRESSION);
    return compression == null
        ? tls == null && config.getString(LinkKeys.SECURITY_PROTOCOL) == null
        : compression.equalsIgnoreCase(LinkKeys.ZSTD);
  }

  private long readBandwidthLimit() {
    long limit = config.getLong(LinkKeys.BANDWIDTH_LIMIT);
    if (limit > 0) {
      Replica smallest =
          Collections.min(link.sending().replicas(), Comparator.comparingLong(Replica::stake));
      try {
        BandwidthLimiter.share(limit, link.sending(), smallest.id());
      } catch (IllegalArgumentException e) {
        throw new ConfigException(LinkKeys.BANDWIDTH_LIMIT, limit, e.getMessage());
      }
    }
    return limit;
  }

  private void requireOrder(String lower, String upper) {
    if (config.getLong(upper) < config.getLong(lower)) {
      throw new ConfigException(
          upper,
          config.getLong(upper),
          "must not be below " + lower + ", which is " + config.getLong(lower));
    }
  }

  private Duration millis(String key) {
    return Duration.ofMillis(config.getLong(key));
  }
}
