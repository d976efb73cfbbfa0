package io.picsou.rsm.etcd;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.etcd.internal.apply.CheckpointPoller;
import io.picsou.rsm.etcd.internal.apply.StandbyApplier.Shared;
import java.time.Duration;

/**
 * Applies the entries of an etcd log to another cluster exactly once. Not thread-safe.
 *
 * @deprecated Run the etcd connectors instead, in a worker or in a {@code
 *     io.picsou.runner.Pipeline}.
 */
@Deprecated
public final class EtcdApplier implements EntryApplier {
  final Shared delegate;

  private EtcdApplier(Shared delegate) {
    this.delegate = delegate;
  }

  public static EtcdApplier open(EtcdConfig config, String rsmId) throws InterruptedException {
    EtcdApplier applier =
        prepare(config, rsmId, io.picsou.rsm.etcd.internal.apply.EtcdApplier.timeout(config));
    io.picsou.rsm.etcd.internal.apply.EtcdApplier.refreshOrClose(applier.delegate);
    return applier;
  }

  public static EtcdApplier prepare(EtcdConfig config, String rsmId, Duration timeout) {
    return new EtcdApplier(
        rsmId.isEmpty()
            ? new CheckpointPoller(config, timeout)
            : io.picsou.rsm.etcd.internal.apply.EtcdApplier.prepare(config, rsmId, timeout));
  }

  public void refresh() throws InterruptedException {
    LostPlaceException.run(() -> delegate.refresh());
  }

  public boolean wasOvertaken() {
    return delegate.wasOvertaken();
  }

  public long revisionGap() {
    return delegate.health().revisionGap();
  }

  public long sourceDatabaseBytes() {
    return delegate.health().sourceDatabaseBytes();
  }

  public long targetDatabaseBytes() {
    return delegate.health().targetDatabaseBytes();
  }

  @Override
  public long applied() {
    return delegate.applied();
  }

  @Override
  public void apply(Frame frame) throws InterruptedException {
    LostPlaceException.run(() -> delegate.apply(frame));
  }

  @Override
  public void flush() throws InterruptedException {
    LostPlaceException.run(() -> delegate.flush());
  }

  @Override
  public void keepUp() throws InterruptedException {
    LostPlaceException.run(() -> delegate.keepUp());
  }

  @Override
  public void close() {
    delegate.close();
  }
}
