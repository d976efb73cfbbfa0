package io.picsou.transport.metrics;

/**
 * A registration of metrics. They are published until it is closed.
 *
 * @deprecated Only deprecated methods return this type. Endpoints and tasks register their own
 *     metrics.
 */
@Deprecated
public interface Shown extends AutoCloseable {
  /** A registration without metrics. */
  Shown NOTHING = () -> {};

  @Override
  void close();
}
