package io.picsou.log.rotation;

import java.io.IOException;
import java.util.Locale;

/**
 * The files do not show which line comes next. A rotation in progress can cause that for a moment.
 * The message includes the remedy.
 */
public class ContinuityException extends IOException {
  private static final long serialVersionUID = 1L;

  /** No file has the lines of an offset. A rotation in progress cannot cause that. */
  public static final class FileGone extends ContinuityException {
    private static final long serialVersionUID = 1L;

    FileGone(String reason) {
      super("%s", reason);
    }
  }

  /** The wait for the files ends by itself. */
  public static final class Pending extends ContinuityException {
    private static final long serialVersionUID = 1L;

    /** A file was renamed, replaced or deleted after it had been listed. */
    Pending() {
      this("its files keep changing");
    }

    Pending(String reason) {
      super("%s", reason);
    }
  }

  /** Creates an exception whose message is a format string with its arguments. */
  @SuppressWarnings("AnnotateFormatMethod") // The plugins do not ship Error Prone's annotations.
  public ContinuityException(String reason, Object... arguments) {
    super(String.format(Locale.ROOT, reason, arguments));
  }
}
