package io.picsou.connect.sink;

/** Runs one {@link RsmSinkTask} for each assigned partition. */
public final class RsmSinkTasks extends ApplierSinkTasks {
  /** Called by the worker. */
  public RsmSinkTasks() {
    super(RsmSinkTask::new);
  }
}
