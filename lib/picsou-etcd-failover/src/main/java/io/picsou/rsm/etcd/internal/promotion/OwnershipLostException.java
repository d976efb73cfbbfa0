package io.picsou.rsm.etcd.internal.promotion;

/** A transaction had no effect, because this command no longer has the {@link Ownership}. */
public final class OwnershipLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  OwnershipLostException() {
    super("this command no longer owns the promotion");
  }
}
