package io.picsou.rsm.etcd.internal.failover;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.internal.planner.Baseline;
import io.picsou.rsm.etcd.internal.planner.Baseline.Verdict;
import io.picsou.rsm.etcd.internal.planner.Differences;
import io.picsou.rsm.etcd.keys.KeyPages;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.SideBySide;
import java.util.ArrayList;
import java.util.List;

/** Reads the replicated keys of two sites side by side, page by page. Not thread-safe. */
final class KeyComparison {
  static final int EXAMPLES = 5;

  /** As a revision: each page is read at the current one, which no compaction can remove. */
  private static final long CURRENT = 0;

  private final Site primary;
  private final Site other;
  private final KeyPages primaryPages;
  private final KeyPages otherPages;

  /** Receives the keys that must be saved. */
  interface Saver {
    /**
     * Takes one key.
     *
     * @param item null if the key was deleted
     */
    void save(Verdict verdict, ByteString key, Page.Item item);
  }

  KeyComparison(Site primary, Site other) {
    this.primary = primary;
    this.other = other;
    this.primaryPages = pages(primary);
    this.otherPages = pages(other);
  }

  private static KeyPages pages(Site site) {
    return new KeyPages(next -> site.etcd().range("reading keys", next.get()));
  }

  /**
   * Opens both sites at these revisions.
   *
   * @return its calls throw {@link LostPlaceException} if a revision cannot be read
   */
  SideBySide at(long primaryRevision, long otherRevision) {
    return new SideBySide(
        reader(primary, primaryPages, primaryRevision), reader(other, otherPages, otherRevision));
  }

  private Page.Reader reader(Site site, KeyPages pages, long revision) {
    return pages.at(
        revision,
        site.scope().keys().without(site.reserved().prefixes()),
        false,
        site.root().size(),
        this::isReplicated);
  }

  private boolean isReplicated(ByteString suffix) {
    return !primary.reserved().contains(primary.root().concat(suffix))
        && !other.reserved().contains(other.root().concat(suffix));
  }

  /**
   * Classifies all keys that differ.
   *
   * @param otherRevision the revision of the other site at which the baseline holds
   */
  Differences classify(Baseline baseline, long otherRevision, Saver saver)
      throws InterruptedException {
    try {
      return classify(baseline, at(baseline.primaryRevision(), otherRevision), saver);
    } catch (LostPlaceException e) {
      // Current values can only make more keys count as diverged. Some may be saved twice.
      return classify(baseline, at(CURRENT, CURRENT), saver);
    }
  }

  private Differences classify(Baseline baseline, SideBySide keys, Saver saver)
      throws InterruptedException {
    // Without a shared history, keys that only the primary has are of no interest.
    boolean readsAll = !baseline.equals(Baseline.NONE);
    List<String> examples = new ArrayList<>();
    long diverged = 0;
    long others = 0;
    while ((readsAll || keys.targetHasMore()) && keys.advance()) {
      if (keys.same()) {
        continue;
      }
      Verdict verdict = baseline.classify(keys.sourceItem(), keys.targetItem());
      ByteString key = other.root().concat(keys.rest());
      if (verdict != Verdict.EXPENDABLE) {
        saver.save(verdict, key, keys.targetItem());
      }
      if (verdict != Verdict.DIVERGED) {
        others++;
      } else if (++diverged <= EXAMPLES) {
        examples.add(KeyText.of(key));
      }
    }
    return new Differences(diverged, examples, others);
  }
}
