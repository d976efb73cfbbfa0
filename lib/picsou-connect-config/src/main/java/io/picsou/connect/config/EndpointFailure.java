package io.picsou.connect.config;

/** Says why an end of a link failed, and what helps. */
public final class EndpointFailure {
  private EndpointFailure() {}

  /**
   * The message for the user.
   *
   * @param end "sending" or "receiving"
   * @param windows the settings that bound the memory of that end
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
