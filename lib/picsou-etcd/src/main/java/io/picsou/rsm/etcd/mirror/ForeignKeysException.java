package io.picsou.rsm.etcd.mirror;

import io.picsou.rsm.RsmException;

/**
 * The mirrored range of the target has keys that may not be the mirror's. It goes on only if it is
 * told to replace them.
 */
public final class ForeignKeysException extends RsmException {
  private static final long serialVersionUID = 1L;

  ForeignKeysException(String message) {
    super(message, false, null);
  }
}
