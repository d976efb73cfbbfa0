package io.picsou.rsm;

/**
 * Thrown if a request has neither succeeded nor failed yet, which says nothing about the server's
 * health. Repeating the call continues to wait for the same response.
 */
public final class UnansweredException extends RsmException {
  private static final long serialVersionUID = 1L;

  public UnansweredException(String message) {
    super(message, true, null);
  }
}
