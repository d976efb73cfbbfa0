package io.picsou.rsm.etcd.rounds;

/** Closes all, also if some cannot be closed. */
final class Closing {
  private Closing() {}

  /** Null stands for what was never opened. */
  static void all(AutoCloseable... some) {
    AssertionError trouble = null;
    for (AutoCloseable each : some) {
      try {
        if (each != null) {
          each.close();
        }
      } catch (Exception | AssertionError e) {
        trouble = new AssertionError("cannot close " + each, e);
      }
    }
    if (trouble != null) {
      throw trouble;
    }
  }
}
