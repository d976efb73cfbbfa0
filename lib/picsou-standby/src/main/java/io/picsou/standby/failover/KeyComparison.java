package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.client.scan.MergeCursor;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.client.scan.ResumingComparison;
import io.picsou.standby.planner.Baseline;
import io.picsou.standby.planner.Baseline.Verdict;
import io.picsou.standby.planner.Deletions;
import io.picsou.standby.planner.Differences;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Compares the replicated keys of the primary with those of another site. Both are read page by
 * page in key order, so they need not fit into memory. Not thread-safe.
 */
final class KeyComparison {
  /** How many differing keys a message lists. */
  static final int EXAMPLES = 5;

  /** Reads each page at the then current revision, which no compaction can remove. */
  private static final long CURRENT_REVISION = 0;

  private final Site primary;
  private final Site other;
  private final KeyPages primaryPages;
  private final KeyPages otherPages;
  private final ReservedKeys primaryReserved;
  private final ReservedKeys otherReserved;

  /** Receives the keys that must be saved. */
  interface Saver {
    /**
     * Saves one key of the other site.
     *
     * @param item the key's current state, or null if the key was deleted there
     */
    void save(Verdict verdict, ByteString key, Page.Item item);
  }

  KeyComparison(Site primary, Site other) {
    this.primary = primary;
    this.other = other;
    this.primaryPages = pages(primary);
    this.otherPages = pages(other);
    this.primaryReserved = primary.reserved();
    this.otherReserved = other.reserved();
  }

  private static KeyPages pages(Site site) {
    return new KeyPages(next -> site.etcd().range("reading keys", next.get()));
  }

  /**
   * Opens both sites for reading at the given revisions.
   *
   * @return a reader whose methods throw {@link HistoryUnavailableException} if a revision cannot
   *     be read
   */
  MergeCursor at(long primaryRevision, long otherRevision) {
    return new MergeCursor(
        reader(primary, primaryPages, primaryRevision, /* keysOnly= */ false),
        reader(other, otherPages, otherRevision, /* keysOnly= */ false));
  }

  /** Begins a comparison of all keys that outlasts compactions. */
  ResumingComparison resuming(ProgressListener progress) throws InterruptedException {
    return new ResumingComparison(
        keys(primary, primaryPages),
        keys(other, otherPages),
        KeyCount.of(primary.etcd(), primary.replicatedKeys(), CURRENT_REVISION),
        progress);
  }

  private ResumingComparison.Keys keys(Site site, KeyPages pages) {
    return (revision, from) ->
        pages.at(
            revision,
            site.replicatedKeys()
                .within(new KeyInterval(site.root().concat(from), ByteString.EMPTY)),
            /* keysOnly= */ false,
            site.root().size(),
            this::isReplicated);
  }

  private Page.Reader reader(Site site, KeyPages pages, long revision, boolean keysOnly) {
    return pages.at(
        revision, site.replicatedKeys(), keysOnly, site.root().size(), this::isReplicated);
  }

  boolean isReplicated(ByteString suffix) {
    return !primaryReserved.contains(primary.root().concat(suffix))
        && !otherReserved.contains(other.root().concat(suffix));
  }

  /**
   * Classifies all keys that differ, and passes those that must be saved to the saver.
   *
   * @param otherRevision the revision of the other site at which the baseline holds
   */
  Differences classify(
      Baseline baseline, long otherRevision, Saver saver, ProgressListener progress)
      throws InterruptedException {
    // Without a shared history, keys that only the primary has are of no interest.
    boolean readAllPrimaryKeys = !baseline.equals(Baseline.NONE);
    Deletions deletions = baseline.deletions();
    PastKeys past =
        new PastKeys(reader(other, pages(other), deletions.proofRevision(), /* keysOnly= */ true));
    long promotedAt = baseline.branch() == null ? 0 : baseline.branch().promotedAt();
    PastKeys atPromotion =
        new PastKeys(reader(primary, pages(primary), promotedAt, /* keysOnly= */ false));
    List<String> examples = new ArrayList<>();
    AtomicLong diverged = new AtomicLong();
    AtomicLong notDiverged = new AtomicLong();
    ResumingComparison.Visitor visitor =
        keys -> {
          if (!readAllPrimaryKeys && keys.targetItem() == null && !keys.targetHasMore()) {
            return false;
          }
          if (keys.same()) {
            return true;
          }
          ByteString key = other.root().concat(keys.suffix());
          Verdict verdict = baseline.classify(key, keys.sourceItem(), keys.targetItem());
          if (verdict == Verdict.DIVERGED
              && keys.targetItem() == null
              && deletions.proofRevision() > 0) {
            verdict = deletions.verdictAfter(past.lookUp(keys.suffix(), item -> true));
          } else if (verdict == Verdict.SUPERSEDED && !keys.targetItem().leased()) {
            // A leased key proves nothing, because it may have expired during the promotion.
            ByteString value = keys.targetValue();
            verdict =
                baseline.verdictAfter(
                    atPromotion.lookUp(keys.suffix(), item -> item.value().equals(value)));
          }
          if (verdict == Verdict.DIVERGED
              && baseline.history() == Baseline.History.REJOINING
              && wasDetached(key, keys.targetItem())) {
            verdict = Verdict.SUPERSEDED;
          }
          if (verdict != Verdict.EXPENDABLE) {
            saver.save(verdict, key, keys.targetItem());
          }
          if (!verdict.needsConsent()) {
            notDiverged.incrementAndGet();
          } else if (diverged.incrementAndGet() <= EXAMPLES) {
            examples.add(KeyText.of(key));
          }
          return true;
        };
    ResumingComparison comparison = resuming(progress);
    if (comparison.run(baseline.primaryRevision(), otherRevision, visitor)
        == ResumingComparison.End.COMPACTED) {
      // Comparing current values is safe, because it can only classify more keys as diverged.
      comparison.runAtCurrent(visitor);
    }
    return new Differences(diverged.get(), examples, notDiverged.get());
  }

  /** Returns whether a key of the other site was last written together with its lease record. */
  private boolean wasDetached(ByteString key, Page.Item item) throws InterruptedException {
    ByteString record = other.leaseKeys().record(key);
    return item != null
        && other.etcd().get("reading a lease record", record, 0).getModRevision()
            == item.revision();
  }
}
