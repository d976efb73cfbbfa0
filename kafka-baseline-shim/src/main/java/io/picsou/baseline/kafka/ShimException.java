package io.picsou.baseline.kafka;

/** A fatal error of a shim. The message names the setting, topic or record, and the remedy. */
public final class ShimException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ShimException(String message) {
    super(message);
  }

  ShimException(String message, Throwable cause) {
    super(message, cause);
  }
}
