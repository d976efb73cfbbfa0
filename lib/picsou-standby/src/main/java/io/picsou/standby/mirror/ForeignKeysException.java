package io.picsou.standby.mirror;

import io.picsou.rsm.RsmException;

/**
 * Thrown when the mirrored range of the target has keys that the mirror may not have written. The
 * mirror continues only if it is allowed to replace them.
 */
public final class ForeignKeysException extends RsmException {
  private static final long serialVersionUID = 1L;

  ForeignKeysException(String message) {
    super(message, false, null);
  }
}
