package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.etcd.replication.history.RaftPosition;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the snapshot marker, the registration key and the owner of one log in the source
 * cluster.
 *
 * <p>Each write is a compare-and-swap, so that only one of the racing replicas succeeds. A replica
 * whose etcd user may not write relies on the other replicas, and so does one whose settings
 * conflict with those of the {@link LogOwner}. Not thread-safe.
 */
public final class SnapshotMarkerStore {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotMarkerStore.class);

  private final EtcdCaller requests;
  private final String rsmId;
  private final ByteString markerKey;
  private final ByteString registrationKey;
  private final ByteString historyKey;
  private final ByteString ownerKey;
  private final LogOwnership ownership;
  private final KeyInterval checkpoints;
  private final boolean refusesSinks;
  private final Duration refusalTimeout;

  /** The backoff after a marker could not be written. */
  private final Timer retry = Timer.expired(Duration.ofMillis(500));

  /** Why this replica may not write, according to the last state that was read, or null. */
  private volatile RsmException conflict;

  /** Why this replica's last marker was permanently refused, or null. */
  private RsmException refusal;

  /** Runs while this replica waits for the marker of another one, or is null. */
  private Timer refused;

  SnapshotMarkerStore(
      EtcdConfig config, EtcdCaller requests, String rsmId, LogOwnership ownership) {
    this.ownership = ownership;
    this.requests = requests;
    this.rsmId = rsmId;
    SinkKeys keys = new SinkKeys(config.appliedPrefix(), rsmId);
    this.markerKey = keys.snapshotMarker();
    this.registrationKey = keys.sourceName();
    this.historyKey = keys.history();
    this.ownerKey = keys.owner();
    this.checkpoints = LeaseKeys.checkpoints(config.appliedPrefix());
    this.refusesSinks = !config.forwardApplied() && config.includesAllKeys();
    this.refusalTimeout = config.getDuration(EtcdConfig.UNREACHABLE_TIMEOUT);
  }

  ByteString registrationKey() {
    return registrationKey;
  }

  ByteString historyKey() {
    return historyKey;
  }

  static ByteString historyValue(RaftPosition position) {
    return new FieldWriter().text("raft", position.toString()).value();
  }

  /**
   * The state of the source cluster at one revision.
   *
   * @param marker null if the key is absent, or holds a request for a new snapshot
   * @param markerValue the value of the marker key, or empty if it is absent
   * @param markerRevision the mod revision of the marker key, or 0 if it is absent
   * @param revision the revision of the source
   * @param sink the checkpoint key of a sink that writes to the source and thereby rules out
   *     snapshots, or null
   * @param registration the registration key, with version 0 if it is absent
   * @param history the key of the {@link RaftRecorder}, with version 0 if it is absent
   * @param storedOwner the key of the {@link LogOwner}, with version 0 if it is absent
   */
  record State(
      SnapshotSelector.Found marker,
      ByteString markerValue,
      long markerRevision,
      long revision,
      ByteString sink,
      KeyValue registration,
      KeyValue history,
      KeyValue storedOwner) {
    /** Returns the owner of the log's name, or null if none is recorded. */
    LogOwner owner() {
      return LogOwner.of(storedOwner, registration);
    }

    boolean isRegistered() {
      return registration.getVersion() > 0;
    }

    /**
     * Returns the recorded position, or null if there is none. A position belongs to an earlier log
     * of the same name if the registration key has been deleted since.
     *
     * @param hasEntries whether entries of this log have been read before
     */
    RaftPosition raftPosition(boolean hasEntries) {
      boolean current =
          registration.getVersion() == 0
              ? hasEntries
              : history.getModRevision() >= registration.getCreateRevision();
      return FieldReader.find(
              history.getValue(), fields -> RaftPosition.parse(fields.next("raft").text()))
          .filter(position -> current)
          .orElse(null);
    }

    /** Whether the log was read from this cluster before. */
    boolean known() {
      return markerRevision > 0 || isRegistered();
    }
  }

  /**
   * Returns the value that a revision wrote to the marker key: empty for a deletion, and null if
   * the key was not changed.
   */
  ByteString writtenIn(RevisionEvents revision) {
    return revision.events().stream()
        .map(Event::getKv)
        .filter(each -> each.getKey().equals(markerKey))
        .map(KeyValue::getValue)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns whether the revision deleted the log's registration key, as users do when they reverse
   * the direction.
   */
  boolean isEndedIn(RevisionEvents revision) {
    return revision.events().stream()
        .anyMatch(event ->
            event.getType() == Event.EventType.DELETE
                && event.getKv().getKey().equals(registrationKey));
  }

  SnapshotMarker parse(ByteString value) {
    try {
      return SnapshotMarker.parse(value);
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          ("etcd key %s should hold a snapshot marker, but %s; run one release at all sources"
                  + " of a log")
              .formatted(KeyText.of(markerKey), e.getMessage()),
          false,
          e);
    }
  }

  /** Reads the log's keys and the checkpoints of sinks in one request. */
  State read() throws InterruptedException {
    RangeRequest request = checkpoints.request().build();
    RangeResponse response = requests.range("looking for a snapshot", request);
    List<KeyValue> found = response.getKvsList();
    KeyValue marker = find(found, markerKey);
    long written = marker.getModRevision();
    SnapshotSelector.Found latest =
        SnapshotMarker.isMarker(marker.getValue())
            ? new SnapshotSelector.Found(parse(marker.getValue()), written)
            : null;
    ByteString sink =
        found.stream()
            .filter(each -> refusesSinks && ReservedKeys.isSequence(each.getValue()))
            .map(KeyValue::getKey)
            .findFirst()
            .orElse(null);
    State state =
        new State(
            latest,
            marker.getValue(),
            written,
            response.getHeader().getRevision(),
            sink,
            find(found, registrationKey),
            find(found, historyKey),
            find(found, ownerKey));
    String difference = ownership.conflict(state);
    conflict = difference == null ? null : nameIsTaken(state.owner(), difference);
    return state;
  }

  /** Like {@link #read}, but returns null if the member does not respond. */
  State tryRead() throws InterruptedException {
    try {
      return read();
    } catch (RsmException e) {
      if (e.retriable()) {
        return null;
      }
      throw e;
    }
  }

  /** Returns why the last state that was read forbids this replica to write, or null. */
  RsmException conflict() {
    return conflict;
  }

  private RsmException nameIsTaken(LogOwner owner, String difference) {
    boolean named = owner != null && !owner.connector().isEmpty();
    return RsmException.fatal(
        ("Another log of this etcd cluster is already named %s%s, and it %s. Give this source"
                + " another rsm.id, or, if it is a replica of that log, the same settings. If that"
                + " log no longer exists, delete the keys %s and %s, and restart this task. Give it"
                + " a new topic and a target without that log's checkpoint, or its sink may skip entries."
                + " For a pair, run picsou connect start --replace instead, which chooses a free name")
            .formatted(
                rsmId,
                named ? " by connector " + owner.connector() : "",
                difference,
                KeyText.of(registrationKey),
                KeyText.of(markerKey)));
  }

  private static KeyValue find(List<KeyValue> keys, ByteString key) {
    return keys.stream()
        .filter(each -> each.getKey().equals(key))
        .findFirst()
        .orElse(KeyValue.getDefaultInstance());
  }

  /** Returns whether a revision writes the marker key or the registration key. */
  boolean isControl(RevisionEvents revision) {
    for (Event event : revision.events()) {
      ByteString key = event.getKv().getKey();
      if (key.equals(markerKey) || key.equals(registrationKey)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Fails if a sink writes to this cluster, because a snapshot would send that sink's keys back to
   * their origin.
   */
  void failIfSinkWritesHere(State state) {
    if (state.sink() != null) {
      throw RsmException.fatal(
          ("log %s cannot resume with a snapshot, because a sink writes to its cluster as well,"
                  + " and a snapshot would send its keys back. If that sink is gone, delete key"
                  + " %s. If it is not, name the keys that belong to this log in %s, or, in a"
                  + " chain of clusters, set %s=true")
              .formatted(
                  rsmId, KeyText.of(state.sink()), EtcdConfig.INCLUDE, EtcdConfig.FORWARD_APPLIED));
    }
  }

  /**
   * Asks all sources of the log to start a snapshot, in the same way as a user does. Returns
   * whether etcd has processed the request.
   */
  boolean requestSnapshot(State state) throws InterruptedException {
    return write(
        SnapshotMarker.request(SnapshotMarker.shiftIn(state.markerValue())),
        state.markerRevision());
  }

  /** Requests a snapshot despite a {@link #conflict}. Only a running log answers with a marker. */
  boolean challenge(State state) throws InterruptedException {
    conflict = null;
    return requestSnapshot(state);
  }

  /**
   * Writes a marker, unless another replica has written one first.
   *
   * @param expectedRevision the expected mod revision of the marker key, or 0 if it must be absent
   * @return whether etcd has processed the request, no matter which replica won
   */
  boolean write(ByteString marker, long expectedRevision) throws InterruptedException {
    return write(marker, expectedRevision, TxnRequest.getDefaultInstance());
  }

  /** Like {@link #write(ByteString, long)}, with further conditions and operations. */
  boolean write(ByteString marker, long expectedRevision, TxnRequest more)
      throws InterruptedException {
    if (!retry.isExpired()) {
      return false;
    }
    try {
      if (conflict != null) {
        read();
      }
      if (conflict != null) {
        throw conflict;
      }
      requests.call(
          "writing the snapshot marker",
          Requests.compareAndPut(markerKey, expectedRevision, marker).mergeFrom(more).build());
      refusal = null;
      return true;
    } catch (RsmException e) {
      retry.reset();
      if (!e.retriable()) {
        if (refusal == null) {
          LOG.warn("{}. Snapshots of log {} depend on its other sources", e.getMessage(), rsmId);
        }
        refusal = e;
      }
      return false;
    }
  }

  /**
   * Throws etcd's refusal if this replica may not write markers, and no other replica has written
   * one within the timeout.
   */
  void failIfRefusedTooLong() {
    if (refusal != null) {
      if (refused == null) {
        refused = Timer.start(refusalTimeout);
      } else if (refused.isExpired()) {
        throw refusal;
      }
    }
  }

  /** Records that a marker of any replica was read, which resets that timeout. */
  void onMarkerRead() {
    refused = null;
  }

  /** Describes what a replica that has lost its offset is waiting for. */
  String outage() {
    return "log %s waits for a snapshot of its cluster".formatted(rsmId)
        + (refusal == null ? "" : ", because it may not start one itself: " + refusal.getMessage());
  }

  /**
   * Writes the registration key and the owner. Returns false if another replica has changed either
   * since the state was read.
   *
   * @param value the value of the registration key, or null to leave it unchanged
   * @param request a request for a snapshot to write as well, or null
   * @param owner the owner to record, or null to leave it unchanged
   */
  boolean register(State state, ByteString value, ByteString request, LogOwner owner)
      throws InterruptedException {
    TxnRequest.Builder write =
        TxnRequest.newBuilder()
            .addCompare(Requests.writtenAt(registrationKey, state.registration().getModRevision()))
            .addCompare(Requests.writtenAt(ownerKey, state.storedOwner().getModRevision()));
    if (value != null) {
      write.addSuccess(Requests.put(registrationKey, value));
    }
    if (request != null) {
      write.addSuccess(Requests.put(markerKey, request));
    }
    if (request != null && value == null) {
      // Another replica may have recorded a restore since the state was read.
      write.addCompare(Requests.writtenAt(markerKey, state.markerRevision()));
    }
    if (owner != null) {
      write.addSuccess(Requests.put(ownerKey, owner.value()));
    }
    return requests.call("writing the name of the log", write.build()).getSucceeded();
  }

  /** Returns whether this replica's last marker was permanently refused. */
  boolean isRefused() {
    return refusal != null;
  }
}
