package io.picsou.standby.pair.rest;

import java.io.IOException;
import java.time.Duration;

/** No worker has responded. The message has the reason for each of them. */
public final class UnreachableException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean isTemporary;

  private final Duration retryAfter;

  UnreachableException(String reasons, boolean isTemporary) {
    this(reasons, isTemporary, Duration.ZERO);
  }

  UnreachableException(String reasons, boolean isTemporary, Duration retryAfter) {
    super(reasons);
    this.isTemporary = isTemporary;
    this.retryAfter = retryAfter;
  }

  /** Returns for how long a proxy has asked the client to wait, or zero. */
  Duration retryAfter() {
    return retryAfter;
  }

  /**
   * Whether a worker accepted the connection and was only slow or starting, or a proxy may pass the
   * request later.
   */
  public boolean isTemporary() {
    return isTemporary;
  }
}
