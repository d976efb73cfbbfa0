package io.picsou.transport.metrics;

import io.picsou.transport.internal.metrics.JmxMetrics;
import java.util.List;

/**
 * Publishes metrics as MBeans.
 *
 * @deprecated Endpoints and tasks register their own MBeans. Use {@code javax.management} for other
 *     metrics.
 */
@Deprecated
public final class JmxBean extends JmxMetrics implements Shown {
  @SuppressWarnings("UnusedMethod") // the released type has no public constructor
  private JmxBean(MetricGroup group) {
    super(group);
  }

  /** Publishes metrics until the result is closed. */
  public static Shown show(List<Figures> all) {
    return register(all.stream().map(Figures::group).toList())::close;
  }
}
