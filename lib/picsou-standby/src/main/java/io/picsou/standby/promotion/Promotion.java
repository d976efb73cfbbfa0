package io.picsou.standby.promotion;

import static io.picsou.standby.promotion.Plural.count;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.rsm.RsmException;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Checks the ranges of one standby before their fences, and prepares them for clients afterwards.
 * One instance serves all ranges of a command, because they share the quota. Not thread-safe.
 */
public final class Promotion {
  /** The objection to a user who may not compact the standby. */
  public static final String MAY_NOT_COMPACT =
      "This user may not compact the standby, so clients that resume a watch would miss changes"
          + " without an error. Promote as root, or bump the standby.";

  /** A request is retried for at least this long. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /**
   * etcd serves no other write while it deletes a range, which takes seconds for many more keys.
   */
  static final int RECORDS_PER_DELETION = 10_000;

  /** A bulk transaction without a response ends its attempt, so later attempts use none. */
  private static final int ATTEMPTS_IN_BULK = 3;

  /**
   * A shorter lease is likely to expire during an interruption, and only its records can recover
   * it.
   */
  static final long LONG_TTL_SECONDS = 600;

  private final Set<Skip> skipped;

  /** Counts the attempts of each range, by its checkpoint key. */
  private final Multiset<ByteString> attempts = HashMultiset.create();

  /** The bytes that the checked ranges need for their leases, by their checkpoint keys. */
  private final Map<ByteString, Long> leaseBytes = new HashMap<>();

  /** The bytes with which the ranges of a dry run would write their keys again. */
  private final Map<ByteString, Long> rewriteBytes = new HashMap<>();

  /**
   * The leased keys of the ranges that are not prepared yet. The references are soft, because a
   * command can promote any number of ranges.
   */
  private final Map<ByteString, SoftReference<LeaseIndex>> indexes = new HashMap<>();

  /** The index that was used last, which the garbage collector must not take. */
  private LeaseIndex index;

  /** The thread of {@link #prefetch}, or null. Nothing else uses an index until it has ended. */
  private Thread prefetcher;

  /** What {@link #readOnce} has found in those ranges. */
  private final Map<ByteString, PlainKeys> plainKeys = new HashMap<>();

  /** The ranges for which {@link #renewEarlierLeases} has found an interrupted attempt. */
  private final Set<ByteString> renewed = ConcurrentHashMap.newKeySet();

  private final long heapBytes;
  private volatile ProgressListener progress = ProgressListener.NONE;
  private volatile Duration timeout = TIMEOUT;
  private boolean hasCompacted;

  /** This is null until there are leases to renew. */
  private LeaseKeeper keeper;

  /** Creates a promotion that leaves out the given parts. */
  public Promotion(Set<Skip> skipped) {
    this(skipped, Runtime.getRuntime().maxMemory());
  }

  Promotion(Set<Skip> skipped, long heapBytes) {
    this.skipped = Set.copyOf(skipped);
    this.heapBytes = heapBytes;
  }

  public boolean skips(Skip part) {
    return skipped.contains(part);
  }

  /** Sets how long one request may be retried. */
  public void retryFor(Duration limit) {
    timeout = limit;
  }

  /**
   * Lets the restored leases expire. Call it when clients are admitted, or when the command fails.
   */
  public synchronized void stopRenewing() {
    if (keeper != null) {
      keeper.close();
      keeper = null;
    }
    renewed.clear();
  }

  private synchronized LeaseKeeper keeper(EtcdConfig config) {
    if (keeper == null) {
      keeper =
          new LeaseKeeper(
              config,
              timeout,
              (activity, done, total) -> progress.onProgress(activity, done, total));
    }
    return keeper;
  }

