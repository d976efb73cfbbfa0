package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.records.MirrorKeys;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.ClusterState.Access;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads and writes the role records and checkpoints of one site. Not thread-safe. */
final class RoleStore {
  private static final String READING = "reading role records and checkpoints";

  /** How many times a read is attempted if its revision is compacted in the meantime. */
  private static final int ATTEMPTS = 5;

  private final Site site;
  private boolean readOnly;

  /** The prefixes of role records that the user may read. */
  private List<ByteString> rolePrefixes = List.of();

  /**
   * All role records up to this revision were observed or written by this store. A {@link #write}
   * fails if any role record is newer.
   */
  private long observedRevision;

  /** A role record with its key and mod revision. */
  record StoredRecord(ByteString key, long writtenAt, RoleRecord record) {}

  /**
   * The role records and checkpoints of the site at one revision.
   *
   * @param records the role records that concern the site's keys, with the effective one first
   * @param checkpoints the checkpoints of all mirrors and sinks that write to these keys, with the
   *     site's own first
   */
  record Contents(ClusterState state, List<StoredRecord> records, List<Checkpoint> checkpoints) {}

  RoleStore(Site site) {
    this.site = site;
  }

  /** Makes later observations report that the site's role record cannot be written. */
  void markReadOnly() {
    readOnly = true;
  }

  /**
   * Reads the site for the planner. Later writes fail if another command writes a record first.
   *
   * @param peer the other site, which is needed to convert a sink's sequence number into a
   *     revision, or null if it is unreachable
   */
  ClusterState observe(Site peer) throws InterruptedException {
    ClusterState state = read(peer).state();
    observedRevision = state.revision();
    return state;
  }

  /** Returns whether a record was observed or written by this store, and not by a later command. */
  boolean hasObserved(StoredRecord stored) {
    return stored.writtenAt() <= observedRevision;
  }

