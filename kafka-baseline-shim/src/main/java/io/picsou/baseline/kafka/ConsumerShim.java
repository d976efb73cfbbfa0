package io.picsou.baseline.kafka;

import io.picsou.rsm.EntryApplier;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/**
 * One receiver of the Kafka baseline. It reads all partitions, restores the order of the log, and
 * applies it to a target. It resumes after the last entry in the target, so a restart neither loses
 * nor repeats an entry. See docs/kafka-baseline.md.
 *
 * <p>It calls the target on its own thread. All methods are thread-safe.
 */
public final class ConsumerShim implements AutoCloseable {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final Consumer<byte[], ByteBuffer> consumer;
  private final EntryApplier target;
  private final OrderedReader reader;
  private final ShimThread thread;

  private ConsumerShim(
      Consumer<byte[], ByteBuffer> consumer, EntryApplier target, OrderedReader reader) {
    this.consumer = consumer;
    this.target = target;
    this.reader = reader;
    this.thread =
        new ShimThread("kafka-consumer-shim", () -> reader.step(POLL_TIMEOUT), this::finish);
  }

  /**
   * Checks the topic, creates it if necessary, and starts after the last entry in the target.
   *
   * @param target the shim takes ownership of it, and closes it
   * @throws ShimException if Kafka does not respond in time, or the topic does not match the
   *     settings. The target is closed in that case too
   */
  public static ConsumerShim start(ConsumerSettings settings, EntryApplier target)
      throws InterruptedException {
    Consumer<byte[], ByteBuffer> consumer = null;
    try {
      Topics.prepare(settings.common());
      consumer = new KafkaConsumer<>(settings.client());
      OrderedReader reader = new OrderedReader(consumer, target, settings);
      reader.begin();
      ConsumerShim shim = new ConsumerShim(consumer, target, reader);
      shim.thread.start();
      return shim;
    } catch (RuntimeException | InterruptedException e) {
      if (consumer != null) {
        consumer.close(Duration.ZERO);
      }
      target.close();
      throw e;
    }
  }

  /** Returns the current counters. */
  public ConsumerCounters counters() {
    return reader.counters();
  }

  /** Returns the time from the first write until the last one was durable, ignoring heartbeats. */
  public Duration transferTime() {
    return reader.transferTime();
  }

  /** Returns a number that changes with the progress of all entries except heartbeats of etcd. */
  public long activity() {
    return reader.activity();
  }

  /** Returns the bytes that the Kafka consumer has received, including protocol overhead. */
  public long bytesReceived() {
    return ClientBytes.received(consumer.metrics());
  }

  /** Returns the error that stopped the shim, or null. */
  public Throwable failure() {
    return thread.failure();
  }

  private void finish() throws InterruptedException {
    try {
      if (thread.failure() == null) {
        reader.finish();
      }
    } finally {
      consumer.close(Duration.ZERO);
      target.close();
    }
  }

  /** Flushes the target, commits the offsets, closes the target and stops. */
  @Override
  public void close() {
    thread.stop(STOP_TIMEOUT);
  }
}
