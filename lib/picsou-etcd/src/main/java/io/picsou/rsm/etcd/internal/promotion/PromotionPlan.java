package io.picsou.rsm.etcd.internal.promotion;

import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.internal.promotion.PlainKeys.Outdated;
import io.picsou.rsm.etcd.keys.KeyText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * What the promotion of one range would do now, and whether the standby allows that. The check
 * before the fence, the dry run and the promotion itself all decide by it. It changes nothing. Not
 * thread-safe.
 */
final class PromotionPlan {
  /** What a granted lease adds to the database. */
  private static final int LEASE_BYTES = 128;

  /** A bound for the value of a lease record, without a saved value. */
  private static final int RECORD_BYTES = 64;

  /** Allows for the promotion's own keys, and for the inner pages of the database. */
  private static final int SLACK_BYTES = 128 << 10;

  /** Without a known quota, keys are written again only if that takes less space than this. */
  private static final long UNCHECKED_BYTES = 1 << 20;

  private final EtcdRequests etcd;
  private final Standby standby;
  private final Set<Skip> skipped;
  private final RevisionPlan revision;
  private final RecordedLeases leases;
  private final CreationOrder order;
  private final Storage storage;
  private final RequestLimits limits;

  PromotionPlan(EtcdRequests etcd, Standby standby, Set<Skip> skipped) throws InterruptedException {
    this.etcd = etcd;
    this.standby = standby;
    this.skipped = skipped;
    this.revision = RevisionPlan.read(etcd, standby, skipped.contains(Skip.REVISION));
    this.leases = RecordedLeases.read(etcd, standby);
    this.order =
        skipped.contains(Skip.ORDER)
            ? CreationOrder.unchanged(leases.keys())
            : CreationOrder.of(leases.keys());
    this.storage = Storage.read(standby.config());
    this.limits = RequestLimits.probe(etcd, standby);
  }

  RevisionPlan revision() {
    return revision;
  }

  RecordedLeases leases() {
    return leases;
  }

  CreationOrder order() {
    return order;
  }

  Storage storage() {
    return storage;
  }

  RequestLimits limits() {
    return limits;
  }

  Compaction compaction() {
    return new Compaction(etcd, standby, revision);
  }

  /** Reads the keys that get no lease, at a revision or, with 0, as they are now. */
  PlainKeys readPlainKeys(long atRevision) throws InterruptedException {
    Set<ByteString> leased = new HashSet<>();
    leases.all().forEach(each -> leased.add(each.key()));
    return PlainKeys.read(etcd, standby, atRevision, leased, revision.lastSeen());
  }

  /** Estimates how much raising the revision makes the database grow. */
  long revisionGrowth() {
    return revision.writes() * Storage.growth(1, standby.emptyWriteKey().size());
  }

  /** Estimates how much restoring the leases makes the database grow. */
  long leaseGrowth() {
    long bytes = orderGrowth() + (long) LEASE_BYTES * leases.ttls().size();
    int largest = 0;
    for (LeasedKey key : leases.keys()) {
      bytes += keyGrowth(key) + Storage.growth(1, standby.leaseKeys().record(key.key()).size());
      largest = Math.max(largest, key.value().size());
    }
    return SLACK_BYTES + bytes + Storage.copies(bytes, largest);
  }

  private long orderGrowth() {
    return order.toDelete().stream().mapToLong(this::keyGrowth).sum();
  }

  /** Attaching a key and deleting it both write the key, its record, and one copy of its value. */
  private long keyGrowth(LeasedKey key) {
    long record = (long) standby.leaseKeys().record(key.key()).size() + RECORD_BYTES;
    return Storage.growth(2, record + key.key().size() + key.value().size());
  }

