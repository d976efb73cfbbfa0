package io.picsou.cli.rest;

import java.io.IOException;

/** No worker has responded. The message has the reason for each of them. */
public final class UnreachableException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean timedOut;

  UnreachableException(String reasons, boolean timedOut) {
    super(reasons);
    this.timedOut = timedOut;
  }

  /** Whether a worker accepted the connection and was only slow. */
  public boolean timedOut() {
    return timedOut;
  }
}
