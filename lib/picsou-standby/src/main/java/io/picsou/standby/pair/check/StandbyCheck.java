package io.picsou.standby.pair.check;

import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.standby.failover.AccessControl;
import io.picsou.standby.failover.Probes;
import io.picsou.standby.pair.model.EtcdConnection;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.promotion.Promotion;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Compares the etcd cluster of a link's standby with that of its primary. Changes nothing. */
public record StandbyCheck(PairLink link, Function<PairSide, EtcdConnection> etcd) {
  /** Returns why the copy would be open to clients that the primary refuses, and the remedy. */
  public Optional<String> exposure() throws InterruptedException {
    return accessControl(link.to()).exposes(accessControl(link.from()));
  }

  private AccessControl accessControl(PairSide side) throws InterruptedException {
    return new AccessControl(
        side.name(), etcd.apply(side).config(), client(side)::hasAuthentication);
  }

  /**
   * Warns of what would make a promotion refuse once the link has made its first copy. Once one
   * side is bumped, each standby has to be, so {@code start} then recommends the next bump itself.
   */
  public List<Finding> beforeFirstCopy() throws InterruptedException {
    RevisionGap gap =
        new RevisionGap(Probes.revision(client(link.from())), Probes.revision(client(link.to())));
    if (Math.max(gap.source(), gap.standby()) >= RevisionGap.BUMP) {
      return List.of();
    }
    if (!gap.isClosable()) {
      return List.of(Finding.warning("%s: as a standby, %s".formatted(link.to(), gap.warning())));
    }
    return Promotion.mayCompact(client(link.to()))
        ? List.of()
        : List.of(
            Finding.warning(
                "%s: a promotion would need --skip compaction. %s"
                    .formatted(link.to(), Promotion.MAY_NOT_COMPACT)));
  }

  private KvClient client(PairSide side) throws InterruptedException {
    return etcd.apply(side).client();
  }
}
