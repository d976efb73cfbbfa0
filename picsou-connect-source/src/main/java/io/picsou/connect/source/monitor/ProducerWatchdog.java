package io.picsou.connect.source.monitor;

import io.picsou.common.connect.FailureCode;
import io.picsou.common.connect.RecordSettings;
import io.picsou.connect.source.monitor.ProducerProbe.State;
import io.picsou.transport.StallMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports why Kafka does not acknowledge a task's records, and fails the task if only an operator
 * can fix that. Connect configures its producers to block and retry for ever, so the task would
 * stay RUNNING. A blocked thread does not poll, so {@link WorkerThread} interrupts it if worker
 * inspection is enabled. Thread-safe.
 */
public final class ProducerWatchdog implements AutoCloseable {
  /** The task is stalled if records are pending and none is acknowledged for this long. */
  static final Duration STALL_THRESHOLD = Duration.ofSeconds(10);

  /** How long a cause must have been observed without a break before the task fails. */
  static final Duration CONFIRMATION = Duration.ofSeconds(10);

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  /** A producer that lacks metadata requests it at least once a second. */
  private static final double FRESH_METADATA_SECONDS = 3;

  private static final Logger LOG = LoggerFactory.getLogger(ProducerWatchdog.class);

  private enum Cause {
    MISSING_PARTITION(
        "Kafka answers, but has no such partition. Create the topic with one partition for each"
            + " replica, or add partitions to it."),
    BATCH_TOO_LARGE(
        "the broker rejects its batches as too large. Raise max.message.bytes of the topic, or"
            + " lower producer.override.batch.size (producer.batch.size of the worker) below it."),
    NO_CONNECTION("the worker's producer has no connection to Kafka. Check the brokers."),
    NOT_ACKNOWLEDGED(
        "Kafka does not acknowledge them. Check that the topic was not deleted, and that the"
            + " partition has a leader and"
            + " min.insync.replicas replicas in sync.");

    private final String text;

    Cause(String text) {
      this.text = text;
    }
  }

  /** Returns the next records of a task. */
  public interface Poll {
    List<SourceRecord> next() throws InterruptedException;
  }

  private final String where;
  private final long stallNanos;
  private final boolean hasTransformations;
  private final StallMetrics metrics;
  private final Supplier<State> probe;
  private final WorkerThread worker;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicLong polled = new AtomicLong();
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicBoolean hasPolled = new AtomicBoolean();
  private volatile String failure;
  private long seenAcknowledged = -1;
  private long progressNanos;
  private long splits = -1;
  private Cause cause;
  private long causeNanos;
  private long warnedNanos;
  private boolean interrupted;

  ProducerWatchdog(
      SourceTaskContext context,
      Map<String, String> settings,
      int partition,
      boolean inspection,
      Supplier<State> probe) {
    this.where =
        "partition %s of topic %s".formatted(partition, settings.get(RecordSettings.TOPIC));
    this.metrics = new StallMetrics(settings, partition, SourceTaskContext.class, context);
    this.probe = probe;
    this.hasTransformations = RecordSettings.hasTransformations(settings);
    this.worker = new WorkerThread(inspection);
    this.stallNanos = STALL_THRESHOLD.plus(transactionInterval(settings)).toNanos();
  }

  /** Records in a transaction are acknowledged only when it is committed. */
  private static Duration transactionInterval(Map<String, String> settings) {
    if (!"interval".equalsIgnoreCase(settings.getOrDefault("transaction.boundary", "").trim())) {
      return Duration.ZERO;
    }
    String millis = settings.getOrDefault("transaction.boundary.interval.ms", "60000");
    return Duration.ofMillis(Long.parseLong(millis.strip()));
  }

  /** Starts monitoring a task. The task's number is also its partition. */
  public static ProducerWatchdog start(
      SourceTaskContext context, Map<String, String> settings, int task, boolean inspection) {
    ProducerWatchdog watchdog =
        new ProducerWatchdog(
            context, settings, task, inspection, new ProducerProbe(settings, task)::observe);
    Thread thread = new Thread(watchdog::run, "picsou-producer-watchdog");
    thread.setDaemon(true);
    thread.start();
    return watchdog;
  }