  /**
   * Short leases of an interrupted attempt would expire while this one reads the keys and waits for
   * the ownership. Their IDs follow from the recorded TTLs. Leases of bulk transactions have other
   * IDs, but they are few, so {@link ExpiredKeys} recovers them quickly.
   */
  private void renewEarlierLeases(KvClient etcd, Standby standby) throws InterruptedException {
    LeaseIds ids = LeaseIds.read(etcd, standby);
    if (ids.revision() > 0 && renewed.add(standby.checkpointKey())) {
      List<Long> shortestFirst =
          LeaseReader.readTtls(etcd, standby).entrySet().stream()
              .filter(ttl -> ttl.getValue() < LONG_TTL_SECONDS)
              .sorted(Map.Entry.comparingByValue())
              .map(ttl -> ids.newId(ttl.getKey()))
              .toList();
      keeper(standby.config()).adopt(etcd, shortestFirst);
    }
  }

  /** Sets the listener for the progress of long steps. */
  public void reportTo(ProgressListener listener) {
    progress = listener;
  }

  /** Returns whether the user of a client may compact its cluster. It changes nothing. */
  public static boolean mayCompact(KvClient etcd) throws InterruptedException {
    return Compaction.isAllowed(etcd);
  }

  /**
   * Checks that the standby allows the promotion of a range. It changes no key, but renews the
   * leases of an interrupted attempt until {@link #stopRenewing}.
   *
   * @param known the objections that the caller has found
   * @return the warnings for the operator
   * @throws PromotionRefusedException if it does not, with a message that names the ways forward
   */
  public List<String> check(Standby standby, Objection... known) throws InterruptedException {
    try (KvClient etcd = new KvClient(standby.config(), timeout)) {
      awaitPrefetch();
      renewEarlierLeases(etcd, standby);
      PromotionPlan plan = plan(etcd, standby, revision -> false);
      PlainKeys plain = ClientHazards.promisesModRevisions(plan) ? readOnce(standby, plan) : null;
      check(standby, plan, plain, known);
      return plan.warnings();
    }
  }

  /** Makes those parts of {@link #check} whose cost does not grow with the number of keys. */
  public void checkWithoutScan(Standby standby) throws InterruptedException {
    try (KvClient etcd = new KvClient(standby.config(), timeout)) {
      LeaseIndex unread = new LeaseIndex(heapBytes);
      new PromotionPlan(
              etcd, standby, skipped, unread, revision -> false, progress, /* isThorough= */ false)
          .check(null, 0, List.of());
    }
  }

  /** Returns the keys without a lease as they were at the first call, unless none is outdated. */
  private PlainKeys readOnce(Standby standby, PromotionPlan plan) throws InterruptedException {
    PlainKeys known = plan.knownPlainKeys(null, 0);
    if (known != null) {
      return known;
    }
    if (!plainKeys.containsKey(standby.checkpointKey())) {
      plainKeys.put(standby.checkpointKey(), plan.readPlainKeys(plan.revision().gap().standby()));
    }
    return plainKeys.get(standby.checkpointKey());
  }

  /**
   * Reads before the fence what the promotion would otherwise read while clients wait. A second
   * call reads only the changes.
   */
  public void readAhead(Standby standby) throws InterruptedException {
    try (KvClient etcd = new KvClient(standby.config(), timeout)) {
      readOnce(standby, plan(etcd, standby, revision -> false));
    }
  }

  /**
   * Begins in the background to read the leased keys of a range, and to renew the leases of an
   * interrupted attempt. Call it before the check.
   */
  public void prefetch(EtcdConfig config, ByteString checkpointKey, KeyIntervals scope)
      throws InterruptedException {
    awaitPrefetch();
    Standby standby = new Standby(config, checkpointKey, scope, 0, 0);
    LeaseIndex keys = index(standby);
    Runnable read =
        () -> {
          try (KvClient etcd = new KvClient(config, timeout)) {
            renewEarlierLeases(etcd, standby);
            keys.update(
                etcd,
                standby,
                RequestLimits.probe(etcd, standby),
                revision -> false,
                (activity, done, total) -> progress.onProgress(activity, done, total));
          } catch (RsmException | InterruptedException e) {
            // The index stays incomplete, so the check reads the keys and reports the cause.
          }
        };
    prefetcher = new Thread(read, "picsou-leased-keys");
    prefetcher.setDaemon(true);
    prefetcher.start();
  }

  private void awaitPrefetch() throws InterruptedException {
    if (prefetcher != null) {
      prefetcher.join();
    }
  }

