package io.picsou.runner;

/** The state of a connector's only task. */
public enum ConnectorState {
  /** The task is running, or waiting for work. */
  RUNNING,
  /** The task has failed, and is not restarted automatically. */
  FAILED
}
