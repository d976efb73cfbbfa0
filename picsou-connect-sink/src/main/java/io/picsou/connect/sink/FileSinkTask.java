package io.picsou.connect.sink;

import io.picsou.common.connect.TaskHost;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileConfig;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.AbstractConfig;

/** Appends to a log or a text file. */
public final class FileSinkTask extends ApplierSinkTask {
  private MisplacedCopy misplaced;
  private RepairGuard repairs;
  private boolean hasRequestedCommit;
  private long checkpointed;

  /** Called by the worker. */
  public FileSinkTask() {
    this(0, System::nanoTime);
  }

  FileSinkTask(int replicas, LongSupplier nanoTime) {
    super(FileSinkConnector.SETTINGS, replicas, nanoTime);
  }

  @Override
  void prepare(AbstractConfig config, String rsm) {
    Path copy = new FileConfig(config).path();
    misplaced = new MisplacedCopy(copy);
    repairs = new RepairGuard(copy, config.getString(FileConfig.FORMAT).equals("lines"));
  }

  @Override
  EntryApplier open(AbstractConfig config, String rsm) {
    misplaced.check(resumesInWorker());
    return repairs.open(new FileConfig(config)::openApplier);
  }

  @Override
  void onClosed(RuntimeException failure) {
    repairs.onClosed(failure);
  }

  @Override
  boolean comparesRepeats() {
    return true;
  }

  @Override
  void afterBatch() {
    long durable = durable().orElse(0);
    if (durable != checkpointed) {
      checkpointed = durable;
      repairs.onCheckpoint();
    }
    // The first entries are committed at once, because only an offset shows a later task that a
    // copy exists.
    if (!hasRequestedCommit && durable > 0) {
      hasRequestedCommit = true;
      context.requestCommit();
    }
  }

  @Override
  Optional<String> remedyWhileWaiting(RsmException failure) {
    if (failure instanceof RepairGuard.UnfinishedException) {
      return Optional.of("See docs/connectors/log-format.md#repairing-a-copy");
    }
    return failure.retriable() && failure.getCause() instanceof FileSystemException
        ? Optional.of("Its directory must exist and be writable. " + TaskHost.RULE)
        : super.remedyWhileWaiting(failure);
  }

  @Override
  String targetProblem() {
    return misplaced.problem();
  }
}
