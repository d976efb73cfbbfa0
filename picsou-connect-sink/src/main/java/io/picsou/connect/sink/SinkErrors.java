package io.picsou.connect.sink;

import io.picsou.connect.config.EndpointFailure;
import io.picsou.rsm.RsmException;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;

/** Converts failures of a sink task to the exceptions that Connect expects. */
final class SinkErrors {
  private SinkErrors() {}

  /** After a retriable exception the worker redelivers the batch. Any other fails the task. */
  static ConnectException of(RsmException e) {
    return e.retriable()
        ? new RetriableException(e.getMessage(), e)
        : new ConnectException(e.getMessage(), e);
  }

  /** A failed endpoint does not recover, so the task must be restarted to open a new one. */
  static ConnectException endpoint(String link, Throwable cause) {
    return new ConnectException(
        EndpointFailure.message(
            "sending", link, cause, "picsou.send.window.bytes and picsou.retention.bytes"),
        cause);
  }

  /** The worker interrupts a task when it cancels it. */
  static ConnectException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new ConnectException("The task was interrupted", e);
  }
}
