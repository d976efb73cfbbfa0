package io.picsou.pair.internal.check;

import io.picsou.pair.internal.model.EtcdConnection;
import io.picsou.pair.internal.model.PairLink;
import io.picsou.pair.internal.model.Side;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.failover.Probes;
import io.picsou.rsm.etcd.internal.promotion.Promotion;
import io.picsou.rsm.etcd.internal.readiness.RevisionGap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Compares the etcd cluster of a link's standby with that of its primary. Changes nothing. */
public record StandbyCheck(PairLink link, Function<Side, EtcdConnection> etcd) {
  List<Finding> run() throws InterruptedException {
    try {
      List<Finding> findings = new ArrayList<>(authentication());
      if (!reliesOnBumps() && !Promotion.mayCompact(client(link.to()))) {
        findings.add(Finding.warning(link.to().name() + ": " + Promotion.MAY_NOT_COMPACT));
      }
      return findings;
    } catch (RsmException e) {
      return List.of(
          Finding.unknown(
              "%s: whether etcd is set up like that of %s (%s)"
                  .formatted(link.to(), link.from(), e.getMessage())));
    }
  }

  /** Returns a warning if the copy is open to clients that the primary would refuse. */
  public List<Finding> authentication() throws InterruptedException {
    if (client(link.to()).hasAuthentication() || !client(link.from()).hasAuthentication()) {
      return List.of();
    }
    return List.of(
        Finding.warning(
            ("%s: etcd has authentication disabled, unlike that of %s, so every client that can connect may"
                    + " read and change the keys there. Create the users, and run `etcdctl auth enable`.")
                .formatted(link.to(), link.from())));
  }

  /** Once one side is bumped, each standby has to be, and a bump replaces the compaction. */
  private boolean reliesOnBumps() throws InterruptedException {
    return Math.max(Probes.revision(client(link.from())), Probes.revision(client(link.to())))
        >= RevisionGap.BUMP;
  }

  private KvClient client(Side side) throws InterruptedException {
    return etcd.apply(side).client();
  }
}
