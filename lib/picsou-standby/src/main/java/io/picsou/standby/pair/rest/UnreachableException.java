package io.picsou.standby.pair.rest;

import java.io.IOException;

/** No worker has responded. The message has the reason for each of them. */
public final class UnreachableException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean isTemporary;

  UnreachableException(String reasons, boolean isTemporary) {
    super(reasons);
    this.isTemporary = isTemporary;
  }

  /**
   * Whether a worker accepted the connection and was only slow or starting, or a gateway may find
   * another worker.
   */
  public boolean isTemporary() {
    return isTemporary;
  }
}
