package io.picsou.connect.sink.internal.metrics;

import io.picsou.transport.internal.StallMetrics;
import io.picsou.transport.metrics.Backlog;
import io.picsou.transport.metrics.Lag;
import io.picsou.transport.metrics.Shown;
import io.picsou.transport.metrics.TaskMetrics;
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
 * Knows how far a sink is behind its topic, and shows it. The task's thread tells it; any thread
 * may ask.
 */
public final class SinkTaskMetrics {
  /**
   * What a sink shows.
   *
   * @param lastEntry everything up to this entry is safe where the sink brings it
   * @param lagEntries later entries, those in the topic that were not read yet included
   * @param lagSeconds how long ago the oldest of those that were read came into the topic
   * @param secondsSinceSuccess since the target last took or confirmed something, or had all
   */
  private record Sink(
      long lastEntry, long lagEntries, double lagSeconds, double secondsSinceSuccess) {}

  /** A task is reported as stalled after this time without progress. */
  public static final Duration STALL_THRESHOLD = Duration.ofSeconds(30);

  private final LongSupplier nanoTime;
  private SinkTaskContext context;
  private Map<String, String> settings;
  private ConsumerLag unread;
  private List<Supplier<? extends Record>> taskMetrics = List.of();
  private volatile Shown shown = Shown.NOTHING;
  private volatile StallMetrics stall;
  private volatile Backlog backlog;
  private volatile long safe;
  private volatile long successNanos;

  public SinkTaskMetrics(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Sets the task's own metrics, which are shown with the common ones. Call it before {@link
   * #open}.
   */
  public void add(List<Supplier<? extends Record>> metrics) {
    taskMetrics = metrics;
  }

  public void start(SinkTaskContext worker, Map<String, String> props) {
    context = worker;
    settings = props;
  }

  /** Begins to show how far a partition was brought. */
  public void open(TopicPartition partition) {
    close();
    backlog = null;
    safe = 0;
    successNanos = nanoTime.getAsLong();
    stall = new StallMetrics(settings, partition.partition(), SinkTaskContext.class, context);
    unread = new ConsumerLag(settings, partition);
    List<Supplier<? extends Record>> metrics = new ArrayList<>(List.of(this::figures));
    metrics.addAll(taskMetrics);
    shown =
        TaskMetrics.show(
            "sink", settings, partition.partition(), SinkTaskContext.class, context, metrics);
  }

  /**
   * Records have come.
   *
   * @param before the last entry that the target took before
   * @param last the sequence of the last one
   */
  public void read(Collection<SinkRecord> records, long before, long last) {
    if (records.isEmpty()) {
      return;
    }
    if (backlog == null) {
      safe = Math.max(safe, before);
      backlog = new Backlog(safe);
    }
    Long time = records.iterator().next().timestamp();
    long millis = time == null ? System.currentTimeMillis() : time;
    backlog.reached(last, 0, safe, TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** The target has answered: everything up to a sequence is safe there. */
  public void succeeded(long sequence) {
    safe = sequence;
    successNanos = nanoTime.getAsLong();
  }

  /** The target has not taken what it was given. That is a stall once it lasts. */
  public void failed(String reason) {
    if (nanoTime.getAsLong() - successNanos >= STALL_THRESHOLD.toNanos()) {
      stalled(reason);
    }
  }

  /** Reports why there is no progress; null if there is. */
  public void stalled(String reason) {
    if (stall != null) {
      stall.update(reason, Duration.ofNanos(nanoTime.getAsLong() - successNanos));
    }
  }

  /** Nothing has come yet that the target could take. */
  public void idle() {
    successNanos = nanoTime.getAsLong();
  }

  /** Like {@link #succeeded}, where an answer that brings nothing new is no success. */
  public void confirmed(long sequence, long last) {
    if (sequence > safe || sequence >= last) {
      succeeded(sequence);
    }
  }

  private Sink figures() {
    Backlog known = backlog;
    long now = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    Lag lag = known == null ? new Lag(0, 0, 0) : known.behind(safe, now);
    double idle = (nanoTime.getAsLong() - successNanos) / 1e9;
    return new Sink(safe, lag.lagEntries() + unread.records(), lag.lagSeconds(), idle);
  }

  /** The partition goes elsewhere, or the task ends. */
  public void close() {
    if (stall != null) {
      stall.close();
    }
    shown.close();
    shown = Shown.NOTHING;
  }
}