  private PromotionPlan plan(KvClient etcd, Standby standby, LongPredicate isKnown)
      throws InterruptedException {
    awaitPrefetch();
    return new PromotionPlan(
        etcd, standby, skipped, index(standby), isKnown, progress, /* isThorough= */ true);
  }

  private LeaseIndex index(Standby standby) {
    SoftReference<LeaseIndex> kept = indexes.get(standby.checkpointKey());
    index = kept == null ? null : kept.get();
    if (index == null) {
      index = new LeaseIndex(heapBytes);
      indexes.put(standby.checkpointKey(), new SoftReference<>(index));
    }
    return index;
  }

  private void check(Standby standby, PromotionPlan plan, PlainKeys plain, Objection... known)
      throws InterruptedException {
    plan.check(plain, ofOtherRanges(leaseBytes, standby), List.of(known));
    leaseBytes.put(standby.checkpointKey(), plan.leaseGrowth());
  }

  private static long ofOtherRanges(Map<ByteString, Long> bytes, Standby standby) {
    return bytes.values().stream().mapToLong(Long::longValue).sum()
        - bytes.getOrDefault(standby.checkpointKey(), 0L);
  }

  /**
   * Describes for the operator what a promotion would find and do now, and then fails if {@link
   * #check} would. It changes nothing.
   */
  public void report(Standby standby, Consumer<String> out, Objection... known)
      throws InterruptedException {
    try (KvClient etcd = new KvClient(standby.config(), timeout)) {
      long start = System.nanoTime();
      PromotionPlan plan = plan(etcd, standby, revision -> false);
      // Without a watch, the leased keys are read again after the last write.
      Duration reads =
          standby.isSourceLost() || ClusterWatch.isAllowed(etcd)
              ? Duration.ZERO
              : Duration.ofNanos(System.nanoTime() - start);
      boolean compacts = !skipped.contains(Skip.COMPACTION) && plan.compaction().isAllowed();
      out.accept(Readiness.lag(standby, plan.revision()));
      out.accept(Readiness.gap(plan.revision(), compacts));
      Readiness.leases(plan, "A promotion restores").forEach(out);
      PlainKeys unread = plan.knownPlainKeys(null, 0);
      start = System.nanoTime();
      PlainKeys plain = unread == null ? plan.readPlainKeys(0) : unread;
      Duration scan = Duration.ofNanos(System.nanoTime() - start);
      long reserved = ofOtherRanges(leaseBytes, standby) + ofOtherRanges(rewriteBytes, standby);
      String obstacle = plan.rewriteObstacle(plain, reserved);
      long rewritten = obstacle == null ? plain.outdated().size() : 0;
      long growth = obstacle == null ? plain.growth() : 0;
      rewriteBytes.put(standby.checkpointKey(), growth);
      if (obstacle != null && !ClientHazards.promisesModRevisions(plan)) {
        out.accept(Readiness.staleComparisons(obstacle));
      } else if (rewritten > 0) {
        out.accept(Readiness.rewrite("A promotion writes", rewritten, plan.revision()));
      }
      LargeLeases large = LargeLeases.of(plan, Math.max(0, plan.spareBytes(reserved + growth)));
      out.accept(
          Readiness.space(
              plan.storage(),
              plan.revisionGrowth() + plan.leaseGrowth() + large.growth(plan) + growth));
      boolean scans = standby.isSourceLost() || plan.knownPlainKeys(plain, reserved) == null;
      new Estimate(
              plan,
              large,
              plan.limits().measureCommit(),
              scans ? reads.plus(scan) : reads,
              rewritten,
              growth)
          .describe()
          .forEach(out);
      Readiness.ownKeys(plain).ifPresent(out);
      plan.warnings().forEach(out);
      check(standby, plan, plain, known);
    }
  }

