package io.picsou.etcd.replication.apply;

import io.picsou.common.Timer;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import java.time.Duration;

/**
 * Stands in for an {@link EtcdApplier} while the name of the log is unknown. It reports the highest
 * checkpoint of all logs, and writes nothing. Not thread-safe.
 */
public final class CheckpointPoller implements StandbyApplier.Shared {
  private final KvClient target;
  private final SinkCheckpoint checkpoints;
  private long highest;
  private final Timer nextRefresh = Timer.expired(EtcdApplier.CHECKPOINT_REFRESH);

  /** Creates an instance without contacting etcd. One call waits for at most the timeout. */
  public CheckpointPoller(EtcdConfig config, Duration timeout) {
    this.target = new KvClient(config, timeout);
    this.checkpoints = SinkCheckpoint.of(config.appliedPrefix(), "");
  }

  @Override
  public long applied() {
    return highest;
  }

  @Override
  public void apply(Frame frame) {
    throw new IllegalStateException("Entries cannot be applied without the name of their log.");
  }

  @Override
  public void flush() {}

  @Override
  public void keepUp() throws InterruptedException {
    if (nextRefresh.isExpired()) {
      refresh();
    }
  }

  @Override
  public void refresh() throws InterruptedException {
    long stored = checkpoints.highestSequence(target);
    if (stored < highest) {
      throw EtcdApplier.setBack(target, checkpoints, stored, highest);
    }
    highest = stored;
    nextRefresh.reset();
  }

  @Override
  public boolean wasOvertaken() {
    return false;
  }

  @Override
  public long progress() {
    return highest;
  }

  @Override
  public long yieldedSequence() {
    return 0;
  }

  @Override
  public void close() {
    target.close();
  }
}
