package io.picsou.standby.failover;

import io.picsou.rsm.RsmException;

/**
 * The target may have received entries that cannot be applied. The {@link Executor} adds what to
 * do, because that depends on whether the copy is complete.
 */
public final class DrainFailedException extends RsmException {
  private static final long serialVersionUID = 1L;

  public DrainFailedException(String reason) {
    super(reason, false, null);
  }
}
