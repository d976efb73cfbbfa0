package io.picsou.runner;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Replay} on a thread of its own. A sender can thus serve its other receivers while
 * the replay searches, and continue it later without reading a compressed file from its start. Only
 * the sink's thread may call it.
 */
final class BackgroundReplay implements AutoCloseable {
  private static final Duration READ_TIMEOUT = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundReplay.class);

  private final Replay replay;
  private final Runnable onRecords;
  private final ExecutorService thread;

  /** The last records, of which the sink may have taken only some, and the offset after them. */
  private List<SinkRecord> last = List.of();

  private long next;

  /** The read of the records from {@link #next} on, or null. */
  private Future<List<SinkRecord>> reading;

  private long usedNanos = System.nanoTime();

  BackgroundReplay(Topic topic, long offset, Runnable onRecords) {
    this.replay = topic.replay(offset);
    this.next = offset;
    this.onRecords = onRecords;
    this.thread =
        Executors.newSingleThreadExecutor(task -> {
          Thread named = new Thread(task, "picsou-replay-" + topic.name());
          named.setDaemon(true);
          return named;
        });
  }

  /** Returns whether it can continue at an offset. */
  boolean isAt(long offset) {
    return offset == next
        || (offset < next && !last.isEmpty() && offset >= last.get(0).kafkaOffset());
  }

  /** Returns the records from such an offset on, or none if they are not ready yet. */
  List<SinkRecord> read(long offset) throws InterruptedException {
    usedNanos = System.nanoTime();
    if (offset < next) {
      return last.stream().filter(record -> record.kafkaOffset() >= offset).toList();
    }
    if (reading == null) {
      reading = thread.submit(this::readAndSignal);
    }
    List<SinkRecord> records;
    try {
      records = reading.get(READ_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return List.of();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new ConnectException(e.getCause());
    }
    reading = null;
    if (!records.isEmpty()) {
      last = records;
      next = records.get(records.size() - 1).kafkaOffset() + 1;
    }
    return records;
  }

  private List<SinkRecord> readAndSignal() throws InterruptedException {
    List<SinkRecord> records = replay.read();
    if (!records.isEmpty()) {
      onRecords.run();
    }
    return records;
  }

  /** Returns whether the sink has not asked for records for a time. */
  boolean isUnusedFor(Duration time) {
    return System.nanoTime() - usedNanos >= time.toNanos();
  }

  @Override
  public void close() {
    if (reading != null) {
      reading.cancel(/* mayInterruptIfRunning= */ true);
    }
    thread.execute(replay::close);
    thread.shutdown();
    try {
      if (!thread.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        LOG.warn("A replay has not stopped within {} s", CLOSE_TIMEOUT.toSeconds());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
