package io.picsou.common.metrics;

/** A registration of metrics. They are published until it is closed. */
public interface MetricRegistration extends AutoCloseable {
  /** A registration without metrics. */
  MetricRegistration NONE = () -> {};

  @Override
  void close();
}