  private void run() {
    try {
      while (!closed.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        check(System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Polls the task on the worker's thread, and counts the records.
   *
   * @throws ConnectException with the remedy, if the producer is permanently stuck
   */
  public List<SourceRecord> poll(Poll task) throws InterruptedException {
    worker.register();
    hasPolled.set(true);
    throwFailure();
    try {
      List<SourceRecord> records = task.next();
      polled.addAndGet(records.size());
      return records;
    } catch (InterruptedException e) {
      throwFailure(); // the worker would treat an InterruptedException as a normal stop
      throw e;
    }
  }

  private void throwFailure() {
    if (failure != null) {
      throw new ConnectException(failure);
    }
  }

  /** Kafka has acknowledged a record, or a transformation has dropped it. */
  public void acknowledged() {
    acknowledged.incrementAndGet();
  }

  /**
   * Whether transformations may have dropped all pending records, because the producer is not known
   * to hold any. With exactly-once support, the worker reports those only with the next record that
   * it sends.
   */
  public boolean mayAwaitOnlyDroppedRecords() {
    if (!hasTransformations) {
      return false;
    }
    State producer = probe.get();
    return producer.empty() || Double.isNaN(producer.metadataAge());
  }

  synchronized void check(long nowNanos) {
    if (closed.getCount() == 0) {
      return;
    }
    long count = acknowledged.get();
    if (failure != null && !interrupted) {
      interrupted = worker.interruptIfInProducer();
    }
    // A worker that still polls is not blocked in its producer.
    boolean isPolling = hasPolled.getAndSet(false);
    if (count != seenAcknowledged
        || count >= polled.get()
        || (isPolling && hasTransformations && probe.get().empty())) {
      progress(count, nowNanos);
    } else if (nowNanos - progressNanos >= stallNanos) {
      stalled(diagnose(probe.get()), nowNanos);
    }
  }

  private void progress(long count, long nowNanos) {
    if (cause != null) {
      LOG.info("Records reach {} again", where);
      metrics.update(null, Duration.ZERO);
    }
    seenAcknowledged = count;
    progressNanos = nowNanos;
    cause = null;
    splits = -1;
  }

  private Cause diagnose(State producer) {
    boolean rejected = splits >= 0 && producer.splits() > splits;
    splits = producer.splits();
    if (rejected) {
      return Cause.BATCH_TOO_LARGE;
    }
    // A producer accepts no record for a partition that it does not know. Its buffer is then empty,
    // unless the topic was deleted during a write.
    if (producer.metadataAge() < FRESH_METADATA_SECONDS
        && (producer.empty() || worker.awaitsMetadata())) {
      return Cause.MISSING_PARTITION;
    }
    boolean known = !Double.isNaN(producer.metadataAge());
    return known && !producer.connected() ? Cause.NO_CONNECTION : Cause.NOT_ACKNOWLEDGED;
  }

  private void stalled(Cause current, long nowNanos) {
    Duration waited = Duration.ofNanos(nowNanos - progressNanos);
    String reason = "records do not reach " + where + ": " + current.text;
    boolean shouldWarn = cause == null || nowNanos - warnedNanos >= WARNING_INTERVAL.toNanos();
    if (current != cause) {
      cause = current;
      causeNanos = nowNanos;
    }
    metrics.update(reason, waited);
    if (failure == null && nowNanos - causeNanos >= CONFIRMATION.toNanos() && isFatal(current)) {
      String message = "For %s s, %s Then restart the task.".formatted(waited.toSeconds(), reason);
      failure =
          current == Cause.MISSING_PARTITION
              ? FailureCode.MISSING_PARTITION.addTo(message)
              : message;
      LOG.error("{}", failure);
    } else if (shouldWarn) {
      warnedNanos = nowNanos;
      LOG.warn("For {} s, {}", waited.toSeconds(), reason);
    }
  }

  /**
   * A missing partition is fatal only if the interrupt can fail the task at once. Otherwise the
   * next poll would fail it just when the partition has appeared.
   */
  private boolean isFatal(Cause current) {
    return current == Cause.BATCH_TOO_LARGE
        || (current == Cause.MISSING_PARTITION && worker.awaitsMetadata());
  }

  /** Once this has returned, the worker's thread is never interrupted. Other tasks may reuse it. */
  @Override
  public synchronized void close() {
    closed.countDown();
    metrics.close();
  }
}
