package io.picsou.standby.promotion;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.common.Timer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Proves without reading any key that nobody but the promotion has changed its range. Each write
 * creates one revision, so it is enough to inspect the events of the revisions that the promotion
 * has not created itself. In any doubt, the proof fails and the {@link Verification} reads the
 * keys. Not thread-safe.
 */
final class WriteAudit {
  private final RecentEvents history;
  private final Predicate<Event> isHarmless;
  private final Set<Long> ownRevisions = new HashSet<>();
  private long inspectedRevision;

  /** Each inspection opens a watch, for which etcd loads all later events. */
  private final Timer nextInspection = Timer.expired(Duration.ofSeconds(1));

  private boolean holds = true;

  /**
   * Begins an audit after a revision.
   *
   * @param isHarmless is asked once about each event of another writer, until the proof fails
   */
  WriteAudit(RecentEvents history, long revision, long acquiredAt, Predicate<Event> isHarmless) {
    this.history = history;
    this.inspectedRevision = revision;
    this.isHarmless = isHarmless;
    ownRevisions.add(acquiredAt);
  }

  /** Takes the responses to all transactions that were in flight. */
  void onCommitted(List<TxnResponse> responses) throws InterruptedException {
    long latest = inspectedRevision;
    for (TxnResponse response : responses) {
      // A transaction that writes nothing reports the revision of another one.
      if (hasPut(response)) {
        ownRevisions.add(response.getHeader().getRevision());
      }
      latest = Math.max(latest, response.getHeader().getRevision());
    }
    if (nextInspection.isExpired()) {
      holdsUpTo(latest);
    }
  }

  private static boolean hasPut(TxnResponse response) {
    return response.getResponsesList().stream()
        .anyMatch(each -> each.hasResponsePut() || hasPut(each.getResponseTxn()));
  }

  /** Returns whether all foreign writes up to a revision are known to be harmless. */
  boolean holdsUpTo(long revision) throws InterruptedException {
    if (holds
        && !history.read(
            inspectedRevision,
            revision,
            ownRevisions::contains,
            event -> holds = holds && isHarmless.test(event))) {
      holds = false;
    }
    ownRevisions.clear();
    inspectedRevision = revision;
    nextInspection.reset();
    return holds;
  }
}
