package io.picsou.core.entry;

/**
 * Thrown if an encoded entry has a wrong checksum, an impossible length or an unexpected sequence
 * number.
 */
public final class CorruptEntryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CorruptEntryException(String message) {
    super(message);
  }
}
