package io.picsou.connect.source;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Collects the records of a poll. If the reads run on another thread, a batch leaves when it is
 * due, even if the next read ignores its timeout, as an fsync does. A later poll gets that read's
 * result.
 */
final class BatchCollector {
  /** Reads a limited number of records, and passes on the result of each read at once. */
  interface Reads {
    void run(Consumer<List<SourceRecord>> batch) throws InterruptedException;
  }

  private final Executor executor;
  private final Reads reads;
  private final Supplier<Duration> untilDue;
  private List<SourceRecord> collected = new ArrayList<>();
  private boolean isReading;

  /** A failure that is thrown once the records before it have been returned. */
  private Throwable failure;

  BatchCollector(Executor executor, Reads reads, Supplier<Duration> untilDue) {
    this.executor = executor;
    this.reads = reads;
    this.untilDue = untilDue;
  }

  /** Returns the next batch, which is empty if the reads have ended without a record. */
  synchronized List<SourceRecord> next() throws InterruptedException {
    if (!isReading && collected.isEmpty() && failure == null) {
      isReading = true;
      try {
        executor.execute(this::read);
      } catch (RejectedExecutionException stopped) {
        isReading = false;
      }
    }
    while (isReading && collected.isEmpty()) {
      wait();
    }
    while (isReading && !untilDue.get().isZero()) {
      TimeUnit.NANOSECONDS.timedWait(this, untilDue.get().toNanos());
    }
    if (collected.isEmpty()) {
      throwFailure();
    }
    List<SourceRecord> batch = collected;
    collected = new ArrayList<>();
    return batch;
  }

  private void read() {
    Throwable thrown = null;
    try {
      reads.run(this::add);
    } catch (Throwable e) {
      thrown = e;
    }
    synchronized (this) {
      failure = thrown;
      isReading = false;
      notifyAll();
    }
  }

  private synchronized void add(List<SourceRecord> records) {
    if (collected.isEmpty()) {
      notifyAll();
    }
    collected.addAll(records);
  }

  private void throwFailure() throws InterruptedException {
    Throwable thrown = failure;
    failure = null;
    if (thrown instanceof InterruptedException e) {
      throw e;
    } else if (thrown instanceof RuntimeException e) {
      throw e;
    } else if (thrown instanceof Error e) {
      throw e;
    } else if (thrown != null) {
      throw new ConnectException(thrown); // Other JVM languages do not declare their exceptions.
    }
  }
}
