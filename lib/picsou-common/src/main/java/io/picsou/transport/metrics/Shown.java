package io.picsou.transport.metrics;

/** Figures that are shown until this is closed. */
public interface Shown extends AutoCloseable {
  /** Nothing is shown. */
  Shown NOTHING = () -> {};

  @Override
  void close();
}
