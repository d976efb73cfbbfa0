package io.picsou.connect.sink;

/**
 * The Connect task of {@link FileSinkConnector}. It runs one {@link FileSinkTask} for each assigned
 * partition.
 */
public final class FileSinkTasks extends ApplierSinkTasks {
  /** Called by the worker. */
  public FileSinkTasks() {
    super(replicas -> new FileSinkTask(replicas, System::nanoTime));
  }
}
