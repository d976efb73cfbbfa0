package io.picsou.connect.source;
import io.picsou.connect.source.internal.records.OffsetFormat;

import io.picsou.connect.config.RsmSettings;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdLogReader;
import io.picsou.rsm.etcd.EtcdPlace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Reads one etcd member. Offsets carry the id of its cluster, so that another cluster at the same
 * address is not taken for the same log. They also carry a digest of the revision, because a
 * cluster that was restored or wiped keeps its id.
 */
public final class EtcdSourceTask extends LogSourceTask {
  /**
   * What only this source knows.
   *
   * @param lastRevision the last revision that was read
   * @param lagEntries later revisions that the member has, as far as it has told
   */
  private record Revisions(long lastRevision, long lagEntries) {}

  private EtcdLogReader etcd;

  /** Called by the worker. */
  public EtcdSourceTask() {
    super(EtcdSourceConnector.SETTINGS, EtcdSourceConnector.OFFSETS);
  }

  @Override
  CommittedLogReader open(AbstractConfig config, Map<String, Object> offset) {
    Number shift = (Number) offset.get(EtcdSourceConnector.SHIFT);
    etcd =
        EtcdLogReader.open(
            new EtcdConfig(config).member(replica()),
            config.getString(RsmSettings.ID),
            new EtcdPlace(
                OffsetFormat.sequence(offset),
                shift == null ? null : shift.longValue(),
                (String) offset.get(EtcdSourceConnector.CLUSTER_ID),
                (String) offset.get(EtcdSourceConnector.DIGEST)));
    return etcd;
  }

  @Override
  List<Supplier<? extends Record>> figures() {
    return List.of(
        () -> {
          long read = etcd.lastRevision();
          return new Revisions(read, Math.max(0, etcd.newestRevision() - read));
        });
  }

  @Override
  Map<String, Object> offset(long last, long bytes) {
    EtcdPlace place = etcd.place(last);
    Map<String, Object> offset = new HashMap<>(OffsetFormat.offset(place.sequence()));
    offset.put(EtcdSourceConnector.CLUSTER_ID, place.clusterId());
    offset.put(EtcdSourceConnector.DIGEST, place.digest());
    if (place.shift() != null) {
      offset.put(EtcdSourceConnector.SHIFT, place.shift());
    }
    return offset;
  }
}
