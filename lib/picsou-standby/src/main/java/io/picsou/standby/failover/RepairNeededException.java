package io.picsou.standby.failover;

/**
 * Ends a wait for a link that may have lost entries in Kafka. The request is planned again, with
 * all its checks.
 */
public final class RepairNeededException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public RepairNeededException(String symptom) {
    super(symptom);
  }
}
