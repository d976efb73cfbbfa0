package io.picsou.lab.compare;

import io.picsou.baseline.kafka.ClientBytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Plain producers and consumers, which are the shims of docs/kafka-baseline.md. Not thread-safe.
 */
final class KafkaReplicator implements Replicator {
  static final String NAME = "Kafka";

  private static final int SENDERS = 2;
  private static final int BATCH_BYTES = 256 << 10;
  private static final int LINGER_MILLIS = 1;

  /** Kafka's default limit of a batch. Managed services do not allow it to be raised by much. */
  private static final int DEFAULT_MESSAGE_BYTES = 1 << 20;

  /** More than the headers of a batch, a record and the shim together. */
  private static final int HEADER_BYTES = 1024;

  private final CompareOptions options;
  private final KafkaCluster cluster;
  private final int messageBytes;

  /** Consecutive lines in one partition cost the shims less, and compress better. */
  private final long stripeEntries;

  private final double plainBytes;
  private KafkaCluster.Topic topic;

  /** Sends the backlog once, to count its bytes. */
  KafkaReplicator(CompareOptions options, KafkaCluster cluster, SourceLog log) throws IOException {
    this.options = options;
    this.cluster = cluster;
    this.messageBytes = Math.max(DEFAULT_MESSAGE_BYTES, log.longestLine() + HEADER_BYTES);
    this.stripeEntries = Math.max(1, BATCH_BYTES / 2 * log.lines() / log.bytes());
    // A missing permission must show before the user's lines are in a topic.
    cluster.create(1, messageBytes).close();
    this.plainBytes = (double) sendPlain(log) / log.lines();
  }

  @Override
  public String name() {
    return NAME;
  }

  /** The lowest level of zstd needs the least CPU time, which is the limit on a fast network. */
  private Map<String, String> compression() {
    return Map.of(
        ProducerConfig.COMPRESSION_TYPE_CONFIG,
        options.compression.name(),
        "compression.zstd.level",
        "1");
  }

  @Override
  public List<String> settings() {
    return List.of(
        SENDERS + " idempotent producers with a partition each",
        "stripe.entries=" + stripeEntries,
        options.receivers() + " consumers that call fsync after each batch",
        cluster.isLocal() ? "new brokers on this machine" : "brokers at " + cluster.bootstrap(),
        "replication.factor=" + options.replicationFactor,
        "min.insync.replicas=" + options.quorum(),
        "acks=all",
        "batch.size=" + BATCH_BYTES,
        "linger.ms=" + LINGER_MILLIS,
        "compression.type="
            + options.compression
            + (options.compression == CompareOptions.Compression.zstd ? " at level 1" : ""),
        "security.protocol=" + cluster.settings().protocol());
  }

  @Override
  public Commands deploy(Path log, List<Path> copies, Path directory) throws IOException {
    topic = cluster.create(SENDERS, messageBytes);
    List<List<String>> senders = new ArrayList<>();
    for (int i = 0; i < SENDERS; i++) {
      Map<String, String> settings = shim("source", log);
      settings.put("replica", String.valueOf(i));
      settings.put("batch.bytes", String.valueOf(BATCH_BYTES));
      settings.put("linger.ms", String.valueOf(LINGER_MILLIS));
      compression().forEach((key, value) -> settings.put("kafka." + key, value));
      senders.add(command("produce", directory.resolve("sender-" + i + ".properties"), settings));
    }
    List<List<String>> receivers = new ArrayList<>();
    for (int i = 0; i < copies.size(); i++) {
      Map<String, String> settings = shim("target", copies.get(i));
      settings.put("flush.interval.ms", "0");
      receivers.add(
          command("consume", directory.resolve("receiver-" + i + ".properties"), settings));
    }
    return new Commands(senders, receivers);
  }

  private Map<String, String> shim(String end, Path file) {
    Map<String, String> settings = new HashMap<>();
    cluster.settings().connection().forEach((key, value) -> settings.put("kafka." + key, value));
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("topic", topic.name());
    settings.put("topic.create", "false");
    settings.put("replicas", String.valueOf(SENDERS));
    settings.put("stripe.entries", String.valueOf(stripeEntries));
    settings.put(end, "file");
    settings.put("file.path", file.toString());
    settings.put("file.format", "lines");
    return settings;
  }

  private static List<String> command(String role, Path file, Map<String, String> settings)
      throws IOException {
    return List.of("shim", role, "--config", Replicator.write(file, settings));
  }

  @Override
  public void requireServersAlive() throws IOException {
    cluster.requireAlive();
  }

  @Override
  public void undeploy() throws IOException {
    KafkaCluster.Topic created = topic;
    topic = null;
    if (created != null) {
      created.close();
    }
  }

  /**
   * Each record of a shim has a header of 24 bytes. That adds up to 90% for short lines, and is not
   * Kafka's fault.
   */
  @Override
  public double crossedBytes(double received) {
    return plainBytes;
  }

  /** Sends each line as one record to one partition, and returns the bytes that this took. */
  private long sendPlain(SourceLog log) throws IOException {
    Map<String, Object> client = cluster.client();
    client.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, options.compression.name());
    client.put(ProducerConfig.BATCH_SIZE_CONFIG, BATCH_BYTES);
    // Full batches and the default level of zstd give Kafka fewer bytes than the shims' settings,
    // and the flush below sends the last one.
    client.put(ProducerConfig.LINGER_MS_CONFIG, 1_000);
    client.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, messageBytes);
    var failure = new AtomicReference<Exception>();
    try (KafkaCluster.Topic plain = cluster.create(1, messageBytes);
        LineInput lines = new LineInput(log.file())) {
      var producer =
          new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
      try {
        for (byte[] line = lines.next();
            line != null && failure.get() == null;
            line = lines.next()) {
          byte[] value = Arrays.copyOf(line, line.length - 1);
          var unused =
              producer.send(
                  new ProducerRecord<>(plain.name(), value),
                  (metadata, problem) -> failure.compareAndSet(null, problem));
        }
        producer.flush();
        if (failure.get() != null) {
          throw new IOException("Cannot write to topic " + plain.name(), failure.get());
        }
        return ClientBytes.sent(producer.metrics());
      } finally {
        producer.close(Duration.ZERO);
      }
    }
  }
}
