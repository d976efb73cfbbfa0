package io.picsou.standby.promotion;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.readiness.RevisionGap;
import java.util.Locale;
import java.util.Set;

/**
 * Determines the revision to which a promoted standby must be raised. It must exceed every revision
 * that clients have seen at the source, or their watches would silently miss events.
 *
 * @param applied the source revision of the checkpoint, or 0 if it is unknown
 * @param gap the revisions of the source and the standby. The source's is 0 if it is unknown
 * @param isSourceLost whether clients may have seen revisions that the standby never learned of
 * @param hasLeases whether the mirror or log records leases
 * @param isSourceStandby whether the source is itself a standby, as in a chain
 * @param isSkipped whether the operator has chosen not to raise the revision
 * @param isUndrained whether any number of revisions may be left in Kafka
 */
record RevisionPlan(
    long applied,
    RevisionGap gap,
    boolean isSourceLost,
    boolean hasLeases,
    boolean isSourceStandby,
    boolean isSkipped,
    boolean isUndrained) {
  /**
   * The margin if the source is lost. Mirrors and sinks record the source's revision at least every
   * 1,000 revisions, and the remainder allows for replication lag. A larger margin would lengthen
   * the outage, and with it the retry backoff of clients.
   */
  private static final long LOST_MARGIN = 5_000;

  private static final long PLANNED_MARGIN = 1_000;

  static RevisionPlan read(KvClient etcd, Standby standby, Set<Skip> skipped)
      throws InterruptedException {
    Long recorded = fact(etcd, standby, SourceFact.aboutRevisions(standby.checkpointKey()));
    long applied = standby.isMirrored() ? standby.checkpoint() : standby.appliedRevision();
    if (applied == 0 && !standby.isMirrored()) {
      // A revision that the source has certainly reached is better than none.
      applied = SourceFact.revisionOf(standby.checkpoint(), recorded);
    }
    long seenByMirror = standby.isMirrored() && recorded != null ? recorded : 0;
    // If the source is itself a standby, the mirror records the revision of the first primary.
    long source =
        Math.max(seenByMirror, standby.isSourceLost() ? applied : standby.sourceRevision());
    long own = revision(etcd, standby);
    // A source that was restored with a bump is out of reach, but its earlier revisions are not.
    if (new RevisionGap(standby.seenRevision(), own).isClosable()) {
      source = Math.max(source, standby.seenRevision());
    }
    return new RevisionPlan(
        applied,
        new RevisionGap(source, own),
        standby.isSourceLost(),
        recorded != null,
        SourceFact.isTrue(fact(etcd, standby, SourceFact.STANDBY)),
        skipped.contains(Skip.REVISION),
        skipped.contains(Skip.DRAIN) && !standby.isMirrored());
  }

  private static Long fact(KvClient etcd, Standby standby, SourceFact fact)
      throws InterruptedException {
    ByteString key = standby.leaseKeys().fact(fact);
    return StoredNumber.decode(etcd.get("reading the source's revision", key, 0).getValue());
  }

  /** Returns the standby's own revision. */
  static long revision(KvClient etcd, Standby standby) throws InterruptedException {
    RangeRequest checkpoint = RangeRequest.newBuilder().setKey(standby.checkpointKey()).build();
    return etcd.range("reading the revision", checkpoint).getHeader().getRevision();
  }

  boolean isSourceKnown() {
    return gap.source() > 0;
  }

  /** Returns whether empty writes reach {@link #goal} in about a minute. */
  boolean isReachable() {
    return isSourceKnown() && gap.isClosable() && (!isSkipped || goal() <= gap.standby());
  }

  /** Returns whether the margin is all that covers the revisions that are left in Kafka. */
  boolean mayGoBackwards() {
    return isUndrained && isReachable() && !gap.isBumped();
  }

  long goal() {
    return gap.source() + (isSourceLost ? LOST_MARGIN : PLANNED_MARGIN);
  }

  /** Returns the highest revision that a client may have seen at the source. */
  long lastSeen() {
    return isSourceLost ? goal() - 1 : gap.source();
  }

  /** Returns how many empty writes the promotion makes. */
  long writes() {
    return isReachable() ? Math.max(0, goal() - gap.standby()) : 0;
  }

  /** Explains why the revision cannot be raised, and what to do instead. */
  String obstacle() {
    String why =
        isSourceKnown()
            ? String.format(
                Locale.ROOT, "a gap of %,d revisions is too large to close by writing", gap.size())
            : "the source's revision is unknown, because its log does not replicate leases";
    return (isSkipped ? "--skip has " + Skip.REVISION : why)
        + ". Unless you restart them, clients that resume a watch miss events without an"
        + " error; with Kubernetes these are all controllers, schedulers, kubelets and kube-proxies."
        + " To avoid the restarts, do this before clients write here: "
        + gap.bumpAdvice();
  }
}
