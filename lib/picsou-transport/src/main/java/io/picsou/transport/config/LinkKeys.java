package io.picsou.transport.config;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.picsou.common.Setting;
import io.picsou.common.tls.StoreSettings;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.transport.BatchOptions;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.grpc.BandwidthLimiter;
import io.picsou.transport.loop.LingerTime;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigDef.Width;
import org.apache.kafka.common.config.ConfigException;

/** The settings of a link, each with its name, default, valid range and description. */
public final class LinkKeys {
  public static final String PREFIX = "picsou.";
  public static final String LINK_ID = "picsou.link.id";
  public static final String REPLICA_ID = "picsou.replica.id";
  public static final String LISTEN = "picsou.listen";
  public static final String PLACES = "picsou.receiving.places";
  public static final String LOCAL_PLACES = "picsou.receiving.local.places";
  public static final String SENDING_KEYS = "picsou.sending.keys";
  public static final String EARLIER_KEYS = "picsou.sending.keys.earlier";
  public static final String STRATEGY = "picsou.strategy";
  public static final String STRIPE = "picsou.stripe";
  public static final String STRIPE_BYTES = "picsou.stripe.bytes";
  public static final String PHI = "picsou.phi";
  public static final String ACKS = "picsou.acks";
  public static final String SEND_WINDOW = "picsou.send.window.bytes";
  public static final String RECEIVE_WINDOW = "picsou.receive.window.bytes";
  public static final String RETENTION = "picsou.retention.bytes";
  public static final String ACK_INTERVAL = "picsou.ack.interval.ms";
  public static final String REORDER_MIN = "picsou.reorder.window.min.ms";
  public static final String REORDER_MAX = "picsou.reorder.window.max.ms";
  public static final String BATCH_BYTES = "picsou.batch.bytes";
  public static final String LINGER = "picsou.linger.ms";
  public static final String QUEUE_BYTES = "picsou.queue.bytes";
  public static final String CONNECT_TIMEOUT = "picsou.connect.timeout.ms";
  public static final String KEEP_ALIVE = "picsou.keepalive.ms";
  public static final String KEEP_ALIVE_TIMEOUT = "picsou.keepalive.timeout.ms";
  public static final String RECONNECT_MIN = "picsou.reconnect.min.ms";
  public static final String RECONNECT_MAX = "picsou.reconnect.max.ms";
  public static final String FLOW_WINDOW = "picsou.flow.window.bytes";
  public static final String MAX_MESSAGE = "picsou.max.message.bytes";
  public static final String COMPRESSION = "picsou.compression";
  public static final String BANDWIDTH_LIMIT = "picsou.bandwidth.limit.bytes.per.second";

  public static final String SECRET = "picsou.secret";
  public static final String SECURITY_PROTOCOL = "picsou.security.protocol";
  public static final String TLS_CERT = "picsou.tls.cert";
  public static final String TLS_KEY = "picsou.tls.key";
  public static final String TLS_CA = "picsou.tls.ca";

  /** The value of {@link #COMPRESSION} that enables compression. */
  public static final String ZSTD = "zstd";

  /** The value of {@link #SECURITY_PROTOCOL} that permits a link without TLS at any address. */
  public static final String PLAINTEXT = "PLAINTEXT";

  /** The shell command that prints a new value for {@link #SECRET}. */
  public static final String CREATE_SECRET =
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt"
          + " ec_param_enc:named_curve -nodes -subj /CN=picsou -days 36500 -keyout /dev/stdout"
          + " | tr -d '\\n'";

  private static final String BOTH_ENDS = " It must be the same at both ends.";
  private static final int MAX_WAIT_MS = 3_600_000;

  private LinkKeys() {}

  public static String cluster(Side side) {
    return prefix(side) + "cluster";
  }

  public static String epoch(Side side) {
    return prefix(side) + "epoch";
  }

  public static String replicas(Side side) {
    return prefix(side) + "replicas";
  }

  public static String u(Side side) {
    return prefix(side) + "u";
  }

  public static String r(Side side) {
    return prefix(side) + "r";
  }