  /**
   * Raises the revision, writes the keys again, restores the leases, verifies the result and
   * compacts. The leases are renewed until {@link #stopRenewing}. It may be repeated after a
   * failure at any point, until {@link #cleanup} is committed.
   *
   * @param standby the standby, whose checkpoint must already be fenced
   * @param owner the acquired ownership of the standby's range
   * @return false if clients that watch have to be restarted; the output says why
   * @throws RsmException if a check or the verification fails, or if the standby refuses a request
   *     or does not answer
   * @throws OwnershipLostException if the ownership ends before the last transaction
   */
  public boolean prepareClients(Standby standby, Ownership owner, Consumer<String> out)
      throws InterruptedException {
    try (KvClient etcd = new KvClient(standby.config(), timeout)) {
      KeyValue checkpoint = etcd.get("reading the fence", standby.checkpointKey(), 0);
      long fence = Fence.isFence(checkpoint.getValue()) ? checkpoint.getModRevision() : 0;
      PromotionPlan plan = plan(etcd, standby, each -> each == fence || each == owner.acquiredAt());
      check(standby, plan, null);
      LeaseKeeper leases = keeper(standby.config());
      long reserved = ofOtherRanges(leaseBytes, standby);
      if (new ExpiredKeys(etcd, owner, standby, plan)
          .recover(leases, plan.spareBytes(reserved), progress, out)) {

        plan = plan(etcd, standby, each -> false);
        check(standby, plan, null);
      }
      indexes.remove(standby.checkpointKey());
      index = null;
      Verification verification = new Verification(etcd, standby, owner, plan, progress);
      PlainKeys known = plan.knownPlainKeys(plainKeys.remove(standby.checkpointKey()), reserved);
      PlainKeys plain = verification.begin(checkpoint, known);
      String obstacle = plan.rewriteObstacle(plain, reserved);
      if (obstacle != null) {
        // The keys may have grown since the check before the fence.
        refuseUnlessAccepted(plan, obstacle);
      }
      RevisionPlan revision = plan.revision();
      if (revision.writes() > 0) {
        raiseRevision(owner, standby, revision, out);
      } else if (!revision.isReachable()) {
        out.accept(
            "warning: The revision was not raised, because %s.".formatted(revision.obstacle()));
      }
      if (revision.mayGoBackwards()) {
        out.accept(Readiness.MAY_GO_BACKWARDS);
      }
      long growth = rewrite(owner, plan, plain, obstacle, out);
      Readiness.ownKeys(plain).ifPresent(out);
      boolean mayUseBulk = attempts.add(standby.checkpointKey(), 1) < ATTEMPTS_IN_BULK;
      LargeLeases large =
          LargeLeases.of(plan, mayUseBulk ? Math.max(0, plan.spareBytes(reserved + growth)) : -1);
      boolean isAsPlanned =
          new LeaseRestorer(etcd, owner, standby, plan, large, leases, progress).run(verification);
      leaseBytes.remove(standby.checkpointKey());
      Readiness.leases(plan, "Restored").forEach(out);
      if (!skipped.contains(Skip.VERIFICATION)) {
        verification.finish(isAsPlanned).forEach(out);
      }

      if (plan.keysLeftWithoutLease() == 0
          && Iterables.size(plan.leases().all()) > RECORDS_PER_DELETION) {
        verification.releaseRecords();
        deleteMostRecords(owner, standby, plan);
      }
      // A compaction discards the history from which expired keys are recovered, so it comes last.
      leases.refresh(etcd);
      return compact(owner, standby, plan.compaction(), out)
          && revision.isReachable()
          && !revision.mayGoBackwards();
    }
  }

  /**
   * Leaves only as many lease records as {@link #cleanup} can delete at once, and those of short
   * leases.
   */
  private void deleteMostRecords(Ownership owner, Standby standby, PromotionPlan plan)
      throws InterruptedException {
    List<ByteString> names = new ArrayList<>();
    plan.leases().all().forEach(key -> names.add(key.key()));
    names.sort(KeyInterval.ORDER);
    LeaseKeys layout = standby.leaseKeys();
    for (int end = RECORDS_PER_DELETION; end < names.size(); end += RECORDS_PER_DELETION) {
      if (names.subList(end - RECORDS_PER_DELETION, end).stream()
          .anyMatch(name -> plan.index().recordedTtl(plan.index().get(name)) < LONG_TTL_SECONDS)) {
        continue;
      }
      KeyInterval records =
          new KeyInterval(
              layout.record(names.get(end - RECORDS_PER_DELETION)), layout.record(names.get(end)));
      owner.commit("deleting lease records", List.of(Requests.deleteRange(records)));
      progress.onProgress(
          "deleting lease records", (long) end + RECORDS_PER_DELETION, names.size());
    }
  }

