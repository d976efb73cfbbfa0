package io.picsou.transport.internal.config;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.picsou.core.proof.ProofVerifier;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.transport.BatchOptions;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.internal.grpc.BandwidthLimiter;
import io.picsou.transport.internal.loop.LingerTime;
import io.picsou.transport.internal.tls.StoreSettings;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Type;

/** Defines the description, default and valid range of each setting of a link. */
public final class LinkDefinition {
  /** The value of {@link LinkKeys#COMPRESSION} that enables compression. */
  public static final String ZSTD = "zstd";

  private static final String BOTH_ENDS = " It must be the same at both ends.";

  private LinkDefinition() {}

  public static ConfigDef addTo(ConfigDef definition) {
    defineLink(new SettingGroup(definition, "Link"));
    SettingGroup sending = new SettingGroup(definition, "Sending cluster");
    defineCluster(sending, Side.SENDING);
    defineKeys(sending);
    defineCluster(new SettingGroup(definition, "Receiving cluster"), Side.RECEIVING);
    SettingGroup protocol = new SettingGroup(definition, "Protocol");
    defineProtocol(protocol, LinkOptions.defaults());
    defineWindows(protocol, LinkOptions.defaults());
    SettingGroup transport = new SettingGroup(definition, "Transport");
    defineBatching(transport, BatchOptions.defaults());
    defineConnection(transport, ConnectionOptions.defaults());
    defineTls(new SettingGroup(definition, "TLS"));
    return definition;
  }

  private static void defineLink(SettingGroup group) {
    group.required(LinkKeys.LINK_ID, Type.STRING, "Link", "Name of the link." + BOTH_ENDS);
    group.add(
        LinkKeys.REPLICA_ID,
        Type.INT,
        null,
        SettingGroup.optional(atLeast(0)),
        "ID of the one replica that this connector runs. If empty, it runs all replicas of"
            + " its side.");
  }

  private static void defineCluster(SettingGroup group, Side side) {
    String cluster = LinkKeys.name(side) + " cluster";
    group.required(
        LinkKeys.cluster(side), Type.STRING, "Cluster", "Name of the " + cluster + "." + BOTH_ENDS);
    group.required(
        LinkKeys.replicas(side),
        Type.LIST,
        "Replicas",
        "Replicas of the "
            + cluster
            + ", each as id@host:port*stake. IDs are 0, 1, 2 and so on. The stake defaults to"
            + " 1. IPv6 addresses need brackets. IDs and stakes must be the same at both"
            + " ends."
            + (side == Side.SENDING
                ? " The address may be left out."
                : " The address may be left out if "
                    + LinkKeys.PLACES
                    + " is set. The JVM's https.proxyHost is ignored."));
    if (side == Side.RECEIVING) {
      group.add(
          LinkKeys.PLACES,
          Type.LIST,
          List.of(),
          null,
          "Endpoints at which to look for receivers that have no fixed address, as host:port"
              + " or host:first-last. List every worker that may run a receiver, or one DNS"
              + " name that resolves to all of them. With TLS, each name is sent as the server"
              + " name (SNI), so that an ingress can route by it.");
      group.add(
          LinkKeys.LOCAL_PLACES,
          Type.LIST,
          List.of(),
          null,
          "Endpoints at which receivers look for each other, in the same form. Set it if senders"
              + " connect through NAT, a load balancer or an ingress, so that forwarded entries stay"
              + " inside the site. If empty, receivers use the same addresses as senders. Senders"
              + " ignore it.");
    }
    group.add(
        LinkKeys.epoch(side),
        Type.LONG,
        0L,
        atLeast(0),
        "Version of the "
            + cluster
            + "'s configuration. Raise it by 1 with every change of its replicas.");
    group.stake(
        LinkKeys.u(side),
        "Maximum stake of the "
            + cluster
            + " that may be faulty, crashed or Byzantine. If empty, it is the largest u for"
            + " which 2u + r + 1 ≤ total stake.");
    group.stake(
        LinkKeys.r(side),
        "Maximum stake of the " + cluster + " that may be Byzantine. Empty means 0.");
  }

