package io.picsou.bench.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.EntryHeaders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Fills a topic with entries, in the form that a contestant reads. Not thread-safe. */
final class TopicFeed implements AutoCloseable {
  /** The name of the log that the entries are of. */
  static final String LOG = "log";

  private static final int PACKED_BYTES = 512_000;
  private static final long SEED = 1;

  private final Replicator contestant;
  private final String topic;
  private final byte[] payload;
  private final Producer<byte[], byte[]> producer;
  private long sent;
  private volatile Exception failure;

  /**
   * @param bytes the size of each entry's payload
   */
  TopicFeed(Replicator contestant, String bootstrap, String topic, int bytes) {
    this(contestant, producer(bootstrap), topic, bytes);
  }

  TopicFeed(Replicator contestant, Producer<byte[], byte[]> producer, String topic, int bytes) {
    this.contestant = contestant;
    this.topic = topic;
    this.payload = new byte[bytes];
    new Random(SEED).nextBytes(payload);
    this.producer = producer;
  }

  /**
   * It has one request under way at a time: a new topic's broker may refuse the first batch, as it
   * does not lead the topic yet, and take the second. Then it never takes the first one again.
   */
  private static Producer<byte[], byte[]> producer(String bootstrap) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "batch.size",
            327_680,
            "max.request.size",
            16 << 20,
            "max.in.flight.requests.per.connection",
            1);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /**
   * Sends as many entries as told, and waits until the broker has them.
   *
   * @throws IOException if it did not take one of them
   */
  void send(long entries) throws IOException {
    int each = EntryCodec.OVERHEAD_BYTES + payload.length;
    int most = contestant == Replicator.PACKED ? Math.max(1, PACKED_BYTES / each) : 1;
    for (long left = entries; left > 0; ) {
      int count = (int) Math.min(left, most);
      // The callback is told.
      var unused = producer.send(count == 1 ? record() : packed(count, each), this::keepFailure);
      left -= count;
    }
    producer.flush();
    if (failure != null) {
      throw new IOException("topic " + topic + " could not be filled", failure);
    }
  }

  private void keepFailure(RecordMetadata metadata, Exception problem) {
    if (problem != null) {
      failure = problem;
    }
  }

  /** Sends one entry after the other, in steady steps. */
  void trickle(int perSecond, long entries) throws IOException, InterruptedException {
    long start = System.nanoTime();
    for (long i = 0; i < entries; i++) {
      long due = start + i * TimeUnit.SECONDS.toNanos(1) / perSecond;
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      send(1);
    }
  }

  private ProducerRecord<byte[], byte[]> record() {
    sent++;
    ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, 0, null, payload);
    return contestant == Replicator.MIRRORMAKER
        ? record
        : withHeaders(record, EntryHeaders.SEQUENCE);
  }

  private ProducerRecord<byte[], byte[]> packed(int count, int each) {
    ByteBuffer entries = ByteBuffer.allocate(count * each);
    for (int i = 0; i < count; i++) {
      EntryCodec.encode(++sent, payload, 0, payload.length, entries);
    }
    return withHeaders(new ProducerRecord<>(topic, 0, null, entries.array()), EntryHeaders.FRAME);
  }

  private ProducerRecord<byte[], byte[]> withHeaders(
      ProducerRecord<byte[], byte[]> record, String number) {
    record.headers().add(number, Long.toString(sent).getBytes(UTF_8));
    record.headers().add(EntryHeaders.RSM, LOG.getBytes(UTF_8));
    return record;
  }

  @Override
  public void close() {
    producer.close();
  }
}
