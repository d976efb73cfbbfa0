package io.picsou.standby.promotion;

import static io.picsou.standby.promotion.Plural.count;

import com.google.common.collect.Iterables;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.rsm.RsmException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * Verifies that a promotion has left the keys and values as they were at the fence, and has
 * attached every recorded lease. Normally a {@link WriteAudit} proves that. Otherwise it reads the
 * keys, and compares them with a stored {@link Manifest}, because the revision of the fence may be
 * compacted before an interrupted promotion is repeated. Not thread-safe.
 *
 * <p>A repeated promotion knows less. If leased keys stay expired, it checks only the number of the
 * others. If the fence is compacted or a leased key has expired, it cannot explain every change of
 * a bumped standby. It then fails for harmless ones too, such as a write that kept a key's value,
 * or the deletion of a foreign key that the sink had not recorded.
 */
final class Verification {
  private static final String RECORDING = "recording the checksums of the keys";
  private static final String PLAIN = "without a lease";

  private final KvClient etcd;
  private final Standby standby;
  private final Ownership owner;
  private final PromotionPlan plan;
  private final ProgressListener progress;
  private Manifest manifest;

  /** This is null if the keys have to be read in any case. */
  private WriteAudit audit;

  /** The leased keys that the audit has seen expire. */
  private long expiredKeys;

  Verification(
      KvClient etcd,
      Standby standby,
      Ownership owner,
      PromotionPlan plan,
      ProgressListener progress) {
    this.etcd = etcd;
    this.standby = standby;
    this.owner = owner;
    this.plan = plan;
    this.progress = progress;
  }

  /**
   * Stores the manifest, unless an earlier attempt has done so. It must be called before any key of
   * the range is changed.
   *
   * @param known the result of {@link PromotionPlan#knownPlainKeys}
   * @return the keys without a lease record
   */
  PlainKeys begin(KeyValue checkpoint, PlainKeys known) throws InterruptedException {
    long fence = checkpoint.getModRevision();
    manifest = Manifest.decode(etcd.get(RECORDING, standby.manifestKey(), 0).getValue());
    if (manifest != null && manifest.fence() == fence) {
      return known == null ? resumeWithChecksum() : known;
    }
    // A release that stores no manifest may have begun to restore the leases.
    boolean untouched =
        Fence.isFence(checkpoint.getValue()) && LeaseIds.read(etcd, standby).salt().isEmpty();
    Checksum leased = Checksum.of(plan.leases().all());
    long time = Instant.now().getEpochSecond();
    PlainKeys plain = known;
    if (untouched && known != null) {
      manifest =
          new Manifest(
              fence,
              time,
              Math.max(0, countKeys(fence) - leased.keys()),
              null,
              leased,
              /* isAttached= */ false);
    } else {
      plain = plan.readPlainKeys(untouched ? fence : 0);
      manifest = new Manifest(fence, time, plain.checksum(), leased);
    }
    if (untouched
        && !plan.skips(Skip.VERIFICATION)
        && (known != null || manifest.plainKeys() + leased.keys() >= RecentEvents.MIN_KEYS)) {
      audit =
          new WriteAudit(
              new RecentEvents(etcd, standby.config()),
              fence,
              owner.acquiredAt(),
              this::isHarmless);
      owner.reportTo(audit);
    }
    storeManifest();
    return plain;
  }

  /**
   * Writing the plain keys again would hide any change from a manifest that has only their number.
   */
  private PlainKeys resumeWithChecksum() throws InterruptedException {
    PlainKeys plain = plan.readPlainKeys(0);
    if (manifest.plain() == null && !plain.outdated().isEmpty() && !plan.skips(Skip.VERIFICATION)) {
      failOn(comparePlainKeys());
      manifest = manifest.withPlain(plain.checksum());
      storeManifest();
    }
    return plain;
  }

  /** Records that a repeated attempt needs no lease record. Call it after {@link #finish}. */
  void releaseRecords() throws InterruptedException {
    manifest = manifest.attached();
    storeManifest();
  }

  private void storeManifest() throws InterruptedException {
    owner.commit(RECORDING, List.of(Requests.put(standby.manifestKey(), manifest.encode())));
  }

  private long countKeys(long fence) throws InterruptedException {
    try {
      return KeyCount.of(etcd, standby.scope(), fence);
    } catch (HistoryUnavailableException e) {
      return KeyCount.of(etcd, standby.scope(), 0);
    }
  }

  private boolean isHarmless(Event event) {
    KeyValue key = event.getKv();
    if (!standby.scope().contains(key.getKey())) {
      return !key.getKey().startsWith(standby.leaseKeys().records());
    }
    LeasedKey leased = plan.index().get(key.getKey());
    if (event.getType() == Event.EventType.PUT) {
      return leased == null
          && standby
              .isOwnKey()
              .test(
                  new Page.Item(
                      key.getKey(),
                      key.getValue(),
                      key.getModRevision(),
                      key.getLease(),
                      key.getCreateRevision()));
    }
    boolean hasExpired =
        leased != null && leased.isValid() && !plan.skips(Skip.LEASES) && mayHaveExpired(leased);
    expiredKeys += hasExpired ? 1 : 0;
    return hasExpired;
  }

  private boolean mayHaveExpired(LeasedKey key) {
    return manifest.isOlderThan(plan.index().recordedTtl(key));
  }

  /** Returns whether the audit proves that only the promotion has changed the range until now. */
  boolean holdsSoFar() throws InterruptedException {
    return audit != null && audit.holdsUpTo(RevisionPlan.revision(etcd, standby));
  }

