package io.picsou.log;

import io.picsou.rsm.RsmException;

/** Thrown if another writer holds the lock of a log. Only a caller that expects it to end waits. */
public final class LockedLogException extends RsmException {
  private static final long serialVersionUID = 1L;

  public LockedLogException(String message) {
    super(message, false, null);
  }
}
