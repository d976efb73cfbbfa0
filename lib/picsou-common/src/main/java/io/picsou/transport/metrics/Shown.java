package io.picsou.transport.metrics;

/** A registration of metrics. They are published until it is closed. */
public interface Shown extends AutoCloseable {
  /** A registration without metrics. */
  Shown NOTHING = () -> {};

  @Override
  void close();
}