  /**
   * Checks the range, and describes the result.
   *
   * @param isAsPlanned the result of {@link LeaseRestorer#run}
   * @throws OwnershipLostException if it has changed, but another command has taken over
   * @throws RsmException if it has changed
   */
  List<String> finish(boolean isAsPlanned) throws InterruptedException {
    owner.reportTo(null);
    if (isAsPlanned && holdsSoFar()) {
      return List.of(
          "  verified from the history of etcd",
          summary(plan.leases().keys().size() - expiredKeys, expiredKeys));
    }
    return List.of("  verified by reading the keys", readAndCompare());
  }

  private String readAndCompare() throws InterruptedException {
    if (manifest.isAttached()) {
      failOn(comparePlainKeys());
      return "Verified %s without a lease. An earlier attempt has finished the %s.%s"
          .formatted(
              count(manifest.plainKeys(), "key"),
              count(manifest.leased().keys(), "leased key"),
              manifest.isOlderThan(Promotion.LONG_TTL_SECONDS)
                      || !plan.index().in(LeasedKey.State.MISSING).isEmpty()
                  ? " Some of those may have expired since."
                  : "");
    }
    LeasedKeys found = new LeasedKeys();
    new LeaseReader(etcd, standby, plan.limits()).readAll(found::add, progress);
    long missing = manifest.leased().keys() - found.finished.keys();
    // The values of expired keys are unknown, so after an expiry only the keys can be counted.
    if (missing > 0 ? missing > found.mayHaveExpired : !found.finished.equals(manifest.leased())) {
      failOn(describe("with their lease", found.finished.keys(), manifest.leased().keys()));
    }
    failOn(comparePlainKeys());
    return summary(found.attached, missing);
  }

  /** Sums up the keys that have a lease record. */
  private final class LeasedKeys {
    private Checksum finished = Checksum.EMPTY;
    private long attached;
    private long mayHaveExpired;

    void add(LeasedKey key) {
      boolean isAttached = key.state() == LeasedKey.State.ATTACHED;
      if (isAttached || (plan.skips(Skip.LEASES) && key.isValid() && !key.isDeleted())) {
        finished = finished.plus(key.hash());
        attached += isAttached ? 1 : 0;
      } else if (key.state() == LeasedKey.State.MISSING && mayHaveExpired(key)) {
        mayHaveExpired++;
      }
    }
  }

  /** Returns how the plain keys differ from those at the fence, or null if they do not. */
  private String comparePlainKeys() throws InterruptedException {
    if (manifest.plain() != null) {
      return compareWith(manifest.plain());
    }
    String difference = compareRevisions();
    try {
      // A key may have its old value again, or belong to the standby's own clients.
      Checksum atFence = difference == null ? null : readChecksumAtFence();
      return atFence == null ? difference : compareWith(atFence);
    } catch (HistoryUnavailableException e) {
      return difference;
    }
  }

  private String compareWith(Checksum atFence) throws InterruptedException {
    Checksum now = plan.readPlainKeys(0).checksum();
    return now.equals(atFence) ? null : describe(PLAIN, now.keys(), atFence.keys());
  }

  /** Returns null if it cannot tell which keys were plain, because a leased key is gone. */
  private Checksum readChecksumAtFence() throws InterruptedException {
    if (Iterables.size(plan.leases().all()) != manifest.leased().keys()) {
      return null;
    }
    Page.Reader keys =
        plan.keysExcept(plan.index()::isLeased, manifest.fence(), /* keysOnly= */ false);
    return PlainKeys.read(keys, standby, 0, 0).checksum();
  }

  /** The keys are unchanged if they are as many as at the fence, and none was written since. */
  private String compareRevisions() throws InterruptedException {
    // etcd 3.7 reports a lease only together with the value.
    Page.Reader reader =
        plan.keysExcept(plan.index()::isLeased, 0, /* keysOnly= */ !manifest.isAttached());
    long keys = 0;
    boolean isWritten = false;
    Page page;
    do {
      page = reader.next();
      for (Page.Item key : page.items()) {
        if (manifest.isAttached() && key.leased() && key.revision() > manifest.fence()) {
          continue;
        }
        boolean isOwn = standby.isOwnKey().test(key);
        keys += isOwn && key.created() > manifest.fence() ? 0 : 1;
        isWritten |= !isOwn && key.revision() > manifest.fence();
      }
    } while (!page.last());
    return isWritten || keys != manifest.plainKeys()
        ? describe(PLAIN, keys, manifest.plainKeys())
        : null;
  }

  private void failOn(String difference) throws InterruptedException {
    if (difference != null) {
      owner.commit("checking the owner of the promotion", List.of());
      throw RsmException.fatal(
          ("The promotion is not finished, because the keys have changed since the fence: %s. Find"
                  + " out who else writes to the standby, and check its keys. %s")
              .formatted(difference, Skip.VERIFICATION.advice()));
    }
  }

  private String summary(long attached, long expired) {
    return "Verified %s%s: the promotion has changed no value.%s"
        .formatted(
            count(manifest.plainKeys() + manifest.leased().keys() - expired, "key"),
            attached == 0
                ? ""
                : String.format(Locale.ROOT, ", including %,d with a lease", attached),
            expired == 0 ? "" : " Meanwhile, %s expired.".formatted(count(expired, "more key")));
  }

  private static String describe(String kind, long now, long atFence) {
    return now == atFence
        ? String.format(Locale.ROOT, "some of the %,d keys %s differ", now, kind)
        : String.format(Locale.ROOT, "there are %,d keys %s instead of %,d", now, kind, atFence);
  }
}
