package io.picsou.bench.embedded;

/**
 * What a connector's one task is doing.
 *
 * @deprecated use {@link io.picsou.runner.ConnectorState}
 */
@Deprecated
public enum ConnectorState {
  /** The task is running, and may be idle. */
  RUNNING,
  /** The task has stopped with an error, and does not restart by itself. */
  FAILED
}