  /** Reads the site at its current revision. */
  Contents read(Site peer) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return readAt(header(site), peer);
      } catch (HistoryUnavailableException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Reads the site as it was just before this store's last write. */
  ClusterState readBeforeLastWrite(Site peer) throws InterruptedException {
    return readAt(header(site).toBuilder().setRevision(observedRevision - 1).build(), peer).state();
  }

  /**
   * Reads the cluster ID and the current revision. The request names a key that the site's etcd
   * user needs access to in any case.
   */
  static ResponseHeader header(Site site) throws InterruptedException {
    ByteString key = site.scope().include().stream().findFirst().orElse(site.checkpointKey());
    RangeRequest request = RangeRequest.newBuilder().setKey(key).setCountOnly(true).build();
    return site.etcd().range("reading the current revision", request).getHeader();
  }

  private Contents readAt(ResponseHeader header, Site peer) throws InterruptedException {
    long revision = header.getRevision();
    List<StoredRecord> records = new ArrayList<>();
    List<ByteString> readable = new ArrayList<>();
    List<ByteString> prefixes =
        List.of(MirrorKeys.ROLES, SinkKeys.roles(site.config().appliedPrefix()));
    for (ByteString prefix : prefixes) {
      List<KeyValue> found = readIfAllowed(site.etcd(), KeyInterval.ofPrefix(prefix), revision);
      if (found != null) {
        readable.add(prefix);
        found.stream().map(each -> parse(site.name(), each)).forEach(records::add);
      }
    }
    rolePrefixes = readable;
    records.removeIf(each -> !concernsSite(each));
    records.sort(precedence(List.copyOf(records)));
    RoleRecord record = records.isEmpty() ? null : records.get(0).record();
    CheckpointReader reader = new CheckpointReader(site, peer, revision);
    List<Checkpoint> checkpoints = new ArrayList<>();
    for (KeyValue each : storedCheckpoints(records, revision)) {
      checkpoints.add(reader.read(each));
    }
    Access access = readOnly ? Access.READ_ONLY : Access.WRITABLE;
    // A fence that no readable record explains was set by replication of the other kind.
    boolean unexplained =
        checkpoints.isEmpty() && (record == null || record.role() == Role.STANDBY);
    if (readable.stream().noneMatch(site.keys().role()::startsWith)
        || (readable.size() < prefixes.size() && unexplained && isFenced(revision))) {
      access = Access.HIDDEN;
    }
    ClusterState state =
        new ClusterState(
            access,
            Long.toHexString(header.getClusterId()),
            site.addresses(),
            revision,
            site.scope(),
            site.checkpointKey(),
            records.stream().map(StoredRecord::record).toList(),
            checkpoints.isEmpty() ? null : checkpoints.get(0));
    return new Contents(state, records, checkpoints);
  }

  private boolean isFenced(long revision) throws InterruptedException {
    List<KeyValue> stored = readIfAllowed(site.etcd(), single(site.checkpointKey()), revision);
    return stored != null && stored.stream().anyMatch(each -> Fence.isFence(each.getValue()));
  }

  private boolean concernsSite(StoredRecord stored) {
    return stored.key().equals(site.keys().role())
        || stored.record().scope().overlaps(site.scope());
  }

  /**
   * Sorts the effective record first. That is the site's own while its promotion is unfinished.
   * Otherwise a record for all of the site's keys wins, then the highest epoch, then a record whose
   * scope equals the site's, and then the most recently written record.
   */
  private Comparator<StoredRecord> precedence(List<StoredRecord> all) {
    return Comparator.<StoredRecord, Boolean>comparing(
            each -> each.key().equals(site.keys().role()) && isUnfinished(each, all))
        .thenComparing(each -> each.record().scope().contains(site.scope()))
        .thenComparingLong(each -> each.record().epoch())
        .thenComparing(each -> each.record().scope().isSameAs(site.scope()))
        .thenComparingLong(StoredRecord::writtenAt)
        .reversed();
  }

  /** A command of the other kind finishes a promotion in a record of its own. */
  private static boolean isUnfinished(StoredRecord stored, List<StoredRecord> all) {
    RoleRecord record = stored.record();
    return record.role() == Role.PROMOTING
        && all.stream()
            .map(StoredRecord::record)
            .filter(each -> each.role() != Role.PROMOTING && each.epoch() >= record.epoch())
            .noneMatch(each ->
                each.upstream().checkpoint().isEmpty()
                    || each.upstream().checkpoint().equals(record.upstream().checkpoint()));
  }

  static StoredRecord parse(String siteName, KeyValue stored) {
    try {
      RoleRecord record = RoleRecord.parse(stored.getValue().toStringUtf8());
      return new StoredRecord(stored.getKey(), stored.getModRevision(), record);
    } catch (IllegalArgumentException e) {
      throw RsmException.fatal(
          "Cannot read the role record %s in %s: %s. Use the release that wrote it."
              .formatted(KeyText.of(stored.getKey()), siteName, e.getMessage()));
    }
  }

  /**
   * Reads the site's own checkpoint, the checkpoints that the records refer to, and those of
   * mirrors whose keys overlap the site's. Fenced checkpoints are left out.
   */
  private List<KeyValue> storedCheckpoints(List<StoredRecord> records, long revision)
      throws InterruptedException {
    List<KeyInterval> intervals = new ArrayList<>(List.of(single(site.checkpointKey())));
    records.stream()
        .map(each -> each.record().upstream().checkpoint())
        .filter(key -> site.reserved().contains(key))
        .forEach(key -> intervals.add(single(key)));
    intervals.addAll(MirrorKeys.CHECKPOINTS.intervals());
    Map<ByteString, KeyValue> found = new LinkedHashMap<>();
    for (KeyInterval interval : intervals) {
      List<KeyValue> stored = readIfAllowed(site.etcd(), interval, revision);
      if (stored != null) {
        stored.stream().filter(this::isRelevant).forEach(each -> found.put(each.getKey(), each));
      }
    }
    return List.copyOf(found.values());
  }

  private boolean isRelevant(KeyValue checkpoint) {
    ByteString key = checkpoint.getKey();
    return !Fence.isFence(checkpoint.getValue())
        && (!key.startsWith(ReservedKeys.MIRRORS)
            || Scope.ofPrefix(key.substring(ReservedKeys.MIRRORS.size())).overlaps(site.scope()));
  }

  private static KeyInterval single(ByteString key) {
    return new KeyInterval(key, KeyInterval.after(key));
  }

  /** Reads an interval of keys at a revision. Returns null if the etcd user may not read it. */
  static List<KeyValue> readIfAllowed(EtcdCaller etcd, KeyInterval keys, long revision)
      throws InterruptedException {
    RangeRequest request = keys.request().setRevision(revision).build();
    return Requests.ifAllowed(() -> etcd.range(READING, request).getKvsList());
  }

  /** Returns the conditions that hold until another command writes a role record. */
  List<Compare> unchanged() {
    return rolePrefixes.stream()
        .map(each -> Requests.unchangedSince(KeyInterval.ofPrefix(each), observedRevision))
        .toList();
  }

  /**
   * Writes the site's role record.
   *
   * @param conditions further conditions that must hold
   * @param operations further operations to commit in the same transaction
   * @return false if a condition failed, or another command has written a role record
   */
  boolean write(
      EtcdCaller etcd, RoleRecord record, List<Compare> conditions, List<RequestOp> operations)
      throws InterruptedException {
    TxnRequest.Builder request = TxnRequest.newBuilder().addAllCompare(conditions);
    request
        .addAllCompare(unchanged())
        .addSuccess(Requests.put(site.keys().role(), ByteString.copyFromUtf8(record.toString())))
        .addAllSuccess(operations);
    TxnResponse response = etcd.call("writing the role record", request.build());
    if (response.getSucceeded()) {
      observedRevision = response.getHeader().getRevision();
    }
    return response.getSucceeded();
  }

  /**
   * Returns the operation that fences a checkpoint. The site's new role record determines the
   * reason that is stored in the fence.
   */
  static RequestOp fenceOperation(ByteString checkpointKey, RoleRecord record) {
    String reason =
        record.role() == Role.STANDBY
            ? "other replication has taken over these keys"
            : "this cluster became the primary in epoch " + record.epoch();
    return Requests.put(checkpointKey, Fence.value(reason));
  }
}
