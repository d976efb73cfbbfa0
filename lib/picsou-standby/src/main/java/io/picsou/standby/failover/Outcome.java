package io.picsou.standby.failover;

/** How a step of a plan has ended. A step that fails throws an exception instead. */
enum Outcome {
  DONE,
  /** The clusters have changed since they were observed, so the request must be planned again. */
  STALE;

  static Outcome doneIf(boolean observationHolds) {
    return observationHolds ? DONE : STALE;
  }
}