  private static String prefix(Side side) {
    return PREFIX + name(side) + ".";
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  /** It is a class of its own, so that endpoints can name settings without loading Kafka. */
  public static final class Definition {
    private Definition() {}

    /** Adds all settings to a definition, in the order in which forms and docs show them. */
    public static ConfigDef addTo(ConfigDef all) {
      addGroup(all, "Link", Definition::defineLink);
      addGroup(
          all,
          "Sending cluster",
          def -> {
            defineCluster(def, Side.SENDING);
            defineKeys(def);
          });
      addGroup(all, "Receiving cluster", def -> defineCluster(def, Side.RECEIVING));
      addGroup(
          all,
          "Protocol",
          def -> {
            defineProtocol(def, LinkOptions.defaults());
            defineWindows(def, LinkOptions.defaults());
          });
      addGroup(
          all,
          "Transport",
          def -> {
            defineBatching(def, BatchOptions.defaults());
            defineConnection(def, ConnectionOptions.defaults());
          });
      addGroup(all, "TLS", Definition::defineTls);
      return all;
    }

    private static void addGroup(ConfigDef all, String group, Consumer<ConfigDef> settings) {
      ConfigDef def = new ConfigDef();
      settings.accept(def);
      int order = 0;
      for (ConfigKey key : def.configKeys().values()) {
        String words = key.name.substring(PREFIX.length()).replace('.', ' ');
        Width width = Width.SHORT;
        if (!key.hasDefault()) {
          words = key.name.equals(LINK_ID) ? "link" : words.substring(words.indexOf(' ') + 1);
          width = key.type == Type.LIST ? Width.LONG : Width.MEDIUM;
        }
        String displayName = Character.toUpperCase(words.charAt(0)) + words.substring(1);
        all.define(Setting.displayed(key, group, ++order, width, displayName));
      }
    }

    private static void defineLink(ConfigDef def) {
      Setting.fixed(def, LINK_ID, Type.STRING, ConfigDef.NO_DEFAULT_VALUE)
          .valid(new ConfigDef.NonEmptyString())
          .documentedAs(
              "Name of the link."
                  + BOTH_ENDS
                  + " Avoid the form a-to-b-20260131-235959-3fa2c1-r812, which marks the links"
                  + " of picsou connect. If a topic lacks entries, their senders wait for that"
                  + " command to repair the link, whereas other senders eventually fail."
                  + " Their senders also do not vote by default.");
      Setting.fixed(def, REPLICA_ID, Type.INT, null)
          .valid(optional(atLeast(0)))
          .documentedAs(
              "ID of the one replica that this connector runs. If empty, it runs all replicas of"
                  + " its side.");
    }

    private static void defineCluster(ConfigDef def, Side side) {
      String cluster = name(side) + " cluster";
      Setting.fixed(def, cluster(side), Type.STRING, ConfigDef.NO_DEFAULT_VALUE)
          .valid(new ConfigDef.NonEmptyString())
          .documentedAs("Name of the " + cluster + "." + BOTH_ENDS);
      Setting.handover(def, replicas(side), Type.LIST, ConfigDef.NO_DEFAULT_VALUE)
          .valid(Definition::requireItems)
          .documentedAs(
              "Replicas of the "
                  + cluster
                  + ", each as id@host:port*stake. IDs are 0, 1, 2 and so on. The stake defaults to"
                  + " 1. IPv6 addresses need brackets. IDs and stakes must be the same at both"
                  + " ends."
                  + (side == Side.SENDING
                      ? " The address may be left out."
                      : " The address may be left out if "
                          + PLACES
                          + " is set. The JVM's https.proxyHost is ignored."));
      if (side == Side.RECEIVING) {
        Setting.inPlace(def, PLACES, Type.LIST, List.of())
            .documentedAs(
                "Endpoints at which to look for receivers that have no fixed address, as host:port"
                    + " or host:first-last. List every worker that may run a receiver, or one DNS"
                    + " name that resolves to all of them. With TLS, each name is sent as the server"
                    + " name (SNI), so that an ingress can route by it.");
        Setting.inPlace(def, LOCAL_PLACES, Type.LIST, List.of())
            .documentedAs(
                "Endpoints at which receivers look for each other, in the same form. Set it if senders"
                    + " connect through NAT, a load balancer or an ingress, so that forwarded entries stay"
                    + " inside the site. If empty, receivers use the same addresses as senders. Senders"
                    + " ignore it.");
      }
      Setting.handover(def, epoch(side), Type.LONG, 0L)
          .valid(atLeast(0))
          .documentedAs(
              "Version of the "
                  + cluster
                  + "'s configuration. Raise it by 1 with every change of its replicas.");
      Setting.handover(def, u(side), Type.LONG, null)
          .valid(optional(atLeast(0)))
          .documentedAs(
              "Maximum stake of the "
                  + cluster
                  + " that may be faulty, crashed or Byzantine. If empty, it is the largest u for"
                  + " which 2u + r + 1 ≤ total stake"
                  + (side == Side.SENDING
                      ? ", but at least r if the stake allows. Senders need a total stake of u + r + 1."
                      : "."));
      Setting.handover(def, r(side), Type.LONG, null)
          .valid(optional(atLeast(0)))
          .documentedAs(
              "Maximum stake of the "
                  + cluster
                  + " that may be Byzantine."
                  + (side == Side.SENDING
                      ? " A receiver delivers an entry once senders with a stake of r + 1 agree on"
                          + " it. If empty, that takes a majority, so three senders outvote one"
                          + " whose log differs. Empty means 0 only for the etcd pairs of"
                          + " picsou connect and for the baselines."
                      : " Empty means 0."));
    }

    private static void defineKeys(ConfigDef def) {
      Setting.fixed(def, SENDING_KEYS, Type.LIST, List.of())
          .documentedAs(
              "Ed25519 public keys of the sending replicas, in the order of their ids: Base64 of the"
                  + " X.509 form or of 32 raw bytes. With them, a receiver refuses entries without a"
                  + " valid commit proof. Senders need none.");
      Setting.fixed(def, EARLIER_KEYS, Type.LIST, List.of())
          .documentedAs(
              "Public keys of earlier epochs whose entries may still arrive. Each epoch is"
                  + " EPOCH:NEEDED:KEY*STAKE:KEY*STAKE… NEEDED is the stake that had to sign, u + r"
                  + " + 1. *STAKE may be left out for 1. At most "
                  + (ProofVerifier.MAX_EPOCHS - 1)
                  + " epochs.");
    }

    private static void defineProtocol(ConfigDef def, LinkOptions defaults) {
      Setting.fixed(def, STRATEGY, Type.STRING, name(Strategy.PICSOU))
          .valid(oneOf(Strategy.values()))
          .documentedAs(
              "Protocol of the link. All values except picsou are baselines for benchmarks, which"
                  + " docs/protocol.md describes. With ost, lost entries are never resent."
                  + BOTH_ENDS);
      Setting.inPlace(def, STRIPE, Type.INT, defaults.stripe())
          .valid(atLeast(1))
          .documentedAs(
              "Maximum entries in one sender's stripe, rounded down to a power of two. The stripes of all"
                  + " senders together have at most "
                  + PHI
                  + " entries. 1 is the schedule of the Picsou paper."
                  + BOTH_ENDS);
      Setting.inPlace(def, STRIPE_BYTES, Type.INT, defaults.stripeBytes())
          .valid(atLeast(1))
          .documentedAs(
              "Maximum bytes in one sender's stripe, rounded down to a power of two. The stripes of all senders"
                  + " together have at most 4 MiB, or one entry each. A stripe of small entries has at least"
                  + " 128 of them, and can be four times as large."
                  + BOTH_ENDS);
      Setting.inPlace(def, PHI, Type.INT, defaults.phi())
          .valid(between(0, LinkOptions.MAX_PHI))
          .documentedAs(
              "How many entries after the first missing one an acknowledgment describes. Senders repair"
                  + " losses among them at once."
                  + BOTH_ENDS);
      Setting.fixed(def, ACKS, Type.STRING, name(defaults.acks()))
          .valid(oneOf(LinkOptions.Acks.values()))
          .documentedAs(
              "When a receiver acknowledges an entry. durable: when it survives a crash of the receiver."
                  + " memory: when it has arrived, for benchmarks only."
                  + BOTH_ENDS);
    }

    private static void defineWindows(ConfigDef def, LinkOptions defaults) {
      Setting.inPlace(def, SEND_WINDOW, Type.LONG, defaults.sendWindowBytes())
          .valid(atLeast(1))
          .documentedAs(
              "Memory for entries that receivers have not acknowledged yet. When it is full, the sender"
                  + " stops reading its topic. At most half of "
                  + RECEIVE_WINDOW
                  + ".");
      Setting.inPlace(def, RECEIVE_WINDOW, Type.LONG, defaults.receiveWindowBytes())
          .valid(atLeast(1))
          .documentedAs(
              "Memory for entries that a receiver has not delivered yet. Entries that do not fit"
                  + " are dropped, and sent again later. At least twice "
                  + SEND_WINDOW
                  + ".");
      Setting.inPlace(def, RETENTION, Type.LONG, defaults.retentionBytes())
          .valid(atLeast(0))
          .documentedAs("Memory for older entries that lagging peers may need.");
      Setting.inPlace(def, ACK_INTERVAL, Type.LONG, defaults.ackInterval().toMillis())
          .valid(between(1, MAX_WAIT_MS))
          .documentedAs(
              "Minimum time between two acknowledgments of one receiver. They are less frequent unless"
                  + " data arrives very fast.");
      Setting.inPlace(def, REORDER_MIN, Type.LONG, defaults.minReorderWindow().toMillis())
          .valid(between(1, MAX_WAIT_MS))
          .documentedAs(
              "Minimum time before a missing entry counts as lost. If replicas pause for longer"
                  + " than this, raise it to avoid unnecessary resends.");
      Setting.inPlace(def, REORDER_MAX, Type.LONG, defaults.maxReorderWindow().toMillis())
          .valid(between(1, MAX_WAIT_MS))
          .documentedAs(
              "Maximum time before a missing entry counts as lost, unless data is still arriving. It is"
                  + " also the maximum interval between a sender's probes.");
    }

    private static void defineBatching(ConfigDef def, BatchOptions defaults) {
      Setting.inPlace(def, LISTEN, Type.STRING, "")
          .documentedAs(
              "Address host:port that a receiver listens on. Empty means its address in "
                  + replicas(Side.RECEIVING)
                  + ". Set it if peers connect to a different address, as with containers. With"
                  + " host:first-last, receiver i uses port first + i, or another free port in"
                  + " the range.");
      Setting.inPlace(def, BATCH_BYTES, Type.INT, defaults.batchBytes())
          .valid(between(1, 64 << 20))
          .documentedAs(
              "Maximum size of a batch of entries to a peer. A larger entry is sent in its own"
                  + " batch. Unless it is below the default, a fast connection raises it to at most 4.5 MiB.");
      Setting.inPlace(def, LINGER, Type.LONG, defaults.linger().toMillis())
          .valid(between(0, LingerTime.MAX.toMillis()))
          .documentedAs(
              "Time for which an endpoint collects messages before it processes them. It can add"
                  + " this much latency to every hop. 0 costs CPU time, and more than 1 hardly"
                  + " saves any. It is scaled up when there are more than "
                  + LingerTime.PEERS
                  + " peers, or more than "
                  + LingerTime.ENDPOINTS_PER_CPU
                  + " endpoints per CPU in the process.");
      Setting.inPlace(def, QUEUE_BYTES, Type.LONG, defaults.queueBytes())
          .valid(atLeast(1))
          .documentedAs(
              "Guaranteed size of the send queue to each peer. A queue may grow larger while all"
                  + " queues together stay below "
                  + SEND_WINDOW
                  + ". The rest is dropped and repaired later.");
    }

    private static void defineConnection(ConfigDef def, ConnectionOptions defaults) {
      Setting.inPlace(def, CONNECT_TIMEOUT, Type.LONG, defaults.connectTimeout().toMillis())
          .valid(between(1, MAX_WAIT_MS))
          .documentedAs("Timeout for a new connection and its handshake.");
      Setting.inPlace(def, KEEP_ALIVE, Type.LONG, defaults.keepAlive().toMillis())
          .valid(between(1_000, MAX_WAIT_MS))
          .documentedAs(
              "Time after which an endpoint pings a peer from which it has received nothing, or to which"
                  + " it has sent nothing. The end that opened the connection waits at least 10000 ms."
                  + " Use the same value at both ends.");
      Setting.inPlace(def, KEEP_ALIVE_TIMEOUT, Type.LONG, defaults.keepAliveTimeout().toMillis())
          .valid(between(1, MAX_WAIT_MS))
          .documentedAs(
              "Timeout for the response to a ping, after which the endpoint reconnects. Any byte from"
                  + " the peer counts as a response, so a slow connection does not time out. On Linux,"
                  + " it also limits how long TCP may retransmit without an acknowledgment.");
      Setting.inPlace(def, RECONNECT_MIN, Type.LONG, defaults.reconnectMin().toMillis())
          .valid(between(1, MAX_WAIT_MS))
          .documentedAs(
              "Backoff before the first attempt to reconnect. It doubles with each attempt, but"
                  + " only up to a tenth of the maximum during the first 100 attempts.");
      Setting.inPlace(def, RECONNECT_MAX, Type.LONG, defaults.reconnectMax().toMillis())
          .valid(between(1, MAX_WAIT_MS))
          .documentedAs(
              "Maximum backoff between attempts to reconnect. It also applies after a peer has"
                  + " refused the handshake.");
      Setting.inPlace(def, FLOW_WINDOW, Type.INT, defaults.flowWindowBytes())
          .valid(atLeast(1 << 16))
          .documentedAs(
              "Bytes that one connection may have in flight. Set it to at least bandwidth times"
                  + " round-trip time.");
      Setting.inPlace(def, MAX_MESSAGE, Type.INT, defaults.maxMessageBytes())
          .valid(atLeast(ConnectionOptions.MIN_MESSAGE_BYTES))
          .documentedAs(
              "Largest batch that an endpoint accepts, after decompression. Even the minimum"
                  + " fits the largest entry and any "
                  + BATCH_BYTES
                  + ", so you need not change it.");
      Setting.inPlace(def, COMPRESSION, Type.STRING, null)
          .valid(optional(ConfigDef.CaseInsensitiveValidString.in(ZSTD, "none")))
          .documentedAs(
              "Compression of what senders send to receivers. A connection is compressed if both of its"
                  + " ends have zstd. Data that does not compress is sent as it is. Compressed sizes can"
                  + " reveal encrypted data, so empty means none, except for a link that is restricted"
                  + " to the loopback interface.");
      Setting.inPlace(def, BANDWIDTH_LIMIT, Type.LONG, defaults.bandwidthLimit())
          .valid(atLeast(0))
          .documentedAs(
              "Bytes per second that all senders together may send, after compression and including"
                  + " resends and backfill. 0 means no limit. Each sender gets a share in proportion to"
                  + " its stake, which must be at least "
                  + BandwidthLimiter.MIN_SHARE
                  + ". The share of a sender that is down stays unused. Receivers ignore it.");
    }

    private static void defineTls(ConfigDef def) {
      Setting.inPlace(def, SECRET, Type.PASSWORD, null)
          .importance(ConfigDef.Importance.HIGH)
          .documentedAs(
              "Shared secret with which the link uses mutual TLS: a private key and its self-signed"
                  + " certificate, as PEM text. docs/guides/security.md has the command that creates"
                  + " one. It replaces the stores and files below."
                  + BOTH_ENDS);
      Setting.inPlace(def, SECURITY_PROTOCOL, Type.STRING, null)
          .valid(optional(ConfigDef.CaseInsensitiveValidString.in("SSL", PLAINTEXT)))
          .documentedAs(
              "SSL: the link needs a secret or certificates. PLAINTEXT: it neither encrypts nor"
                  + " authenticates its connections, which is safe only if a service mesh does both. If"
                  + " empty, it needs a secret or certificates unless all its addresses are loopback"
                  + " addresses.");
      StoreSettings.define(
          PREFIX,
          (key, type, value, doc) -> Setting.inPlace(def, key, type, value).documentedAs(doc));
      file(
          def,
          TLS_CERT,
          "PEM file with this replica's certificate, followed by any intermediate certificates."
              + " Its subject alternative names must include the URI picsou://CLUSTER/ID.");
      file(
          def,
          TLS_KEY,
          "PEM file with the private key of "
              + TLS_CERT
              + ": RSA, EC or Ed25519, in PKCS#8, PKCS#1 or SEC1 form, without a password. It may be"
              + " the same file.");
      file(def, TLS_CA, "PEM file with the CA certificates to trust for peers.");
    }

    private static void file(ConfigDef def, String key, String doc) {
      Setting.inPlace(def, key, Type.STRING, "")
          .documentedAs(doc + " Leave it empty if a store provides this.");
    }

    private static Validator oneOf(Enum<?>[] values) {
      return ConfigDef.CaseInsensitiveValidString.in(
          Arrays.stream(values).map(LinkKeys::name).toArray(String[]::new));
    }

    private static void requireItems(String key, Object value) {
      if (value instanceof List<?> list && list.isEmpty()) {
        throw new ConfigException(key, value, "must list at least one replica");
      }
    }

    private static Validator optional(Validator validator) {
      return ConfigDef.LambdaValidator.with(
          (key, value) -> {
            if (value != null) {
              validator.ensureValid(key, value);
            }
          },
          validator::toString);
    }
  }
}
