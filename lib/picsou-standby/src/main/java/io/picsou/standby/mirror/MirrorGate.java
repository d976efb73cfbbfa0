package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.MergeCursor;
import io.picsou.etcd.replication.history.HistoryGate;
import io.picsou.etcd.replication.history.HistoryGate.Judgment;
import io.picsou.etcd.replication.history.HistoryGate.Raft;
import io.picsou.etcd.replication.history.HistoryGate.Verdict;
import io.picsou.etcd.replication.history.KeyEvidence;
import io.picsou.etcd.replication.history.MirrorHistory;
import io.picsou.etcd.replication.history.RaftSample;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.records.MirrorKeys;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.RescueFile;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Gathers the evidence for the {@link HistoryGate} from a mirror's two clusters, and saves what a
 * resynchronization would discard. It changes neither cluster. Not thread-safe.
 */
final class MirrorGate {
  /** Reads each page at the then current revision, which no compaction can remove. */
  private static final long CURRENT_REVISION = 0;

  private static final List<ByteString> ROLE_PREFIXES =
      List.of(MirrorKeys.ROLES, SinkKeys.roles(EtcdConfig.DEFAULT_APPLIED_PREFIX));

  private final KeyRange range;
  private final MirrorContext context;
  private final ClusterClient source;
  private final MirrorWriter target;
  private final MirrorOptions options;

  /**
   * Creates the gate.
   *
   * @param target must have read a checkpoint and its evidence before each call
   */
  MirrorGate(
      KeyRange range,
      MirrorContext context,
      ClusterClient source,
      MirrorWriter target,
      MirrorOptions options) {
    this.range = range;
    this.context = context;
    this.source = source;
    this.target = target;
    this.options = options;
  }

  /**
   * Returns why the source's cluster ID, revision or role record contradicts the target, or null.
   */
  String replacement() throws InterruptedException {
    ResponseHeader header = source.header();
    MirrorCheckpoint checkpoint = target.checkpoint();
    if (!Long.toHexString(header.getClusterId()).equals(checkpoint.cluster())) {
      return "it has another cluster ID";
    }
    if (header.getRevision() < checkpoint.revision().revision()) {
      return "it went back from revision %s to %s"
          .formatted(checkpoint.revision().revision(), header.getRevision());
    }
    return hasLostRoleRecord() ? "its role record is gone" : null;
  }

  /** Returns whether the source had a role record for the mirrored keys, and has none now. */
  boolean hasLostRoleRecord() throws InterruptedException {
    RoleRecord standby = roleRecord(target.readRoleRecord());
    if (standby == null || standby.upstream().id().isEmpty()) {
      return false;
    }
    for (ByteString prefix : ROLE_PREFIXES) {
      RangeResponse found = readRoleRecords(prefix);
      if (found == null && prefix.equals(MirrorKeys.ROLES)) {
        return false; // The record may exist, although this user cannot read it.
      }
      if (found != null && found.getKvsList().stream().anyMatch(this::mayCoverRange)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the source has the role record that the target names as that of its source. */
  boolean hasRecordedId() throws InterruptedException {
    RoleRecord standby = roleRecord(target.readRoleRecord());
    for (ByteString prefix : ROLE_PREFIXES) {
      RangeResponse found = readRoleRecords(prefix);
      if (standby != null
          && found != null
          && found.getKvsList().stream()
              .map(MirrorGate::roleRecord)
              .anyMatch(each -> each != null && each.id().equals(standby.upstream().id()))) {
        return true;
      }
    }
    return false;
  }

  /** Returns null if the source's user may not read them. */
  private RangeResponse readRoleRecords(ByteString prefix) throws InterruptedException {
    RangeRequest request = KeyInterval.ofPrefix(prefix).request().build();
    return Requests.ifAllowed(() -> source.range("reading role records", request));
  }

  private boolean mayCoverRange(KeyValue stored) {
    RoleRecord record = roleRecord(stored);
    return record == null || record.scope().overlaps(Scope.ofPrefix(range.prefix()));
  }

  /** Returns null if the key is absent or unreadable. The planner reports the latter. */
  private static RoleRecord roleRecord(KeyValue stored) {
    try {
      return RoleRecord.parse(stored.getValue().toStringUtf8());
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Compares a sample, which may be null, with the stored evidence. */
  Raft raft(RaftSample sample) {
    return Raft.of(target.history().raft(), sample, target.checkpoint().revision().revision());
  }

  /**
   * Compares all keys, and judges the source.
   *
   * @param rewritten why the source is known to have another history, or null
   */
  Judgment judge(String rewritten, RaftSample sample) throws InterruptedException {
    KeyEvidence keys;
    try {
      keys = compare(target.checkpoint().revision().revision(), (key, value) -> {});
    } catch (HistoryUnavailableException e) {
      keys = compare(CURRENT_REVISION, (key, value) -> {});
    }
    return HistoryGate.judge(rewritten, raft(sample), keys);
  }

  /** Saves the values and deletions of the target that differ from the source to a rescue file. */
  void save(Judgment judgment) throws InterruptedException {
    boolean probable = judgment.verdict() == Verdict.PROBABLE;
    RescueFile.Kind kind = probable ? RescueFile.Kind.SUPERSEDED : RescueFile.Kind.DIVERGED;
    RescueFile rescue = new RescueFile(options.rescueDirectory());
    Path file;
    try {
      try {
        compare(
            CURRENT_REVISION, (key, value) -> rescue.add(new RescueFile.Entry(kind, key, value)));
      } finally {
        file = rescue.commit();
      }
    } catch (RsmException e) {
      // A restore can escape the Raft log, so the mirror deletes no unsaved key.
      if (!probable || compare(CURRENT_REVISION, (key, value) -> {}).losesKeys()) {
        throw e;
      }
      // The Raft log shows that the history continues, so the file is only a precaution.
      context.log("warning: continuing without a rescue file; check that --rescue-dir is writable");
      return;
    }
    if (file != null) {
      context.log(
          "source: %s. As a precaution, saved the keys that will be overwritten to the rescue file %s"
              .formatted(judgment.reason(), file));
    }
  }

  /**
   * Compares the source at a revision with the target.
   *
   * @param onLost receives each key of the target that would lose a write, with its value or null
   */
  private KeyEvidence compare(long revision, BiConsumer<ByteString, ByteString> onLost)
      throws InterruptedException {
    MirrorCheckpoint checkpoint = target.checkpoint();
    // Until a copy is complete, the newest key may be among those that it has not reached.
    long newest = checkpoint.complete() ? target.history().newestCreated() : MirrorHistory.UNKNOWN;
    KeyEvidence evidence =
        new KeyEvidence(checkpoint.revision().revision(), revision != CURRENT_REVISION, newest);
    ByteString copied = checkpoint.partial() ? ByteString.EMPTY : checkpoint.copied();
    Page.Reader sourcePages = source.pages(revision, ByteString.EMPTY, range::containsSuffix);
    MergeCursor keys =
        new MergeCursor(sourcePages, target.pages(ByteString.EMPTY, CURRENT_REVISION));
    boolean upToDate = true;
    while ((upToDate || keys.targetHasMore()) && keys.advance()) {
      context.checkStopped();
      upToDate = KeyRange.isBelow(keys.suffix(), copied);
      if (evidence.add(keys.sourceItem(), keys.targetItem(), upToDate)) {
        onLost.accept(range.targetKey(keys.suffix()), keys.targetValue());
      }
    }
    return evidence;
  }
}