  /**
   * Fails if the standby does not allow the promotion. The message has all reasons, each with the
   * ways forward.
   *
   * @param reserved the bytes that the promotions of other ranges need
   */
  void check(long reserved) throws InterruptedException {
    List<String> objections = new ArrayList<>();
    long needed = reserved + revisionGrowth() + leaseGrowth();
    if (!storage.alarms().isEmpty()) {
      objections.add(alarms());
    } else if (needed > storage.room() && !skipped.contains(Skip.QUOTA)) {
      objections.add(lackOfSpace(needed));
    } else if (!mayWrite(leases.keys().stream().map(LeasedKey::key).toList())) {
      objections.add(
          "This user may not write the keys that have a lease. Repeat the command as a user who"
              + " may write all replicated keys.");
    }
    if (!limits.hasEnoughOps()) {
      objections.add(
          "Its --max-txn-ops is too low. Restart its members with at least %d."
              .formatted(RequestLimits.MIN_OPS));
    }
    checkLargestKey(objections);
    if (!skipped.contains(Skip.COMPACTION)
        && !compaction().isAllowed()
        && !compaction().isUnnecessary()) {
      objections.add(
          "This user may not compact it, so clients that resume a watch would miss changes without"
              + " an error. Repeat the command as a user with the root role. "
              + Skip.COMPACTION.advice());
    }
    if (!objections.isEmpty()) {
      String separator = System.lineSeparator();
      throw RsmException.fatal(
          "The standby cannot be promoted as it is."
              + separator
              + String.join(separator, objections));
    }
  }

  /** The probe is a put, so it is not sent to a standby in which it could raise the alarm. */
  private boolean mayWrite(List<ByteString> keys) throws InterruptedException {
    return !storage.alarms().isEmpty() || storage.room() == 0 || limits.mayWrite(keys);
  }

  private String alarms() {
    return ("It refuses writes because of the alarm %s. For NOSPACE, run `etcdctl compact` and"
            + " `etcdctl defrag`, or raise its --quota-backend-bytes. For CORRUPT, replace the"
            + " damaged member. Then run `etcdctl alarm disarm`, and repeat the command.")
        .formatted(String.join(" and ", storage.alarms()));
  }

  private String lackOfSpace(long needed) {
    long lacking = needed - storage.room();
    String advice = Skip.QUOTA.advice();
    if (lacking <= orderGrowth()) {
      advice = Skip.ORDER.advice();
    } else if (lacking <= revisionGrowth()) {
      advice = Skip.REVISION.advice();
    } else if (lacking <= orderGrowth() + revisionGrowth()) {
      advice =
          "To promote anyway, add --skip order,revision. %s %s"
              .formatted(Skip.ORDER.consequence(), Skip.REVISION.consequence());
    }
    return ("The promotion needs about %s, but its quota of %s leaves room for %s. Run `etcdctl"
            + " compact` and `etcdctl defrag`, or raise its --quota-backend-bytes. %s")
        .formatted(
            mebibytes(needed), mebibytes(storage.quotaBytes()), mebibytes(storage.room()), advice);
  }

  private void checkLargestKey(List<String> objections) throws InterruptedException {
    LeasedKey largest =
        order.toDelete().stream()
            .max(Comparator.comparingInt(key -> LeaseRestorer.size(standby, key)))
            .orElse(null);
    if (largest != null && !limits.fits(LeaseRestorer.size(standby, largest))) {
      objections.add(
          "The key %s is too large to be created again. Raise its --max-request-bytes. %s"
              .formatted(KeyText.of(largest.key()), Skip.ORDER.advice()));
    }
  }

  /**
   * Returns why a comparison with an old mod revision may succeed after the promotion, or null if
   * writing the outdated keys again prevents that.
   *
   * @param reserved the bytes that the promotions of other ranges need
   */
  String rewriteObstacle(PlainKeys plain, long reserved) throws InterruptedException {
    if (!revision.isReachable()) {
      return "the revision is not raised";
    }
    if (plain.outdated().isEmpty()) {
      return null;
    }
    if (skipped.contains(Skip.REWRITE)) {
      return "--skip has " + Skip.REWRITE;
    }
    if (plain.outdated().size() > KeyRewriter.MAX_KEYS) {
      return String.format(
          Locale.ROOT, "writing more than %,d keys again takes too long", KeyRewriter.MAX_KEYS);
    }
    // This step is optional, so it leaves a tenth of the quota for the clients.
    long needed = reserved + revisionGrowth() + leaseGrowth() + plain.growth();
    if (storage.isKnown()
        ? needed + storage.quotaBytes() / 10 > storage.room()
        : plain.growth() > UNCHECKED_BYTES) {
      return "writing the keys again takes %s, which %s"
          .formatted(
              mebibytes(plain.growth()),
              storage.isKnown() ? "is too much for the quota" : "may exceed the unknown quota");
    }
    return mayWrite(plain.outdated().stream().map(Outdated::key).toList())
        ? null
        : KeyRewriter.DENIED;
  }

  static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%,.1f MiB", bytes / (double) (1 << 20));
  }
}
