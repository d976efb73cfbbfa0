package io.picsou.etcd.replication.timeline;

import io.picsou.rsm.RsmException;

/** Thrown for an entry that does not continue the history of the standby. */
public final class DivergedException extends RsmException {
  private static final long serialVersionUID = 1L;

  DivergedException(String log, long revision) {
    super(
        ("The etcd cluster of log %s has another history up to revision %s than this copy: it was restored"
                + " from a backup or rebuilt, or has lost writes in another way. Replication has stopped, so that the target"
                + " keeps its data. To keep that data, promote the target with picsou connect failover --lost. To"
                + " overwrite the target, run picsou connect start --replace, which saves the data to a rescue file")
            .formatted(log, revision),
        false,
        null);
  }
}
