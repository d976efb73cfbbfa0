package io.picsou.rsm;

/**
 * Thrown if the target has fewer entries than were applied to it, because it was restored from a
 * backup or recreated. Open the applier again to find out where to resume.
 */
public final class SetBackException extends RsmException {
  private static final long serialVersionUID = 1L;

  public SetBackException(String message) {
    super(message, false, null);
  }
}
