package io.picsou.common.connect;

import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;

/** Converts failures of a task to the exceptions that Connect expects. */
public final class TaskErrors {
  private TaskErrors() {}

  /** After a retriable exception the worker repeats its call. Any other fails the task. */
  public static ConnectException of(Exception e, boolean retriable) {
    return retriable
        ? new RetriableException(e.getMessage(), e)
        : new ConnectException(e.getMessage(), e);
  }

  /** The worker interrupts a task when it cancels it. */
  public static ConnectException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new ConnectException("The task was interrupted", e);
  }

  /**
   * A failed endpoint does not recover, so the task must be restarted to open a new one.
   *
   * @param end "sending" or "receiving"
   * @param window the setting for the window of that end
   */
  public static ConnectException endpoint(String end, String window, String link, Throwable cause) {
    String remedy =
        cause instanceof OutOfMemoryError
            ? "Give the worker a larger heap, or lower " + window + " and picsou.retention.bytes."
            : "No setting causes this: it is a bug. Report it with the worker's log.";
    return new ConnectException(
        ("The %s end of link %s failed: %s. %s Nothing is lost: a restarted task resumes where this"
                + " one was.")
            .formatted(end, link, cause, remedy),
        cause);
  }
}
