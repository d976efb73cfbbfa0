package io.picsou.rsm;

/**
 * A server has neither answered nor failed so far, which says nothing about its health. The same
 * call again goes on waiting for the answer.
 */
public final class UnansweredException extends RsmException {
  private static final long serialVersionUID = 1L;

  public UnansweredException(String message) {
    super(message, true, null);
  }
}
