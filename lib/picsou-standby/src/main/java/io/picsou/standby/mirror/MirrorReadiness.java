package io.picsou.standby.mirror;

import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.readiness.StatusPoller;
import java.time.Duration;

/** Feeds a mirror's readiness metrics and warnings. It never waits for etcd. Not thread-safe. */
final class MirrorReadiness implements AutoCloseable {
  private final MirrorContext context;
  private final KvClient source;
  private final KvClient target;
  private final StatusPoller sourceStatus;
  private final StatusPoller targetStatus;

  MirrorReadiness(MirrorSettings settings, MirrorContext context) {
    this.context = context;
    this.source = new KvClient(settings.source().config(), Duration.ZERO);
    this.target = new KvClient(settings.target().config(), Duration.ZERO);
    this.sourceStatus = new StatusPoller(source);
    this.targetStatus = new StatusPoller(target);
  }

  void update(RevisionGap gap, long supersededBytes) throws InterruptedException {
    context.monitor().allowFor(supersededBytes);
    long sourceBytes = sourceStatus.poll().getDbSize();
    long targetBytes = targetStatus.poll().getDbSizeInUse();
    context.monitor().update(gap, sourceBytes, targetBytes, System.nanoTime());
    context.monitor().checkQuota(targetStatus.poll(), System.nanoTime());
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }
}
