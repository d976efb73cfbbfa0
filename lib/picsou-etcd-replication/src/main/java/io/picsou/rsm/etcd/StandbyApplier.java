package io.picsou.rsm.etcd;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import java.time.Duration;

/**
 * Lets one of several appliers of the same log write, while the others stand by. Not thread-safe.
 *
 * @deprecated Run the etcd connectors instead, in a worker or in a {@code
 *     io.picsou.runner.Pipeline}.
 */
@Deprecated
public final class StandbyApplier implements EntryApplier {
  public static final Duration PATIENCE =
      io.picsou.rsm.etcd.internal.apply.StandbyApplier.TAKEOVER_DELAY;

  private final EntryApplier delegate;

  private StandbyApplier(EntryApplier delegate) {
    this.delegate = delegate;
  }

  public static StandbyApplier of(EtcdApplier applier, int rank) {
    return new StandbyApplier(
        io.picsou.rsm.etcd.internal.apply.StandbyApplier.of(applier.delegate, rank));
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
