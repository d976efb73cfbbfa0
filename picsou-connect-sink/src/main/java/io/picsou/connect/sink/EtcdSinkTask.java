package io.picsou.connect.sink;

import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.apply.EtcdApplier;
import io.picsou.rsm.etcd.internal.apply.StandbyApplier;
import io.picsou.rsm.etcd.internal.readiness.StandbyHealth;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;

/** Applies revisions to etcd. */
public final class EtcdSinkTask extends ApplierSinkTask {
  private final int rank;

  /**
   * Parsed only once, because the certificate files may be in the middle of a rotation when the
   * target is reopened.
   */
  private EtcdConfig etcd;

  private volatile Supplier<StandbyHealth> health = () -> StandbyHealth.UNKNOWN;

  /** Called by the worker. */
  public EtcdSinkTask() {
    this(0);
  }

  /**
   * Creates one of several tasks that apply the same log.
   *
   * @param rank the standby order: a task with a higher rank waits longer before it takes over from
   *     a failed one
   */
  EtcdSinkTask(int rank) {
    super(EtcdSinkConnector.SETTINGS);
    this.rank = rank;
  }

  @Override
  EntryApplier open(AbstractConfig config, String rsm) {
    if (etcd == null) {
      etcd = new EtcdConfig(config);
    }
    EtcdApplier applier = EtcdApplier.prepare(etcd, rsm, TARGET_TIMEOUT);
    health =
        () ->
            new StandbyHealth(
                applier.revisionGap(),
                applier.targetDatabaseBytes(),
                applier.sourceDatabaseBytes());
    return StandbyApplier.of(applier, rank);
  }

  @Override
  List<Supplier<? extends Record>> metrics() {
    return List.of(() -> health.get());
  }
}
