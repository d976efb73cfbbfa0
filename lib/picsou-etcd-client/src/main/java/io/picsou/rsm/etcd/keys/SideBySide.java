package io.picsou.rsm.etcd.keys;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.internal.scan.MergeCursor;
import java.util.function.BooleanSupplier;

/**
 * A cursor over the keys of a source and a target, merged in key order. Not thread-safe.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class SideBySide {
  private final MergeCursor delegate;

  public SideBySide(Page.Reader source, Page.Reader target) {
    this.delegate = new MergeCursor(source, target);
  }

  public boolean advance() throws InterruptedException {
    return delegate.advance();
  }

  public ByteString compare(BooleanSupplier isFull, Runnable onDifferent)
      throws InterruptedException {
    return delegate.compare(isFull, onDifferent);
  }

  public ByteString compare(BooleanSupplier isFull, Runnable onDifferent, Runnable onEqual)
      throws InterruptedException {
    return delegate.compare(isFull, onDifferent, onEqual);
  }

  public long takeCount() {
    return delegate.takeCount();
  }

  public boolean targetHasMore() throws InterruptedException {
    return delegate.targetHasMore();
  }

  public ByteString rest() {
    return delegate.suffix();
  }

  public Page.Item sourceItem() {
    return delegate.sourceItem();
  }

  public Page.Item targetItem() {
    return delegate.targetItem();
  }

  public ByteString sourceValue() {
    return delegate.sourceValue();
  }

  public ByteString targetValue() {
    return delegate.targetValue();
  }

  public long targetRevision() {
    return delegate.targetRevision();
  }

  public boolean same() {
    return delegate.same();
  }
}
