package io.picsou.standby.promotion;

/** This command no longer has the {@link Ownership}, and must read the clusters again. */
public final class OwnershipLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  OwnershipLostException() {
    super("this command no longer owns the promotion");
  }
}