  private static void defineKeys(SettingGroup group) {
    group.add(
        LinkKeys.SENDING_KEYS,
        Type.LIST,
        List.of(),
        null,
        "Ed25519 public keys of the sending replicas, in the order of their ids: Base64 of the"
            + " X.509 form or of 32 raw bytes. With them, a receiver refuses entries without a"
            + " valid commit proof. Senders need none.");
    group.add(
        LinkKeys.EARLIER_KEYS,
        Type.LIST,
        List.of(),
        null,
        "Public keys of earlier epochs whose entries may still arrive. Each epoch is"
            + " EPOCH:NEEDED:KEY*STAKE:KEY*STAKE… NEEDED is the stake that had to sign, u + r"
            + " + 1. *STAKE may be left out for 1. At most "
            + (ProofVerifier.MAX_EPOCHS - 1)
            + " epochs.");
  }

  private static void defineProtocol(SettingGroup group, LinkOptions defaults) {
    group.choice(
        LinkKeys.STRATEGY,
        Strategy.PICSOU,
        "Protocol of the link. All values except picsou are baselines for benchmarks, which"
            + " docs/protocol.md describes. With ost, lost entries are never resent."
            + BOTH_ENDS);
    group.add(
        LinkKeys.STRIPE,
        Type.INT,
        defaults.stripe(),
        atLeast(1),
        "Maximum entries in one sender's stripe, rounded down to a power of two. The stripes of all"
            + " senders together have at most "
            + LinkKeys.PHI
            + " entries. 1 is the schedule of the Picsou paper."
            + BOTH_ENDS);
    group.add(
        LinkKeys.STRIPE_BYTES,
        Type.INT,
        defaults.stripeBytes(),
        atLeast(1),
        "Maximum bytes in one sender's stripe, rounded down to a power of two. The stripes of all senders"
            + " together have at most 4 MiB, or one entry each. A stripe of small entries has at least"
            + " 128 of them, and can be four times as large."
            + BOTH_ENDS);
    group.add(
        LinkKeys.PHI,
        Type.INT,
        defaults.phi(),
        between(0, LinkOptions.MAX_PHI),
        "How many entries after the first missing one an acknowledgment describes. Senders repair"
            + " losses among them at once."
            + BOTH_ENDS);
    group.choice(
        LinkKeys.ACKS,
        defaults.acks(),
        "When a receiver acknowledges an entry. durable: when it survives a crash of the receiver."
            + " memory: when it has arrived, for benchmarks only."
            + BOTH_ENDS);
  }

  private static void defineWindows(SettingGroup group, LinkOptions defaults) {
    group.bytes(
        LinkKeys.SEND_WINDOW,
        defaults.sendWindowBytes(),
        1,
        "Memory for entries that receivers have not acknowledged yet. When it is full, the sender"
            + " stops reading its topic. At most half of "
            + LinkKeys.RECEIVE_WINDOW
            + ".");
    group.bytes(
        LinkKeys.RECEIVE_WINDOW,
        defaults.receiveWindowBytes(),
        1,
        "Memory for entries that a receiver has not delivered yet. Entries that do not fit"
            + " are dropped, and sent again later. At least twice "
            + LinkKeys.SEND_WINDOW
            + ".");
    group.bytes(
        LinkKeys.RETENTION,
        defaults.retentionBytes(),
        0,
        "Memory for older entries that lagging peers may need.");
    group.millis(
        LinkKeys.ACK_INTERVAL,
        defaults.ackInterval().toMillis(),
        1,
        "Minimum time between two acknowledgments of one receiver. They are less frequent while"
            + " little data arrives.");
    group.millis(
        LinkKeys.REORDER_MIN,
        defaults.minReorderWindow().toMillis(),
        1,
        "Minimum time before a missing entry counts as lost. If replicas pause for longer"
            + " than this, raise it to avoid unnecessary resends.");
    group.millis(
        LinkKeys.REORDER_MAX,
        defaults.maxReorderWindow().toMillis(),
        1,
        "Maximum time before a missing entry counts as lost, unless data is still arriving. It is"
            + " also the maximum interval between a sender's probes.");
  }

  private static void defineBatching(SettingGroup group, BatchOptions defaults) {
    group.add(
        LinkKeys.LISTEN,
        Type.STRING,
        "",
        null,
        "Address host:port that a receiver listens on. Empty means its address in "
            + LinkKeys.replicas(Side.RECEIVING)
            + ". Set it if peers connect to a different address, as with containers. With"
            + " host:first-last, receiver i uses port first + i, or another free port in"
            + " the range.");
    group.add(
        LinkKeys.BATCH_BYTES,
        Type.INT,
        defaults.batchBytes(),
        between(1, 64 << 20),
        "Maximum size of a batch of entries to a peer. A larger entry is sent in its own"
            + " batch.");
    group.add(
        LinkKeys.LINGER,
        Type.LONG,
        defaults.linger().toMillis(),
        between(0, LingerTime.MAX.toMillis()),
        "Time for which an endpoint collects messages before it processes them. It can add"
            + " this much latency to every hop. 0 costs CPU time, and more than 1 hardly"
            + " saves any. It is scaled up when there are more than "
            + LingerTime.PEERS
            + " peers, or more than "
            + LingerTime.ENDPOINTS_PER_CPU
            + " endpoints per CPU in the process.");
    group.bytes(
        LinkKeys.QUEUE_BYTES,
        defaults.queueBytes(),
        1,
        "Guaranteed size of the send queue to each peer. A queue may grow larger while all"
            + " queues together stay below "
            + LinkKeys.SEND_WINDOW
            + ". The rest is dropped and repaired later.");
  }

