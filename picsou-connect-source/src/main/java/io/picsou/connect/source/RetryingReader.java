package io.picsou.connect.source;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a reader, and after a retriable failure tries again in each read. Connect retries a task's
 * {@code poll}, but never its {@code start}.
 */
final class RetryingReader implements CommittedLogReader {
  private static final Logger LOG = LoggerFactory.getLogger(RetryingReader.class);
  private static final Duration BACKOFF = Duration.ofMillis(100);

  private final Supplier<CommittedLogReader> opener;
  private final AtomicReference<CommittedLogReader> unclosed = new AtomicReference<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private CommittedLogReader reader;
  private RsmException failure;

  RetryingReader(Supplier<CommittedLogReader> opener) {
    this.opener = opener;
    try {
      open();
    } catch (RsmException e) {
      if (!e.retriable()) {
        throw e;
      }
      LOG.debug("The log cannot be opened yet", e);
      failure = e;
    }
  }

  private void open() {
    reader = opener.get();
    unclosed.set(reader);
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    // A worker polls again at once after a failure.
    if (failure != null && closed.await(BACKOFF.toNanos(), TimeUnit.NANOSECONDS)) {
      return null;
    }
    try {
      if (reader == null) {
        open();
      }
      failure = null;
      if (closed.getCount() == 0) {
        close();
        return null;
      }
      return reader.read(maxBytes, timeout);
    } catch (RsmException e) {
      failure = e;
      throw e;
    }
  }

  @Override
  public String outage() {
    return reader == null ? failure.getMessage() : reader.outage();
  }

  @Override
  public Map<String, String> marks(long sequence) {
    return reader.marks(sequence);
  }

  /** Returns the class name of the reader that has been opened. */
  String name() {
    return reader.getClass().getName();
  }

  @Override
  public void close() {
    closed.countDown();
    CommittedLogReader open = unclosed.getAndSet(null);
    if (open != null) {
      open.close();
    }
  }
}
