package io.picsou.standby.failover;

import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.Refusal;

/** The planner has refused a request. The message says why, and what to do instead. */
public final class RefusedException extends RsmException {
  private static final long serialVersionUID = 1L;

  private final Refusal refusal;

  RefusedException(Refusal refusal, String message) {
    super(message, false, null);
    this.refusal = refusal;
  }

  public Refusal refusal() {
    return refusal;
  }
}