  /**
   * Returns the operations that delete the lease records and the temporary keys, including the
   * owner's. Commit them with the role record that ends the promotion, so that a repeated attempt
   * always finds what it needs for the verification.
   */
  public static List<RequestOp> cleanup(Standby standby) {
    LeaseKeys layout = standby.leaseKeys();
    return List.of(
        Requests.deletePrefix(layout.records()),
        Requests.deletePrefix(layout.tables()),
        Requests.deletePrefix(layout.promotion("")));
  }

  /**
   * Raises the revision by empty writes. etcd has no request that sets the revision, but each write
   * increments it.
   */
  private void raiseRevision(
      Ownership owner, Standby standby, RevisionPlan plan, Consumer<String> out)
      throws InterruptedException {
    out.accept(
        String.format(
            Locale.ROOT,
            "  raising the revision from %d to %d",
            plan.gap().standby(),
            plan.goal()));
    List<RequestOp> write = emptyWrite(standby);

    long left = plan.writes();
    while (left > 0) {
      int window = (int) Math.min(left, KvClient.MAX_IN_FLIGHT);
      left = plan.goal() - owner.commit("raising the revision", write, window);
      progress.onProgress("raising the revision", plan.writes() - left, plan.writes());
    }
    out.accept(Readiness.raised(plan));
  }

  /** Returns how much that makes the database grow. */
  private long rewrite(
      Ownership owner, PromotionPlan plan, PlainKeys plain, String obstacle, Consumer<String> out)
      throws InterruptedException {
    int keys = plain.outdated().size();
    if (obstacle != null) {
      out.accept(Readiness.staleComparisons(obstacle));
    } else if (keys > 0) {
      out.accept("  mod revisions are too low in " + count(keys, "key"));
      boolean isAllowed = KeyRewriter.run(owner, plan.limits(), plain.outdated(), progress);
      if (!isAllowed) {
        refuseUnlessAccepted(plan, KeyRewriter.DENIED);
      }
      out.accept(
          isAllowed
              ? Readiness.rewrite("Wrote", keys, plan.revision())
              : Readiness.staleComparisons(KeyRewriter.DENIED));
    }
    return obstacle == null ? plain.growth() : 0;
  }

  private static void refuseUnlessAccepted(PromotionPlan plan, String rewriteObstacle) {
    if (ClientHazards.promisesModRevisions(plan)) {
      throw new PromotionRefusedException(
          List.of(ClientHazards.staleModRevisions(rewriteObstacle)));
    }
  }

  /** Returns false if a compaction is needed, but the operator has to make it. */
  private boolean compact(
      Ownership owner, Standby standby, Compaction compaction, Consumer<String> out)
      throws InterruptedException {
    // A watch from the compacted revision itself still works, so that must be above the goal.
    long revision = owner.commit("ending the promotion", emptyWrite(standby));
    // The old primary rejoins each earlier range at the revision of its promotion, which a second
    // compaction would discard.
    boolean isRedundant = hasCompacted && !standby.isSourceLost() && compaction.isUnnecessary();
    if (!isRedundant && !skipped.contains(Skip.COMPACTION) && compaction.tryAt(revision)) {
      hasCompacted = true;
      out.accept(
          String.format(
              Locale.ROOT,
              "Compacted the whole cluster's history at revision %d, so that clients that resume a watch must list the keys again.",
              revision));
      return true;
    }
    if (compaction.isUnnecessary()) {

      return true;
    }
    out.accept(
        "warning: The standby was not compacted. Before clients connect, run `etcdctl compact %s` as root, so that they list the keys again."
            .formatted(revision));
    return false;
  }

  private static List<RequestOp> emptyWrite(Standby standby) {
    return List.of(Requests.put(standby.emptyWriteKey(), ByteString.EMPTY));
  }
}
