package io.picsou.transport.internal.config;

import io.picsou.core.protocol.Side;
import java.util.Locale;

/** The names of a link's settings. {@link LinkDefinition} describes them. */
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

  public static final String TLS_CERT = "picsou.tls.cert";
  public static final String TLS_KEY = "picsou.tls.key";
  public static final String TLS_CA = "picsou.tls.ca";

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

  /** {@code sending} or {@code receiving}. */
  static String name(Side side) {
    return side.name().toLowerCase(Locale.ROOT);
  }
}
