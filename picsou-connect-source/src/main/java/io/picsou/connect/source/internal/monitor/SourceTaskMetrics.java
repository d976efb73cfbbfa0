package io.picsou.connect.source.internal.monitor;

import io.picsou.transport.metrics.Shown;
import io.picsou.transport.metrics.TaskMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * Tracks and publishes how far a log has been read. The task's thread updates the metrics, and any
 * thread may read them.
 */
public final class SourceTaskMetrics {
  /**
   * The metrics of a source. The component names are the published metric names.
   *
   * @param lastEntry the last entry that was read
   * @param secondsSinceSuccess the time since the last successful read, even if it had no entries
   */
  private record Source(long lastEntry, double secondsSinceSuccess) {}

  private Shown registration = Shown.NOTHING;
  private volatile long last;
  private volatile long successNanos = System.nanoTime();

  /**
   * Starts publishing the metrics.
   *
   * @param partition the topic partition that the task writes
   * @param after the last entry that was read before the task started
   * @param taskMetrics additional metrics of this kind of source
   */
  public void start(
      SourceTaskContext context,
      Map<String, String> props,
      int partition,
      long after,
      List<Supplier<? extends Record>> taskMetrics) {
    last = after;
    List<Supplier<? extends Record>> all = new ArrayList<>(taskMetrics);
    all.add(0, this::snapshot);
    registration =
        TaskMetrics.show("source", props, partition, SourceTaskContext.class, context, all);
  }

  /** Records a successful read. All entries up to the sequence number have been read. */
  public void succeeded(long sequence) {
    last = sequence;
    successNanos = System.nanoTime();
  }

  public long last() {
    return last;
  }

  private Source snapshot() {
    return new Source(last, (System.nanoTime() - successNanos) / 1e9);
  }

  public void close() {
    registration.close();
  }
}
