package io.picsou.lab.bench.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.lab.bench.workload.Payloads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes a log to the source topic of one system. The producer's settings are the same for all
 * systems. Not thread-safe.
 */
final class TopicFeed implements AutoCloseable {
  /** The name of the log, for the header {@code picsou.rsm}. */
  static final String LOG = "log";

  private static final int BATCH_BYTES = 327_680;

  /**
   * A fetch response ends with a partial batch, which the consumer discards and fetches again.
   * Small batches keep MirrorMaker 2 from wasting a limited link on that, if they are not
   * compressed.
   */
  private static final int LIMITED_BATCH_BYTES = 32_768;

  /** Batches are larger than that only if a fetch still has this many. */
  private static final int BATCHES_PER_FETCH = 128;

  /**
   * The payload in each compressed batch of a backlog, which is the size of zstd's window at
   * Kafka's default level. The feed ends these batches itself, because {@code batch.size} applies
   * to an estimate of the compressed size that changes from batch to batch.
   */
  private static final int COMPRESSED_BATCH_BYTES = 2 << 20;

  /** Long enough to fill every batch of a backlog. */
  private static final int BACKLOG_LINGER_MILLIS = 1_000;

  /** The size of the records of a source with {@code records.packed=true}. */
  private static final int PACKED_BYTES = 512_000;

  private final Replicator system;
  private final String topic;
  private final int partitions;
  private final Payloads payloads;
  private final Producer<byte[], byte[]> producer;
  private final List<Entry> unpacked = new ArrayList<>();
  private long unpackedBytes;
  private long sequence;
  private volatile Exception failure;

  TopicFeed(Replicator system, Topology topology, String bootstrap, String topic, Load load) {
    this(
        system,
        new KafkaProducer<>(
            settings(topology, bootstrap, load),
            new ByteArraySerializer(),
            new ByteArraySerializer()),
        topic,
        system.partitions(topology),
        load.payloads());
  }

  TopicFeed(
      Replicator system,
      Producer<byte[], byte[]> producer,
      String topic,
      int partitions,
      Payloads payloads) {
    this.system = system;
    this.topic = topic;
    this.partitions = partitions;
    this.payloads = payloads;
    this.producer = producer;
  }

  /**
   * The producer has only one request in flight. A broker may reject the first batch because it
   * does not lead the new topic yet, and accept the second. It would then reject every retry of the
   * first.
   */
  static Map<String, Object> settings(Topology topology, String bootstrap, Load load) {
    boolean compressed = load.payloads().history();
    long share = topology.fetchBytes(Replicator.MAX_REMOTE_FETCH_BYTES) / BATCHES_PER_FETCH;
    int plainBatchBytes = (int) Math.max(LIMITED_BATCH_BYTES, Math.min(BATCH_BYTES, share));
    int compressedBatchBytes = load.isBacklog() ? 2 * COMPRESSED_BATCH_BYTES : BATCH_BYTES;
    return Map.of(
        "bootstrap.servers",
        bootstrap,
        "compression.type",
        compressed ? "zstd" : "none",
        "batch.size",
        compressed ? compressedBatchBytes : plainBatchBytes,
        "linger.ms",
        load.isBacklog() ? BACKLOG_LINGER_MILLIS : load.lingerMillis(),
        "max.request.size",
        16 << 20,
        "max.in.flight.requests.per.connection",
        1);
  }

  /**
   * Writes entries as fast as possible, and waits until the broker has them. If the partitions
   * share the log, each gets consecutive entries, because those compress best.
   *
   * @throws IOException if the broker has rejected one
   */
  void send(long entries) throws IOException {
    long share = (entries + partitions - 1) / partitions;
    long inBatch = 0;
    for (long i = 0; i < entries; i++) {
      inBatch += sendEntry((int) (i / share));
      boolean endsShare = system.isMirrorMaker() && (i + 1) % share == 0;
      if (payloads.history() && (inBatch >= COMPRESSED_BATCH_BYTES || endsShare)) {
        flush();
        inBatch = 0;
      }
    }
    flush();
  }

  /**
   * Writes entries at a steady rate, and waits until the broker has them.
   *
   * @return the millisecond at which each sequence was passed to the producer, so that latencies
   *     include its linger
   */
  NavigableMap<Long, Long> sendAtRate(int perSecond, long entries)
      throws IOException, InterruptedException {
    NavigableMap<Long, Long> times = new TreeMap<>();
    long start = System.nanoTime();
    for (long i = 0; i < entries; i++) {
      long due = start + i * TimeUnit.SECONDS.toNanos(1) / perSecond;
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      times.put(sequence + 1, System.currentTimeMillis());
      sendEntry((int) (i % partitions));
      pack();
    }
    flush();
    return times;
  }

  /**
   * Writes the next entry, and returns the size of its payload.
   *
   * @param partition applies to MirrorMaker 2. Picsou's replicas need the entry in all partitions
   */
  private int sendEntry(int partition) {
    byte[] payload = payloads.of(++sequence);
    if (system.isPacked()) {
      Entry entry = Entry.of(sequence, payload);
      if (unpackedBytes + EntryCodec.encodedBytes(entry) > PACKED_BYTES) {
        pack();
      }
      unpacked.add(entry);
      unpackedBytes += EntryCodec.encodedBytes(entry);
    } else if (system.isMirrorMaker()) {
      sendRecord(new ProducerRecord<>(topic, partition, null, payload));
    } else {
      sendToAllPartitions(payload, EntryHeaders.SEQUENCE, sequence);
    }
    return payload.length;
  }

  /** Writes the collected entries as one record. */
  private void pack() {
    if (!unpacked.isEmpty()) {
      Frame frame = Frame.of(unpacked);
      byte[] value = new byte[frame.sizeBytes()];
      frame.bytes().get(value);
      sendToAllPartitions(value, EntryHeaders.FRAME, frame.last());
      unpacked.clear();
      unpackedBytes = 0;
    }
  }

  private void sendToAllPartitions(byte[] value, String header, long last) {
    for (int replica = 0; replica < partitions; replica++) {
      ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, replica, null, value);
      record.headers().add(header, Long.toString(last).getBytes(UTF_8));
      record.headers().add(EntryHeaders.RSM, LOG.getBytes(UTF_8));
      sendRecord(record);
    }
  }

  private void sendRecord(ProducerRecord<byte[], byte[]> record) {
    // The callback reports failures, so the future is not needed.
    var unused = producer.send(record, this::recordFailure);
  }

  private void recordFailure(RecordMetadata metadata, Exception exception) {
    if (exception != null) {
      failure = exception;
    }
  }

  private void flush() throws IOException {
    pack();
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
