package io.picsou.connect.sink.topic;

import io.picsou.common.connect.TopicHead;
import io.picsou.common.metrics.Backlog;
import io.picsou.common.metrics.Lag;
import io.picsou.common.metrics.MetricRegistration;
import io.picsou.common.metrics.TaskMetrics;
import io.picsou.transport.StallMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Tracks and publishes how far a sink lags behind its topic. The task's thread updates the metrics,
 * and any thread may read them.
 */
public final class SinkTaskMetrics {
  /**
   * The metrics of a sink. The component names are the published metric names.
   *
   * @param lastEntry all entries up to this one are durable at the destination
   * @param lagEntries the number of later entries, including unread records in the topic
   * @param lagSeconds the age of the oldest entry that was read but is not durable yet
   * @param secondsSinceSuccess the time since the destination last made progress or was up to date
   */
  private record Sink(
      long lastEntry, long lagEntries, double lagSeconds, double secondsSinceSuccess) {}

  /** A task is reported as stalled after this time without progress. */
  public static final Duration STALL_THRESHOLD = Duration.ofSeconds(30);

  private final LongSupplier nanoTime;
  private SinkTaskContext context;
  private Map<String, String> settings;
  private ConsumerLag consumerLag;
  private String topic;
  private List<Supplier<? extends Record>> taskMetrics;
  private volatile MetricRegistration registration = MetricRegistration.NONE;
  private volatile StallMetrics stall;
  private volatile Backlog backlog;
  private volatile long durable;
  private volatile long successNanos;
  private boolean hasProblem;
  private long problemNanos;

  public SinkTaskMetrics(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Prepares the common metrics, and additional ones of this kind of sink. */
  public void start(
      SinkTaskContext worker, Map<String, String> props, List<Supplier<? extends Record>> more) {
    taskMetrics = more;
    context = worker;
    settings = props;
  }

  /** Starts publishing the metrics of a newly assigned partition. */
  public void open(TopicPartition partition) {
    close();
    backlog = null;
    durable = 0;
    successNanos = nanoTime.getAsLong();
    stall = new StallMetrics(settings, partition.partition(), SinkTaskContext.class, context);
    topic = partition.topic();
    consumerLag = new ConsumerLag(settings, partition);
    List<Supplier<? extends Record>> metrics = new ArrayList<>(List.of(this::snapshot));
    metrics.addAll(taskMetrics);
    registration =
        TaskMetrics.register(
            "sink", settings, partition.partition(), SinkTaskContext.class, context, metrics);
  }

  /**
   * Records that a batch was read from the topic.
   *
   * @param before the last entry that the destination had accepted before this batch
   * @param last the last entry of the batch
   */
  public void recordsRead(Collection<SinkRecord> records, long before, long last) {
    if (records.isEmpty()) {
      return;
    }
    if (backlog == null) {
      durable = Math.max(durable, before);
      backlog = new Backlog(durable);
    }
    Long time = records.iterator().next().timestamp();
    long millis = time == null ? System.currentTimeMillis() : time;
    backlog.reached(last, 0, durable, TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** Records that all entries up to the sequence number are durable. */
  public void succeeded(long sequence) {
    durable = sequence;
    successNanos = nanoTime.getAsLong();
  }

  /** Records a failed write. It is reported as a stall after {@link #STALL_THRESHOLD}. */
  public void failed(String reason) {
    if (nanoTime.getAsLong() - successNanos >= STALL_THRESHOLD.toNanos()) {
      setStallReason(reason);
    }
  }

  /**
   * Publishes a stall at an entry that the partition lacks. Later entries are not durable, even if
   * they were read.
   */
  public void lacks(long entry, String reason) {
    durable = entry - 1;
    setStallReason(reason);
  }

  /** Publishes why the task makes no progress. Null clears the stall. */
  public void setStallReason(String reason) {
    if (stall != null) {
      stall.update(reason, Duration.ofNanos(nanoTime.getAsLong() - successNanos));
    }
  }

  /**
   * Publishes a problem that lasts although the task makes progress, for as long as it has had one.
   * Null clears it.
   */
  public void setProblem(String problem) {
    long now = nanoTime.getAsLong();
    problemNanos = hasProblem ? problemNanos : now;
    hasProblem = problem != null;
    if (stall != null) {
      stall.update(problem, Duration.ofNanos(now - problemNanos));
    }
  }

  /** Returns the entry up to which all are durable at the destination. */
  public long durable() {
    return durable;
  }

  /** Records that there is nothing to write yet, which counts as success. */
  public void idle() {
    successNanos = nanoTime.getAsLong();
  }

  /**
   * Like {@link #succeeded}, but only if the sequence number has advanced or no entries are
   * pending.
   */
  public void acknowledged(long sequence, long last) {
    if (sequence > durable || sequence >= last) {
      succeeded(sequence);
    }
  }

  private Sink snapshot() {
    Backlog known = backlog;
    long now = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    Lag lag = known == null ? new Lag(0, 0, 0) : known.behind(durable, now);
    double idle = (nanoTime.getAsLong() - successNanos) / 1e9;
    long entries = lag.lagEntries() + consumerLag.records();
    if (lag.lagEntries() > 0) {
      // While entries wait, the consumer may be paused, and then its lag stands still.
      entries = Math.max(entries, TopicHead.read(topic, settings) - durable);
    }
    return new Sink(durable, entries, lag.lagSeconds(), idle);
  }

  /** Stops publishing, because the partition is revoked or the task stops. */
  public void close() {
    if (stall != null) {
      stall.close();
    }
    registration.close();
    registration = MetricRegistration.NONE;
  }
}
