package io.picsou.connect.sink;

import io.picsou.connect.config.internal.Placement;
import io.picsou.connect.sink.internal.apply.MisplacedCopy;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileConfig;
import java.nio.file.FileSystemException;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.AbstractConfig;

/** Appends to a log or a text file. */
public final class FileSinkTask extends ApplierSinkTask {
  private MisplacedCopy misplaced;
  private boolean hasRequestedCommit;

  /** Called by the worker. */
  public FileSinkTask() {
    this(System::nanoTime);
  }

  FileSinkTask(LongSupplier nanoTime) {
    super(FileSinkConnector.SETTINGS, nanoTime);
  }

  @Override
  void prepare(AbstractConfig config, String rsm) {
    misplaced = new MisplacedCopy(new FileConfig(config).path());
  }

  @Override
  EntryApplier open(AbstractConfig config, String rsm) {
    misplaced.check(resumesInWorker());
    return new FileConfig(config).openApplier();
  }

  @Override
  boolean comparesRepeats() {
    return true;
  }

  /**
   * Commits the first entries at once, because only an offset shows a later task that a copy
   * exists.
   */
  @Override
  void afterBatch() {
    if (!hasRequestedCommit && durable().orElse(0) > 0) {
      hasRequestedCommit = true;
      context.requestCommit();
    }
  }

  @Override
  String placementRemedy(RsmException failure) {
    return failure.retriable() && failure.getCause() instanceof FileSystemException
        ? "Its directory must exist and be writable. " + Placement.RULE
        : super.placementRemedy(failure);
  }

  @Override
  String targetProblem() {
    return misplaced.problem();
  }
}
