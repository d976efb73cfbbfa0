package io.picsou.rsm.etcd;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import java.util.List;
import java.util.Set;

/**
 * The puts and deletes of one transaction. Not thread-safe.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class Changes {
  final ChangeSet delegate;

  public Changes() {
    this(new ChangeSet());
  }

  private Changes(ChangeSet delegate) {
    this.delegate = delegate;
  }

  public boolean isEmpty() {
    return delegate.isEmpty();
  }

  public int size() {
    return delegate.size();
  }

  public long bytes() {
    return delegate.bytes();
  }

  public Set<ByteString> keys() {
    return delegate.keys();
  }

  public void set(ByteString key, ByteString value) {
    delegate.set(key, value);
  }

  public void addAll(Changes later) {
    delegate.addAll(later.delegate);
  }

  public List<Changes> split(long maxBytes) {
    return delegate.split(maxBytes).stream().map(Changes::new).toList();
  }
}
