package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Warns if rescued keys are loaded into a cluster that is not their primary. Not thread-safe. */
public final class RescueTarget {
  private final String name;
  private final Consumer<String> warnings;

  /** The key ranges for which the cluster is not the primary, and that have had no warning yet. */
  private final List<Predicate<ByteString>> ranges = new ArrayList<>();

  /** Reads the role records and checkpoints of the cluster, as far as the etcd user may. */
  public RescueTarget(Standbys cluster, Consumer<String> warnings) throws InterruptedException {
    this.name = cluster.name();
    this.warnings = warnings;
    try {
      for (Site site : cluster.find(Scope.ALL)) {
        ClusterState state = new RoleStore(site).read(null).state();
        if (state.record() == null || state.record().role() != Role.PRIMARY) {
          ranges.add(site.scope().keys()::contains);
        }
      }
    } catch (RsmException e) {
      if (e.retriable()) {
        throw e;
      }
      // A damaged record must not keep anybody from rescuing data.
      warnings.accept("cannot check whether %s is a standby: %s".formatted(name, e.getMessage()));
    }
  }

  /** Warns if this is the first key of a range for which the cluster is not the primary. */
  public void check(ByteString key) {
    if (ranges.removeIf(range -> range.test(key))) {
      warnings.accept(
          ("%s is a standby, or about to change its role, for keys such as %s. They do not reach"
                  + " the primary from there, and replication may overwrite them. Keep the file,"
                  + " and load it into the primary.")
              .formatted(name, KeyText.of(key)));
    }
  }
}
