package io.picsou.etcd.replication.timeline;

import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads the {@link Anchor} and the {@link Lineage} of a log in its source cluster, and builds the
 * writes that change them. Each write is conditional on the anchor that it replaces.
 *
 * <p>The stored lineage counts only if its last number directly precedes that of the current
 * timeline.
 *
 * @param replicated the log's key filter
 */
public record TimelineStore(EtcdCaller source, SinkKeys keys, KeyIntervals replicated) {
  private static final int MAX_TIMELINES = 128;
  private static final String READING = "reading the timeline of the log";

  /** What the source cluster shows about the history of a standby. */
  public enum Verdict {
    CONTINUES,
    DIVERGED,
    UNKNOWN
  }

  KeyValue readAnchor(long revision) throws InterruptedException {
    // A member without a quorum can still tell what it had at a given revision.
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(keys.timeline())
            .setRevision(revision)
            .setSerializable(revision > 0)
            .build();
    try {
      return Requests.firstKey(source.range(READING, request));
    } catch (HistoryUnavailableException e) {
      if (!e.isAhead()) {
        throw e;
      }
      // A proxy may have chosen a member that lags behind the one that serves the watch.
      return source.get(READING, keys.timeline(), revision);
    }
  }

  /** Returns null unless the key holds an anchor for this log's entries. */
  Anchor anchorFor(long shift, KeyValue stored) {
    Anchor anchor = Anchor.of(stored);
    return anchor != null && anchor.shift() == shift && anchor.keys().equals(replicated.digest())
        ? anchor
        : null;
  }

  /**
   * Returns the lineage that leads to a timeline, as of a revision, or of the current one for 0.
   */
  Lineage readLineage(Timeline current, long revision) throws InterruptedException {
    Lineage past = Lineage.parse(source.get(READING, keys.pastTimelines(), revision).getValue());
    if (past == null || past.current().number() != current.number() - 1) {
      return new Lineage(revision, List.of(current));
    }
    List<Timeline> all = new ArrayList<>(past.timelines());
    all.add(current);
    return new Lineage(revision, all, past.witnesses());
  }

  /** Returns the write that replaces an anchor. */
  TxnRequest.Builder write(KeyValue stored, long shift, Timeline timeline) {
    Anchor anchor = new Anchor(shift, replicated.digest(), timeline);
    return Requests.compareAndPut(keys.timeline(), stored.getModRevision(), anchor.value());
  }

  /**
   * Returns the operation that adds a timeline to the past ones.
   *
   * @param witnesses replace those of the previous gap, unless there are none
   */
  RequestOp end(Timeline ended, List<String> witnesses) throws InterruptedException {
    Lineage lineage = readLineage(ended, 0);
    List<Timeline> all = lineage.timelines();
    // If no anchor has followed the previous gap, the standby may not have crossed that gap either.
    List<String> kept =
        new ArrayList<>(
            witnesses.isEmpty() || ended.first() == ended.last() ? lineage.witnesses() : List.of());
    kept.addAll(witnesses);
    Lineage past =
        new Lineage(
            ended.last(),
            all.subList(Math.max(0, all.size() - MAX_TIMELINES), all.size()),
            kept.subList(0, Math.min(kept.size(), WitnessSearch.MAX_WITNESSES)));
    return Requests.put(keys.pastTimelines(), past.value());
  }

  /**
   * Compares the cluster with a standby that was read before. It changes nothing.
   *
   * @param checkpoint the standby's last sequence number
   * @param watches opens a watch of all keys of the cluster
   */
  public Verdict judge(
      AppliedHistory standby, long checkpoint, Supplier<RevisionWatch> watches, Duration timeout)
      throws InterruptedException {
    RangeResponse now =
        source.range(READING, RangeRequest.newBuilder().setKey(keys.timeline()).build());
    Anchor latest = Anchor.of(Requests.firstKey(now));
    long shift = checkpoint - standby.revision();
    long head = now.getHeader().getRevision();
    if (latest == null) {
      return Verdict.DIVERGED;
    }
    Lineage lineage = new Lineage(head, readLineage(latest.timeline(), 0).timelines());
    // After a restore that lost only heartbeats, other writes may have the standby's last
    // revisions.
    boolean followsAcceptedRestore =
        latest.timeline().follows(standby.timeline(), AnchorWriter.SKIPPED_TIMELINES / 2);
    if (latest.shift() != shift && (followsAcceptedRestore || lineage.proves(standby))) {
      return Verdict.CONTINUES;
    }
    long revision = Math.min(head, standby.revision());
    try {
      KeyValue anchor = readAnchor(revision);
      if (anchorFor(shift, anchor) != null
          && (latest.shift() == shift || !lineage.hasForgotten(standby))) {
        try (DigestReplay replay =
            new DigestReplay(watches.get(), keys, replicated, anchor, revision)) {
          return replay.finish(timeout) == standby.digest() ? Verdict.CONTINUES : Verdict.DIVERGED;
        }
      }
    } catch (HistoryUnavailableException | UnansweredException e) {
      if (lineage.proves(standby)) {
        return Verdict.CONTINUES;
      }
    }
    return lineage.contradicts(standby) ? Verdict.DIVERGED : Verdict.UNKNOWN;
  }
}
