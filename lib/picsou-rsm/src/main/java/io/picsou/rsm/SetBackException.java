package io.picsou.rsm;

/**
 * The target has fewer entries than were applied to it: it was restored from a backup, or set up
 * anew. An applier that is opened again says where to go on.
 */
public final class SetBackException extends RsmException {
  private static final long serialVersionUID = 1L;

  public SetBackException(String message) {
    super(message, false, null);
  }
}
