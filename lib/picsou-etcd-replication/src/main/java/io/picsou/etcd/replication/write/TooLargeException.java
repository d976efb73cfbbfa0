package io.picsou.etcd.replication.write;

import io.picsou.rsm.RsmException;

/** Thrown when a transaction exceeds a limit of the target. Nothing was written. */
public final class TooLargeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean mayFitNow;

  TooLargeException(String message, Throwable cause, boolean mayFitNow) {
    super(message, cause);
    this.mayFitNow = mayFitNow;
  }

  /** Returns whether the writer has adapted, and builds another request for the same changes. */
  public boolean mayFitNow() {
    return mayFitNow;
  }

  /** Returns the error for a caller that cannot make the transaction any smaller. */
  public RsmException fatal() {
    return new RsmException(getMessage(), false, getCause());
  }
}