  private static void defineConnection(SettingGroup group, ConnectionOptions defaults) {
    group.millis(
        LinkKeys.CONNECT_TIMEOUT,
        defaults.connectTimeout().toMillis(),
        1,
        "Timeout for a new connection and its handshake.");
    group.millis(
        LinkKeys.KEEP_ALIVE,
        defaults.keepAlive().toMillis(),
        1_000,
        "Time after which an endpoint pings a peer from which it has received nothing, or to which"
            + " it has sent nothing. The end that opened the connection waits at least 10000 ms."
            + " Use the same value at both ends.");
    group.millis(
        LinkKeys.KEEP_ALIVE_TIMEOUT,
        defaults.keepAliveTimeout().toMillis(),
        1,
        "Timeout for the response to a ping, after which the endpoint reconnects. Any byte from"
            + " the peer counts as a response, so a slow connection does not time out. On Linux,"
            + " it also limits how long TCP may retransmit without an acknowledgment.");
    group.millis(
        LinkKeys.RECONNECT_MIN,
        defaults.reconnectMin().toMillis(),
        1,
        "Backoff before the first attempt to reconnect. It doubles with each attempt.");
    group.millis(
        LinkKeys.RECONNECT_MAX,
        defaults.reconnectMax().toMillis(),
        1,
        "Maximum backoff between attempts to reconnect. It also applies after a peer has"
            + " refused the handshake.");
    group.add(
        LinkKeys.FLOW_WINDOW,
        Type.INT,
        defaults.flowWindowBytes(),
        atLeast(1 << 16),
        "Bytes that one connection may have in flight. Set it to at least bandwidth times"
            + " round-trip time.");
    group.add(
        LinkKeys.MAX_MESSAGE,
        Type.INT,
        defaults.maxMessageBytes(),
        atLeast(ConnectionOptions.MIN_MESSAGE_BYTES),
        "Largest batch that an endpoint accepts, after decompression. Raise it if a peer's "
            + LinkKeys.BATCH_BYTES
            + " is larger.");
    group.add(
        LinkKeys.COMPRESSION,
        Type.STRING,
        ZSTD,
        ConfigDef.CaseInsensitiveValidString.in(ZSTD, "none"),
        "Compression of what senders send to receivers. A connection is compressed if both of its"
            + " ends have zstd. Data that does not compress is sent as it is.");
    group.bytes(
        LinkKeys.BANDWIDTH_LIMIT,
        defaults.bandwidthLimit(),
        0,
        "Bytes per second that all senders together may send, after compression and including"
            + " resends and backfill. 0 means no limit. Each sender gets a share in proportion to"
            + " its stake, which must be at least "
            + BandwidthLimiter.MIN_SHARE
            + ". The share of a sender that is down stays unused. Receivers ignore it.");
  }

  private static void defineTls(SettingGroup group) {
    StoreSettings.define(
        LinkKeys.PREFIX, (key, type, value, doc) -> group.add(key, type, value, null, doc));
    file(
        group,
        LinkKeys.TLS_CERT,
        "PEM file with this replica's certificate, followed by any intermediate certificates."
            + " Its subject alternative names must include the URI picsou://CLUSTER/ID.");
    file(
        group,
        LinkKeys.TLS_KEY,
        "PEM file with the private key of "
            + LinkKeys.TLS_CERT
            + ": RSA, EC or Ed25519, in PKCS#8, PKCS#1 or SEC1 form, without a password. It may be"
            + " the same file.");
    file(group, LinkKeys.TLS_CA, "PEM file with the CA certificates to trust for peers.");
  }

  private static void file(SettingGroup group, String key, String doc) {
    group.add(key, Type.STRING, "", null, doc + " Leave it empty if a store provides this.");
  }
}
