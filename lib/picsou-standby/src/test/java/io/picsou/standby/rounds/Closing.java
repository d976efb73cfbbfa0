package io.picsou.standby.rounds;

/** Closes several resources, even if some of them fail to close. */
final class Closing {
  private Closing() {}

  /** Null elements are skipped. */
  static void all(AutoCloseable... resources) {
    AssertionError failure = null;
    for (AutoCloseable each : resources) {
      try {
        if (each != null) {
          each.close();
        }
      } catch (Exception | AssertionError e) {
        failure = new AssertionError("cannot close " + each, e);
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
