package io.picsou.transport;

import io.picsou.core.protocol.Side;
import java.util.Locale;

/** The names of a link's settings; {@link LinkDefinition} says what each means. */
final class LinkKeys {
  static final String LINK_ID = "picsou.link.id";
  static final String REPLICA_ID = "picsou.replica.id";
  static final String LISTEN = "picsou.listen";
  static final String PLACES = "picsou.receiving.places";
  static final String SENDING_KEYS = "picsou.sending.keys";
  static final String EARLIER_KEYS = "picsou.sending.keys.earlier";
  static final String STRATEGY = "picsou.strategy";
  static final String STRIPE = "picsou.stripe";
  static final String STRIPE_BYTES = "picsou.stripe.bytes";
  static final String PHI = "picsou.phi";
  static final String ACKS = "picsou.acks";
  static final String SEND_WINDOW = "picsou.send.window.bytes";
  static final String RECEIVE_WINDOW = "picsou.receive.window.bytes";
  static final String RETENTION = "picsou.retention.bytes";
  static final String ACK_INTERVAL = "picsou.ack.interval.ms";
  static final String REORDER_MIN = "picsou.reorder.window.min.ms";
  static final String REORDER_MAX = "picsou.reorder.window.max.ms";
  static final String BATCH_BYTES = "picsou.batch.bytes";
  static final String LINGER = "picsou.linger.ms";
  static final String QUEUE_BYTES = "picsou.queue.bytes";
  static final String CONNECT_TIMEOUT = "picsou.connect.timeout.ms";
  static final String KEEP_ALIVE = "picsou.keepalive.ms";
  static final String KEEP_ALIVE_TIMEOUT = "picsou.keepalive.timeout.ms";
  static final String RECONNECT_MIN = "picsou.reconnect.min.ms";
  static final String RECONNECT_MAX = "picsou.reconnect.max.ms";
  static final String FLOW_WINDOW = "picsou.flow.window.bytes";
  static final String MAX_MESSAGE = "picsou.max.message.bytes";

  static final String TLS_CERT = "picsou.tls.cert";
  static final String TLS_KEY = "picsou.tls.key";
  static final String TLS_CA = "picsou.tls.ca";

  private LinkKeys() {}

  static String cluster(Side side) {
    return prefix(side) + "cluster";
  }

  static String epoch(Side side) {
    return prefix(side) + "epoch";
  }

  static String replicas(Side side) {
    return prefix(side) + "replicas";
  }

  static String u(Side side) {
    return prefix(side) + "u";
  }

  static String r(Side side) {
    return prefix(side) + "r";
  }

  private static String prefix(Side side) {
    return "picsou." + name(side) + ".";
  }

  /** {@code sending} or {@code receiving}. */
  static String name(Side side) {
    return side.name().toLowerCase(Locale.ROOT);
  }
}
