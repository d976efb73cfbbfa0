package io.picsou.rsm.etcd.internal.readiness;

import io.etcd.jetcd.api.StatusResponse;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the status of an etcd member, for the size of its database. Not thread-safe. */
public final class StatusPoller {
  private static final Logger LOG = LoggerFactory.getLogger(StatusPoller.class);
  private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  /** How long to wait after a refused request. etcd 3.6 may refuse it for users other than root. */
  private static final long REFUSED_NANOS = Duration.ofMinutes(10).toNanos();

  private final Request request;
  private StatusResponse latest = StatusResponse.getDefaultInstance();
  private long dueNanos = System.nanoTime();

  /** Asks for the status. After a retriable exception, the next call resumes the request. */
  @FunctionalInterface
  public interface Request {
    /** Sends the request. */
    StatusResponse send() throws InterruptedException;
  }

  public StatusPoller(Request request) {
    this.request = request;
  }

  /**
   * Returns the latest status, after requesting a new one if that is due. All its numbers are 0
   * until the first response. Frequent calls are cheap.
   */
  public StatusResponse poll() throws InterruptedException {
    long now = System.nanoTime();
    if (now - dueNanos >= 0) {
      try {
        latest = request.send();
        dueNanos = now + INTERVAL_NANOS;
      } catch (RsmException e) {
        if (!e.retriable()) {
          LOG.info("The size of the database is unknown: {}", e.getMessage());
          dueNanos = now + REFUSED_NANOS;
        }
      }
    }
    return latest;
  }
}
