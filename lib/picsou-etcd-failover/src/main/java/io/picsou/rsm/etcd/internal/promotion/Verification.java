package io.picsou.rsm.etcd.internal.promotion;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.records.Fence;
import io.picsou.rsm.etcd.internal.request.Requests;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * Verifies that a promotion has left the keys and values as they were at the fence, and has
 * attached every recorded lease. It compares with a stored {@link Manifest}, because the revision
 * of the fence may be compacted before an interrupted promotion is repeated. Not thread-safe.
 */
final class Verification {
  private final KvClient etcd;
  private final Standby standby;
  private Manifest manifest;

  Verification(KvClient etcd, Standby standby) {
    this.etcd = etcd;
    this.standby = standby;
  }

  /**
   * Stores the manifest, unless an earlier attempt has done so. It must be called before any key of
   * the range is changed.
   *
   * @return the keys without a lease record, because they have to be read in any case
   */
  PlainKeys begin(Ownership owner, PromotionPlan plan) throws InterruptedException {
    String what = "recording the checksums of the keys";
    ByteString key = standby.leaseKeys().promotion("manifest");
    KeyValue checkpoint = etcd.get(what, standby.checkpointKey(), 0);
    manifest = Manifest.decode(etcd.get(what, key, 0).getValue());
    if (manifest != null && manifest.fence() == checkpoint.getModRevision()) {
      return plan.readPlainKeys(0);
    }
    // A release that stores no manifest may have begun to restore the leases.
    boolean untouched =
        Fence.isFence(checkpoint.getValue()) && LeaseIds.read(etcd, standby).salt().isEmpty();
    PlainKeys plain = plan.readPlainKeys(untouched ? checkpoint.getModRevision() : 0);
    manifest =
        new Manifest(
            checkpoint.getModRevision(),
            Instant.now().getEpochSecond(),
            plain.checksum(),
            Checksum.of(plan.leases().all()));
    owner.commit(what, List.of(Requests.put(key, manifest.encode())));
    return plain;
  }

  /**
   * Compares the range with the manifest, and describes the result.
   *
   * @throws OwnershipLostException if they differ, but another command has taken over
   * @throws RsmException if they differ
   */
  String finish(Ownership owner, PromotionPlan plan) throws InterruptedException {
    RecordedLeases found = RecordedLeases.read(etcd, standby);
    RecordedLeases leases = plan.skips(Skip.LEASES) ? found.withoutAttaching() : found;
    long seconds = Instant.now().getEpochSecond() - manifest.time();
    long mayHaveExpired = leases.missingTtls().stream().filter(ttl -> ttl <= seconds).count();
    Checksum leased = Checksum.of(leases.finished());
    long missing = manifest.leased().keys() - leased.keys();
    Checksum plain = plan.readChecksumWithout(leases.names());
    String difference = null;
    // The values of expired keys are unknown, so after an expiry only the keys can be counted.
    if (missing > 0 ? missing > mayHaveExpired : !leased.equals(manifest.leased())) {
      difference = describe("with their lease", leased, manifest.leased());
    } else if (!plain.equals(manifest.plain())) {
      difference = describe("without a lease", plain, manifest.plain());
    }
    if (difference != null) {
      owner.commit("checking the owner of the promotion", List.of());
      throw RsmException.fatal(
          ("The promotion is not finished, because the keys have changed since the fence: %s. Find"
                  + " out who else writes to the standby, and check its keys. %s")
              .formatted(difference, Skip.VERIFICATION.advice()));
    }
    return String.format(
        Locale.ROOT,
        "verified: %,d keys are as at the fence, %,d of them with a lease%s",
        plain.keys() + leased.keys(),
        found.finished().size(),
        missing == 0 ? "" : String.format(Locale.ROOT, "; %,d more have expired", missing));
  }

  private static String describe(String kind, Checksum now, Checksum atFence) {
    return now.keys() == atFence.keys()
        ? String.format(Locale.ROOT, "some of the %,d keys %s differ", now.keys(), kind)
        : String.format(
            Locale.ROOT, "there are %,d keys %s instead of %,d", now.keys(), kind, atFence.keys());
  }
}
