package io.picsou.rsm.file;

/**
 * Thrown if the files of a rotated log do not show what comes next. The message consists of whole
 * sentences, with the finding and its remedy. A rotation in progress can cause it for a moment.
 */
final class RotationException extends Exception {
  private static final long serialVersionUID = 1L;

  RotationException(String message) {
    super(message);
  }
}
