package io.picsou.rsm.file;

import io.picsou.rsm.RsmException;

/** Thrown if a path no longer has the entries that were read from it. */
final class ReplacedLogException extends RsmException {
  private static final long serialVersionUID = 1L;

  ReplacedLogException(String message) {
    super(message, false, null);
  }
}
