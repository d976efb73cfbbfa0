package io.picsou.connect.source.internal.monitor;

import io.picsou.transport.metrics.Shown;
import io.picsou.transport.metrics.TaskMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.connect.source.SourceTaskContext;

/** Knows how far a log was read, and shows it. The task's thread tells it; any thread may ask. */
public final class SourceTaskMetrics {
  /**
   * What every source of a log shows.
   *
   * @param lastEntry the last entry that was read
   * @param secondsSinceSuccess since the log last gave an answer, be it without a new entry
   */
  private record Source(long lastEntry, double secondsSinceSuccess) {}

  private Shown shown = Shown.NOTHING;
  private volatile long last;
  private volatile long successNanos = System.nanoTime();

  /**
   * Begins to show it.
   *
   * @param partition that of the topic
   * @param after the last entry that was read before
   * @param more what only this kind of source knows
   */
  public void start(
      SourceTaskContext context,
      Map<String, String> props,
      int partition,
      long after,
      List<Supplier<? extends Record>> more) {
    last = after;
    List<Supplier<? extends Record>> all = new ArrayList<>(more);
    all.add(0, this::figures);
    shown = TaskMetrics.show("source", props, partition, SourceTaskContext.class, context, all);
  }

  /** The log has given an answer; everything up to a sequence was read. */
  public void succeeded(long sequence) {
    last = sequence;
    successNanos = System.nanoTime();
  }

  public long last() {
    return last;
  }

  private Source figures() {
    return new Source(last, (System.nanoTime() - successNanos) / 1e9);
  }

  public void close() {
    shown.close();
  }
}
