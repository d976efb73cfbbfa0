package io.picsou.rsm;

/**
 * Thrown if a log cannot be read, or an entry cannot be applied. The message names the file,
 * record, revision or endpoint, and says what to do.
 */
public class RsmException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean retriable;

  public RsmException(String message, boolean retriable, Throwable cause) {
    super(message, cause);
    this.retriable = retriable;
  }

  /** Creates a failure that retrying cannot fix, such as corruption, a gap or an invalid entry. */
  public static RsmException fatal(String message) {
    return new RsmException(message, false, null);
  }

  /**
   * Returns whether the same call may succeed later, for example because the server was
   * unreachable.
   */
  public boolean retriable() {
    return retriable;
  }
}
