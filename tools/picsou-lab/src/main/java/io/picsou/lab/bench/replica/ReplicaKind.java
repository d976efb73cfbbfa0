package io.picsou.lab.bench.replica;

/**
 * The implementations of {@link BenchReplica}. A new system under test adds its sender and receiver
 * here.
 */
public enum ReplicaKind {
  /** The sender of a link, with any strategy. */
  SENDER(false, LinkSender::open),
  /** The receiver of a link, with any strategy. */
  RECEIVER(true, LinkReceiver::open),
  /** Publishes its share of a link to Kafka. */
  KAFKA_SENDER(false, KafkaSender::open),
  /** Reads a link from Kafka. */
  KAFKA_RECEIVER(true, KafkaReceiver::open),
  /** Writes opaque messages into one gRPC stream. */
  RAW_SENDER(false, RawSender::open),
  /** Discards what comes from that stream. */
  RAW_RECEIVER(true, RawReceiver::open);

  private final boolean receiving;
  private final Opener opener;

  ReplicaKind(boolean receiving, Opener opener) {
    this.receiving = receiving;
    this.opener = opener;
  }

  /** Returns true for receivers, at which throughput is measured. */
  public boolean receiving() {
    return receiving;
  }

  BenchReplica open(RolePlan plan) {
    return opener.open(plan);
  }

  private interface Opener {
    BenchReplica open(RolePlan plan);
  }
}
