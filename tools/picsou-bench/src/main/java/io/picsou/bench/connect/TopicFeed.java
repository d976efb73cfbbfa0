package io.picsou.bench.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.EntryHeaders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes a log to every partition of a topic, in the record format that one system reads. Not
 * thread-safe.
 */
final class TopicFeed implements AutoCloseable {
  /** The name of the log, for the header {@code picsou.rsm}. */
  static final String LOG = "log";

  private static final int PACKED_BYTES = 512_000;
  private static final int BATCH_BYTES = 327_680;

  /**
   * A fetch response ends with a partial batch, which the consumer discards and fetches again.
   * Small batches keep MirrorMaker 2 from wasting a limited link on that.
   */
  private static final int LIMITED_BATCH_BYTES = 32_768;

  private static final long SEED = 1;

  private final Replicator system;
  private final String topic;
  private final int partitions;
  private final byte[] payload;
  private final Producer<byte[], byte[]> producer;
  private long sequence;
  private volatile Exception failure;

  TopicFeed(
      Replicator system, Topology topology, String bootstrap, String topic, int payloadBytes) {
    this(
        system,
        producer(system, topology, bootstrap),
        topic,
        system.partitions(topology),
        payloadBytes);
  }

  TopicFeed(
      Replicator system,
      Producer<byte[], byte[]> producer,
      String topic,
      int partitions,
      int payloadBytes) {
    this.system = system;
    this.topic = topic;
    this.partitions = partitions;
    this.payload = new byte[payloadBytes];
    new Random(SEED).nextBytes(payload);
    this.producer = producer;
  }

  /**
   * The producer has only one request in flight. A broker may reject the first batch because it
   * does not lead the new topic yet, and accept the second. It would then reject every retry of the
   * first.
   */
  private static Producer<byte[], byte[]> producer(
      Replicator system, Topology topology, String bootstrap) {
    boolean fetchedOverLimitedLink = system == Replicator.MIRRORMAKER && topology.pairMbit() > 0;
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "batch.size",
            fetchedOverLimitedLink ? LIMITED_BATCH_BYTES : BATCH_BYTES,
            "max.request.size",
            16 << 20,
            "max.in.flight.requests.per.connection",
            1);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /**
   * Writes entries as fast as possible, and waits until the broker has them.
   *
   * @throws IOException if the broker has rejected one
   */
  void send(long entries) throws IOException {
    int encodedBytes = EntryCodec.OVERHEAD_BYTES + payload.length;
    int perRecord = system == Replicator.PACKED ? Math.max(1, PACKED_BYTES / encodedBytes) : 1;
    for (long left = entries; left > 0; left -= perRecord) {
      int count = (int) Math.min(left, perRecord);
      if (count == 1) {
        sendEntry();
      } else {
        sendPacked(count, encodedBytes);
      }
    }
    flush();
  }

  /** Writes entries at a steady rate, one in each record, and waits until the broker has them. */
  void sendAtRate(int perSecond, long entries) throws IOException, InterruptedException {
    long start = System.nanoTime();
    for (long i = 0; i < entries; i++) {
      long due = start + i * TimeUnit.SECONDS.toNanos(1) / perSecond;
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      sendEntry();
    }
    flush();
  }

  private void sendEntry() {
    sequence++;
    sendToAllPartitions(payload, EntryHeaders.SEQUENCE);
  }

  private void sendPacked(int count, int encodedBytes) {
    ByteBuffer entries = ByteBuffer.allocate(count * encodedBytes);
    for (int i = 0; i < count; i++) {
      EntryCodec.encode(++sequence, payload, 0, payload.length, entries);
    }
    sendToAllPartitions(entries.array(), EntryHeaders.FRAME);
  }

  private void sendToAllPartitions(byte[] value, String sequenceHeader) {
    for (int partition = 0; partition < partitions; partition++) {
      ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, partition, null, value);
      if (system != Replicator.MIRRORMAKER) {
        record.headers().add(sequenceHeader, Long.toString(sequence).getBytes(UTF_8));
        record.headers().add(EntryHeaders.RSM, LOG.getBytes(UTF_8));
      }
      // The callback reports failures, so the future is not needed.
      var unused = producer.send(record, this::recordFailure);
    }
  }

  private void recordFailure(RecordMetadata metadata, Exception exception) {
    if (exception != null) {
      failure = exception;
    }
  }

  private void flush() throws IOException {
    producer.flush();
    if (failure != null) {
      throw new IOException("topic " + topic + " could not be filled", failure);
    }
  }

  /** Does not wait for unsent records, which exist only if the round has failed. */
  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
