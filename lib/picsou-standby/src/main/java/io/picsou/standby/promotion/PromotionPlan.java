package io.picsou.standby.promotion;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.replication.readiness.Storage;
import io.picsou.standby.promotion.PlainKeys.Outdated;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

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

  /** Without a known quota, an optional step runs only if it takes less space than this. */
  private static final long UNCHECKED_BYTES = 1 << 20;

  /** The parts that can be left out to save space, with the least harmful choice first. */
  private static final List<List<Skip>> SPACE_SAVERS =
      List.of(
          List.of(Skip.ORDER),
          List.of(Skip.REVISION),
          List.of(Skip.ORDER, Skip.REVISION),
          List.of(Skip.LEASES),
          List.of(Skip.LEASES, Skip.REVISION));

  private final KvClient etcd;
  private final Standby standby;
  private final Set<Skip> skipped;
  private final LeaseIndex index;
  private final ProgressListener progress;
  private final ByteString records;
  private final RevisionPlan revision;
  private final RecordedLeases recorded;
  private final RecordedLeases leases;
  private final CreationOrder order;
  private final long leaseGrowth;
  private final Storage storage;
  private final RequestLimits limits;

  /**
   * Reads the standby, and updates the index of its leased keys.
   *
   * @param isKnown selects revisions that change neither a key of the range nor a lease record
   * @param isThorough false leaves out the leased keys and the probes of the request limits. Such a
   *     plan finds only some objections, and must not be carried out
   */
  PromotionPlan(
      KvClient etcd,
      Standby standby,
      Set<Skip> skipped,
      LeaseIndex index,
      LongPredicate isKnown,
      ProgressListener progress,
      boolean isThorough)
      throws InterruptedException {
    this.etcd = etcd;
    this.standby = standby;
    this.skipped = skipped;
    this.index = index;
    this.progress = progress;
    this.records = standby.leaseKeys().records();
    this.revision = RevisionPlan.read(etcd, standby, skipped);
    this.limits =
        isThorough ? RequestLimits.probe(etcd, standby) : new RequestLimits(etcd, standby);
    // Without the source's revision, only the records can show that leases were replicated.
    if (isThorough || !revision.hasLeases()) {
      index.update(etcd, standby, limits, isKnown, progress);
    }
    this.recorded = index.leases();
    this.leases = leases(skipped);
    this.order = order(leases, skipped);
    this.leaseGrowth = leaseGrowth(leases, order);
    this.storage = Storage.read(standby.config());
  }

  private CreationOrder order(RecordedLeases restored, Set<Skip> without) {
    return without.contains(Skip.ORDER)
        ? CreationOrder.unchanged(restored.keys(), restored::ttl)
        : CreationOrder.of(restored.keys(), index.size(), restored::ttl);
  }

  private RecordedLeases leases(Set<Skip> without) {
    return without.contains(Skip.LEASES) ? recorded.withoutAttaching() : recorded;
  }

  boolean skips(Skip skip) {
    return skipped.contains(skip);
  }

  /** Returns how many keys get no lease, because the operator has chosen so. */
  int keysLeftWithoutLease() {
    return recorded.keys().size() - leases.keys().size();
  }

  Standby standby() {
    return standby;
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

  /** Returns the order of a promotion with {@link Skip#ORDER}. */
  CreationOrder unchangedOrder() {
    return order(leases, Set.of(Skip.ORDER));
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

  LeaseIndex index() {
    return index;
  }

  /**
   * Returns a summary of the plain keys that spares the promotion from reading them, or null. That
   * takes a proof that it writes none of them again.
   *
   * @param earlier the result of an earlier read, or null
   */
  PlainKeys knownPlainKeys(PlainKeys earlier, long reserved) throws InterruptedException {
    if (standby.floor() > 0 && standby.floor() >= revision.lastSeen()) {
      return PlainKeys.UNREAD;
    }
    if (earlier == null || !earlier.isCountable()) {
      return null;
    }
    if (earlier.floor() >= revision.lastSeen()) {
      return PlainKeys.UNREAD;
    }
    return rewriteObstacle(earlier, reserved) == null ? null : earlier;
  }

  /**
   * Reads the keys that get no lease, at a revision, or as they are now if that is 0 or compacted.
   */
  PlainKeys readPlainKeys(long atRevision) throws InterruptedException {
    try {
      return PlainKeys.read(
          keysExcept(index::isLeased, atRevision, /* keysOnly= */ false),
          standby,
          revision.lastSeen(),
          revision.gap().standby());
    } catch (HistoryUnavailableException e) {
      if (atRevision == 0) {
        throw e;
      }
      return readPlainKeys(0);
    }
  }

  /** Opens a reader for the range that reports its progress. */
  Page.Reader keysExcept(Predicate<ByteString> isLeftOut, long atRevision, boolean keysOnly)
      throws InterruptedException {
    long total = KeyCount.of(etcd, standby.scope(), atRevision);
    AtomicLong done = new AtomicLong();
    return new KeyPages(
            next -> {
              RangeResponse page = etcd.range("reading keys", next.get());
              progress.onProgress("reading keys", done.addAndGet(page.getKvsCount()), total);
              return page;
            })
        .at(atRevision, standby.scope(), keysOnly, 0, isLeftOut.negate());
  }

  /**
   * Returns the bytes that optional steps may add. They leave a tenth of the quota for the clients.
   *
   * @param reserved the bytes that other steps and other ranges need
   */
  long spareBytes(long reserved) {
    if (!storage.isKnown()) {
      return UNCHECKED_BYTES;
    }
    return storage.room()
        - Math.max(0, storage.quotaBytes()) / 10
        - (reserved + revisionGrowth() + leaseGrowth());
  }

  /** Estimates how much raising the revision makes the database grow. */
  long revisionGrowth() {
    return revision.writes() * Storage.growth(1, standby.emptyWriteKey().size());
  }

  /** Estimates how much restoring the leases makes the database grow. */
  long leaseGrowth() {
    return leaseGrowth;
  }

  long leaseGrowth(CreationOrder creation) {
    return leaseGrowth(leases, creation);
  }

  private long leaseGrowth(RecordedLeases restored, CreationOrder creation) {
    long bytes = (long) LEASE_BYTES * restored.ttls().size();
    int largest = 0;
    for (LeasedKey key : Iterables.concat(creation.toDelete(), restored.keys())) {
      bytes += keyGrowth(key);
      largest = Math.max(largest, key.valueBytes());
    }
    // The records are deleted at the end.
    for (LeasedKey key : restored.all()) {
      bytes += Storage.growth(1, (long) records.size() + key.key().size());
    }
    return SLACK_BYTES + bytes + Storage.copies(bytes, largest);
  }

  /** Attaching a key and deleting it both write the key, its record, and one copy of its value. */
  long keyGrowth(LeasedKey key) {
    long record = (long) records.size() + key.key().size() + RECORD_BYTES;
    return Storage.growth(2, record + key.key().size() + key.valueBytes());
  }

  /**
   * Fails if the standby does not allow the promotion, or if its clients would be misled. The
   * message has all reasons, each with the ways forward.
   *
   * @param plain the keys without a lease, or null if they have not been read
   * @param reserved the bytes that the promotions of other ranges need
   * @param known the objections that the caller has found
   * @throws PromotionRefusedException if there is any objection
   */
  void check(PlainKeys plain, long reserved, List<Objection> known) throws InterruptedException {
    List<Objection> objections = new ArrayList<>(known);
    long needed = reserved + revisionGrowth() + leaseGrowth();
    if (!storage.alarms().isEmpty()) {
      objections.add(Objection.of(alarms()));
    } else if (needed > storage.room() && !skipped.contains(Skip.QUOTA)) {
      objections.add(lackOfSpace(needed, reserved));
    } else if (!mayWrite(Lists.transform(leases.keys(), LeasedKey::key))) {
      objections.add(
          Objection.of(
              "This user may not write the keys that have a lease. Repeat the command as a user who"
                  + " may write all replicated keys."));
    }
    if (!limits.hasEnoughOps()) {
      objections.add(
          Objection.of(
              "Its --max-txn-ops is too low. Restart its members with at least %s."
                  .formatted(RequestLimits.MIN_OPS)));
    }
    checkLargestKey(objections);
    objections.addAll(ClientHazards.of(this, plain, reserved));
    if (objections.isEmpty()) {
      return;
    }
    long deleted = leases.keys().stream().filter(LeasedKey::isDeleted).count();
    throw deleted == 0
        ? new PromotionRefusedException(objections)
        : new PromotionRefusedException(
            objections,
            String.format(
                Locale.ROOT,
                "An interrupted promotion has saved and deleted %,d keys. They are missing until it is finished.",
                deleted));
  }

  /** Returns what the operator has to do, because the promotion cannot. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (storage.hidesAlarms()) {
      warnings.add(
          "warning: This user may not list the alarms of the standby. Run `etcdctl alarm list` there as root, because a promotion fails during an alarm.");
    }
    if (revision.mayGoBackwards()) {
      warnings.add(Readiness.MAY_GO_BACKWARDS);
    }
    return warnings;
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

  private Objection lackOfSpace(long needed, long reserved) {
    String text =
        ("The promotion needs about %s, but its quota of %s leaves room for %s. Run `etcdctl"
                + " compact` and `etcdctl defrag`, or raise its --quota-backend-bytes.")
            .formatted(
                mebibytes(needed), mebibytes(storage.quotaBytes()), mebibytes(storage.room()));
    return SPACE_SAVERS.stream()
        .filter(moreSkips -> reserved + growthWithout(moreSkips) <= storage.room())
        .findFirst()
        .map(moreSkips -> new Objection(text, moreSkips))
        .orElse(Objection.of(text));
  }

  private long growthWithout(List<Skip> moreSkips) {
    Set<Skip> all = Sets.union(skipped, Set.copyOf(moreSkips));
    RecordedLeases restored = leases(all);
    return leaseGrowth(restored, order(restored, all))
        + (all.contains(Skip.REVISION) ? 0 : revisionGrowth());
  }

  private void checkLargestKey(List<Objection> objections) throws InterruptedException {
    LeasedKey largest =
        order.toDelete().stream()
            .max(Comparator.comparingInt(key -> LeaseRestorer.size(records, key)))
            .orElse(null);
    if (largest != null && !limits.fits(LeaseRestorer.size(records, largest))) {
      objections.add(
          Objection.of(
              "The key %s is too large to be created again. Raise its --max-request-bytes, or the limit of a proxy before it."
                  .formatted(KeyText.of(largest.key())),
              Skip.ORDER));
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
    if (keysLeftWithoutLease() > 0) {
      return "--skip has " + Skip.LEASES;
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
    if (storage.isKnown()
        && !skipped.contains(Skip.QUOTA)
        && plain.growth() > spareBytes(reserved)) {
      return "writing the keys again takes %s, which is too much for the quota"
          .formatted(mebibytes(plain.growth()));
    }
    return mayWrite(plain.outdated().stream().map(Outdated::key).toList())
        ? null
        : KeyRewriter.DENIED;
  }

  static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%,.1f MiB", bytes / (double) (1 << 20));
  }
}
