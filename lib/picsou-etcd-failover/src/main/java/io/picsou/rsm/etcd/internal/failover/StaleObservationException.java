package io.picsou.rsm.etcd.internal.failover;

/** The clusters have changed since they were observed, so the request must be planned again. */
final class StaleObservationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  static void throwUnless(boolean observationHolds) {
    if (!observationHolds) {
      throw new StaleObservationException();
    }
  }
}
