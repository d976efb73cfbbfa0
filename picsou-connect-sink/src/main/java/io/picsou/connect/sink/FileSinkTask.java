package io.picsou.connect.sink;

import io.picsou.common.connect.TaskHost;
import io.picsou.common.metrics.MetricRegistration;
import io.picsou.log.FileOffset;
import io.picsou.log.digest.DigestService;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileConfig;
import java.nio.file.FileSystemException;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.AbstractConfig;

/** Appends to a log or a text file. */
public final class FileSinkTask extends ApplierSinkTask {
  private FileConfig file;

  /** Called by the worker. */
  public FileSinkTask() {
    this(0, System::nanoTime);
  }

  FileSinkTask(int replicas, LongSupplier nanoTime) {
    super(FileSinkConnector.SETTINGS, replicas, nanoTime);
  }

  @Override
  SinkTarget newTarget(AbstractConfig config) {
    file = new FileConfig(config);
    return new FileTarget(config);
  }

  @Override
  MetricRegistration offerInspection(Map<String, String> props, int replica) {
    FileConfig copy = file;
    DigestService.Files files = () -> copy.snapshot(FileOffset.after(0), Map.of());
    LongSupplier written = () -> Math.max(taskMetrics.durable(), copy.checkpointedEntry());
    return DigestService.open(props, replica, files, written)::close;
  }

  private final class FileTarget implements SinkTarget {
    private final MisplacedCopy misplaced;
    private final RepairGuard repairs;
    private boolean hasRequestedCommit;
    private long checkpointed;

    FileTarget(AbstractConfig config) {
      misplaced = new MisplacedCopy(file.path());
      repairs = new RepairGuard(file.path(), config.getString(FileConfig.FORMAT).equals("lines"));
    }

    @Override
    public EntryApplier open(String rsm) {
      misplaced.check(resumesInWorker());
      return repairs.open(file::openApplier);
    }

    @Override
    public void onClosed(RuntimeException failure) {
      repairs.onClosed(failure);
    }

    @Override
    public boolean comparesRepeats() {
      return true;
    }

    @Override
    public void afterBatch() {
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
    public Optional<String> remedyWhileWaiting(RsmException failure) {
      if (failure instanceof RepairGuard.UnfinishedException) {
        return Optional.of("See docs/connectors/log-format.md#repairing-a-copy");
      }
      return failure.retriable() && failure.getCause() instanceof FileSystemException
          ? Optional.of("Its directory must exist and be writable. " + TaskHost.RULE)
          : SinkTarget.super.remedyWhileWaiting(failure);
    }

    @Override
    public String problem() {
      return misplaced.problem();
    }
  }
}
