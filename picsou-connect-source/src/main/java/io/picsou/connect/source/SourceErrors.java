package io.picsou.connect.source;

import io.picsou.connect.config.EndpointFailure;
import io.picsou.rsm.RsmException;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;

/** Converts failures of a source task to the exceptions that Connect expects. */
final class SourceErrors {
  private SourceErrors() {}

  /** After a retriable exception the worker polls again. Any other fails the task. */
  static ConnectException of(RsmException e) {
    return e.retriable()
        ? new RetriableException(e.getMessage(), e)
        : new ConnectException(e.getMessage(), e);
  }

  /** A failed endpoint does not recover, so the task must be restarted to open a new one. */
  static ConnectException endpoint(String link, Throwable cause) {
    return new ConnectException(
        EndpointFailure.message(
            "receiving", link, cause, "picsou.receive.window.bytes and picsou.retention.bytes"),
        cause);
  }
}
