package io.picsou.baseline.kafka;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.file.FileLogReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One sender of the Kafka baseline. It publishes its share of the log with acks=all and
 * idempotence. Its share are the entries of its {@link Partitions partitions}. It resumes after the
 * last record in each of them, so a restart loses nothing. See docs/kafka-baseline.md.
 *
 * <p>It runs on its own thread. All methods are thread-safe.
 */
public final class ProducerShim implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerShim.class);
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  /** The size of the batch header and the record header, for a batch with one record. */
  private static final int RECORD_OVERHEAD_BYTES = 100;

  private final Producer<byte[], byte[]> producer;
  private final CommittedLogReader reader;
  private final Publisher publisher;
  private final ShimThread thread;

  private ProducerShim(
      ProducerSettings settings,
      Producer<byte[], byte[]> producer,
      CommittedLogReader reader,
      Publisher publisher) {
    this.producer = producer;
    this.reader = reader;
    this.publisher = publisher;
    this.thread =
        new ShimThread(
            "kafka-producer-shim-" + settings.replica(),
            () -> publisher.step(POLL_TIMEOUT),
            this::finish);
  }

  /**
   * Checks the topic, creates it if necessary, and starts after the last published entries.
   *
   * @throws ShimException if Kafka does not respond in time, or the topic does not match the
   *     settings or the log
   */
  public static ProducerShim start(ProducerSettings settings, LogOpener source)
      throws InterruptedException {
    CommonSettings common = settings.common();
    int maxMessage = Topics.prepare(common).orElse(Integer.MAX_VALUE);
    Map<Integer, Optional<ByteBuffer>> lastEntries = lastEntries(common, settings.replica());
    Map<Integer, Long> published = new HashMap<>();
    lastEntries.forEach((partition, entry) ->
        published.put(partition, entry.map(each -> EntryCodec.sequenceAt(each, 0)).orElse(0L)));
    long last = Collections.max(published.values());
    if (last > 0) {
      LOG.warn(
          "Resuming, because topic {} already has entry {}. To send another log, or to repeat a"
              + " measurement, use a new topic.",
          common.topic(),
          last);
    }
    CommittedLogReader reader = source.open(Collections.min(published.values()));
    try {
      // Other readers verify their own position: etcd by its history, a rotated log by its offset.
      if (reader instanceof FileLogReader
          || (reader instanceof TextLogReader text && text.offsets() == null)) {
        Optional<ByteBuffer> newest =
            lastEntries.values().stream()
                .flatMap(Optional::stream)
                .max(Comparator.comparingLong(each -> EntryCodec.sequenceAt(each, 0)));
        if (newest.isPresent()) {
          requireSameLog(source, newest.get(), common.topic());
        }
      }
    } catch (RuntimeException | InterruptedException e) {
      reader.close();
      throw e;
    }
    Producer<byte[], byte[]> producer = new KafkaProducer<>(settings.client());
    try {
      Publisher publisher =
          new Publisher(producer, reader, common, published, maxMessage - RECORD_OVERHEAD_BYTES);
      ProducerShim shim = new ProducerShim(settings, producer, reader, publisher);
      shim.thread.start();
      return shim;
    } catch (RuntimeException e) {
      producer.close(Duration.ZERO);
      reader.close();
      throw e;
    }
  }

  private static void requireSameLog(LogOpener source, ByteBuffer published, String topic)
      throws InterruptedException {
    long sequence = EntryCodec.sequenceAt(published, 0);
    try (CommittedLogReader reader = source.open(sequence - 1)) {
      Frame own = reader.read(published.remaining(), VERIFY_TIMEOUT);
      if (own == null || !own.slice(sequence, sequence).bytes().equals(published)) {
        throw new ShimException(
            "Entry %s of the log is missing, or differs from the one in topic %s. Put the original file back, or begin with a new topic"
                .formatted(sequence, topic));
      }
    }
  }

  private static Map<Integer, Optional<ByteBuffer>> lastEntries(
      CommonSettings common, int replica) {
    Map<String, Object> client = ConsumerSettings.lookupClient(common);
    try (Consumer<byte[], ByteBuffer> consumer = new KafkaConsumer<>(client)) {
      Map<Integer, Optional<ByteBuffer>> last = new HashMap<>();
      for (TopicPartition each : common.partitionsOf(replica)) {
        last.put(
            each.partition(), PublishedEnd.lastEntry(consumer, each, common.unreachableTimeout()));
      }
      return last;
    } catch (TimeoutException e) {
      throw Topics.unreachable(common, e);
    }
  }

  /** Returns the current counters. */
  public ProducerCounters counters() {
    return publisher.counters();
  }

  /** Returns the time from the first send to the last acknowledgment, ignoring heartbeats. */
  public Duration transferTime() {
    return publisher.transferTime();
  }

  /** Returns the bytes that the Kafka producer has sent, including protocol overhead. */
  public long bytesSent() {
    return ClientBytes.sent(producer.metrics());
  }

  /** Returns the bytes that the Kafka producer has received. */
  public long bytesReceived() {
    return ClientBytes.received(producer.metrics());
  }

  /**
   * Returns true if Kafka has acknowledged all entries that were sent, apart from heartbeats of
   * etcd at their end. A text log must also have been read to its end.
   */
  public boolean drained() {
    return publisher.drained();
  }

  /** Returns a number that changes with the progress of all entries except heartbeats of etcd. */
  public long activity() {
    return publisher.activity();
  }

  /** Returns the error that stopped the shim, or null. */
  public Throwable failure() {
    return thread.failure();
  }

  private void finish() {
    producer.close(thread.failure() == null ? STOP_TIMEOUT : Duration.ZERO);
    if (thread.failure() == null && publisher.failure() != null) {
      throw publisher.failure();
    }
    if (thread.failure() == null) {
      publisher.finish();
    }
  }

  /** Stops reading, and waits up to 10 seconds for outstanding acknowledgments. */
  @Override
  public void close() {
    thread.stop(STOP_TIMEOUT.multipliedBy(2));
    reader.close();
  }
}
