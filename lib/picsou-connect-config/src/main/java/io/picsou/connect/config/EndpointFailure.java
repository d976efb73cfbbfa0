package io.picsou.connect.config;

/** Builds the error message for a failed sender or receiver. */
public final class EndpointFailure {
  private EndpointFailure() {}

  /**
   * Returns the cause and the remedy.
   *
   * @param end "sending" or "receiving"
   * @param windows the settings that limit the memory use of that end
   */
  public static String message(String end, String link, Throwable cause, String windows) {
    String remedy =
        cause instanceof OutOfMemoryError
            ? "Give the worker a larger heap, or lower " + windows + "."
            : "No setting causes this: it is a bug. Report it with the worker's log.";
    return ("The %s end of link %s failed: %s. %s Nothing is lost: a restarted task resumes where this"
            + " one was.")
        .formatted(end, link, cause, remedy);
  }
}
