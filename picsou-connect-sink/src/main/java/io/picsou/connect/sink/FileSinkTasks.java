package io.picsou.connect.sink;

/** Runs one {@link FileSinkTask} for each assigned partition. */
public final class FileSinkTasks extends ApplierSinkTasks {
  /** Called by the worker. */
  public FileSinkTasks() {
    super(replicas -> new FileSinkTask(replicas, System::nanoTime));
  }
}
