package io.picsou.rsm.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyPages;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Writes changes to a cluster together with a checkpoint. Not thread-safe.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class TargetWriter implements AutoCloseable {
  private final CheckpointedWriter delegate;

  /** The result of a transaction. */
  public enum Outcome {
    /** The target has the changes. */
    WRITTEN,
    /** Another writer has moved the checkpoint. */
    MOVED,
    /** Another client has written a key that the transaction compared. */
    REFUSED
  }

  public TargetWriter(
      EtcdCaller target,
      EtcdConfig config,
      ByteString checkpointKey,
      ByteString scanCheckpointKey,
      KeyIntervals scope,
      Duration timeout) {
    this.delegate =
        new CheckpointedWriter(target, config, checkpointKey, scanCheckpointKey, scope, timeout);
  }

  public KeyValue mark() {
    return delegate.checkpoint();
  }

  public long revision() {
    return delegate.revision();
  }

  public KeyValue read() throws InterruptedException {
    return delegate.readCheckpoint();
  }

  public Map<ByteString, Boolean> others() throws InterruptedException {
    return delegate.findForeignWrites();
  }

  public void lookFrom(long revision) {
    delegate.detectForeignWritesAfter(revision);
  }

  public KeyPages pages() {
    return delegate.pages();
  }

  public List<Compare> unchanged(Changes changes) {
    return delegate.noForeignWrite(changes.delegate);
  }

  public List<Compare> unchangedSince(KeyIntervals keys, long revision) {
    return delegate.unchangedSince(keys, revision);
  }

  public Outcome write(
      String what,
      ByteString checkpoint,
      Changes changes,
      List<Compare> conditions,
      List<RequestOp> extraOperations)
      throws InterruptedException {
    return switch (delegate.write(
        what, checkpoint, changes.delegate, conditions, extraOperations)) {
      case WRITTEN -> Outcome.WRITTEN;
      case MOVED -> Outcome.MOVED;
      case REFUSED -> Outcome.REFUSED;
    };
  }

  @Override
  public void close() {
    delegate.close();
  }
}
