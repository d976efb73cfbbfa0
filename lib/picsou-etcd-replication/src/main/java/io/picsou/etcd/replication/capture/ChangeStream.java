package io.picsou.etcd.replication.capture;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.watch.Connection;
import io.picsou.etcd.client.watch.PrefixWatch;
import io.picsou.etcd.client.watch.RevisionAssembler;
import io.picsou.etcd.client.watch.WatchStream;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns every change of one prefix exactly once, in etcd's order, starting after a {@link
 * Position}. While the position has a snapshot, it also returns the keys that have not changed.
 *
 * <p>Any failure ends the watch. The next call verifies the cluster's history, and opens a new
 * watch that overlaps the last complete revision. Not thread-safe.
 */
public final class ChangeStream {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeStream.class);

  /** How long the watch must be silent before a snapshot reads its next page anyway. */
  private static final Duration SNAPSHOT_WAIT = Duration.ofMillis(5);

  private final Connection connection;
  private final HistoryCheck history;
  private final String name;
  private final PrefixWatch watch;
  private final IdleKeys idleKeys;
  private final KeyIntervals captured;
  private final SnapshotMode mode;

  /** Null until a watch has confirmed the revision at which a new stream starts. */
  private Position position;

  /** The position after the last event. Unlike {@link #position}, it never passes a late event. */
  private Position lastEvent;

  private SnapshotScan scan;
  private boolean pageDue;

  private long eventRevision;
  private int eventIndex;

  /**
   * Creates a stream without sending a request.
   *
   * @param prefix the prefix that the connection watches; empty for all keys
   * @param captured the keys of that prefix that are not excluded
   * @param position null if nothing was delivered yet
   * @param digest the last {@link #digest} that was stored, or null
   */
  public ChangeStream(
      Connection connection,
      ByteString prefix,
      KeyIntervals captured,
      SnapshotMode mode,
      Position position,
      KeyDigest digest) {
    this.connection = connection;
    this.history = new HistoryCheck(connection, KeyInterval.ofPrefix(prefix).requestKey());
    this.name = prefix.isEmpty() ? "all keys" : "prefix " + KeyText.of(prefix);
    this.watch = new PrefixWatch(connection, KeyInterval.ofPrefix(prefix));
    this.captured = captured;
    this.mode = mode;
    // A key that is now excluded changes unnoticed, which would later look like a restore.
    ChangeChecksum last = position == null ? null : position.lastChange();
    this.position =
        last == null || captured.contains(last.key()) ? position : position.withLastChange(null);
    this.idleKeys = new IdleKeys(connection, captured, this.position, digest);
  }

  /** Returns the digest of the keys at the position, or null if it is not known. */
  public KeyDigest digest() {
    return idleKeys.digest();
  }

  /** Reads a page for the {@link #digest}, if one is needed. Returns whether more remain. */
  public boolean advanceDigest() throws InterruptedException {
    return position != null && watch.isOpen() && idleKeys.advance(position);
  }

  /**
   * Returns where to resume after everything that {@link #next} has returned, or null if the stream
   * has not started. It also advances while other keys change.
   */
  public Position position() {
    return position;
  }

  /**
   * Takes one step, and returns the changes that it has found, if any.
   *
   * @param mayScan whether a snapshot may read a page. With false, only the watch is read.
   * @throws HistoryUnavailableException if etcd cannot continue from the position, unless the mode
   *     is {@link SnapshotMode#WHEN_NEEDED}
   * @throws RsmException if etcd refuses a request permanently
   */
  public List<Change> next(Duration timeout, boolean mayScan) throws InterruptedException {
    try {
      return step(timeout, mayScan);
    } catch (StatusRuntimeException e) {
      watch.abandon();
      connection.recover(e.getStatus());
    } catch (HistoryUnavailableException e) {
      if (mode != SnapshotMode.WHEN_NEEDED) {
        throw e;
      }
      LOG.warn(
          "Taking a new snapshot of {}, because {}. Keys that have disappeared from etcd since"
              + " revision {} get no deletion in the topic.",
          name,
          e.getMessage(),
          completed());
      position = null;
      scan = null;
      idleKeys.onChange();
      watch.abandon();
    }
    return List.of();
  }

  private List<Change> step(Duration timeout, boolean mayScan) throws InterruptedException {
    if (!watch.isOpen()) {
      openWatch();
    }
    boolean inSnapshot = position != null && position.snapshot() != null;
    if (inSnapshot && scan == null) {
      scan = new SnapshotScan(connection, captured, position.snapshot().nextKey());
    }
    // The watch goes first until it has reached the last page, so that neither starves the other.
    boolean scans = inSnapshot && mayScan;
    if (scans && pageDue) {
      return readPage();
    }
    WatchResponse response;
    try {
      response = watch.poll(inSnapshot ? SNAPSHOT_WAIT : timeout, completed());
    } catch (PrefixWatch.CompactedException e) {
      skipIfUnchanged(e);
      return List.of();
    }
    List<Change> changes = response == null ? List.of() : onResponse(response);
    pageDue = inSnapshot && (response == null || position.completed() >= scan.pageRevision());
    return changes;
  }

  private void skipIfUnchanged(PrefixWatch.CompactedException compaction)
      throws InterruptedException {
    watch.abandon();
    if (!idleKeys.areSameAt(compaction.revision(), position)) {
      throw compaction;
    }
    LOG.warn(
        "The capture of {} skips the compacted revisions {} to {}, after which its keys are unchanged. A key that was both created and deleted in them gets no records.",
        name,
        completed() + 1,
        compaction.revision());
    position = position.at(compaction.revision(), Position.WHOLE);
  }

  private void openWatch() throws InterruptedException {
    ResponseHeader current = history.current();
    if (position != null) {
      HistoryCheck.verifyCluster(position, current);
      Position resumed = idleKeys.resumeFrom(position, current.getRevision());
      history.verify(resumed, current);
      if (resumed.revision() < position.revision()) {
        LOG.warn(
            "etcd was restored, but has all captured changes of {}. The capture resumes after revision {}. If you have instead raised the offset to skip changes, set one that has only the field revision.",
            name,
            resumed.revision());
      }
      position = resumed.in(HistoryCheck.clusterId(current));
    }
    watch.open(completed());
    lastEvent = position;
    eventRevision = 0;
  }

  private List<Change> readPage() throws InterruptedException {
    pageDue = false;
    SnapshotScan.Result page = scan.next(position);
    position = page.position();
    if (position.snapshot() == null) {
      LOG.info("The snapshot of {} is complete", name);
      scan = null;
    }
    return page.changes();
  }

  private List<Change> onResponse(WatchResponse response) {
    if (!WatchStream.isFromCluster(response)) {
      throw RsmException.fatal(
          ("The watch of %s runs through a gRPC proxy that has merged it with another client's, and"
                  + " may skip changes. List etcd's members in %s.")
              .formatted(name, EtcdConfig.ENDPOINTS));
    }
    if (position == null) {
      start(response.getHeader());
    }
    HistoryCheck.verifyCluster(position, response.getHeader());
    if (response.getEventsCount() > 0) {
      return onEvents(response);
    }
    if (!response.getCreated() && position.index() == Position.WHOLE) {
      position = position.at(response.getHeader().getRevision(), Position.WHOLE);
    }
    return List.of();
  }

  private void start(ResponseHeader created) {
    long revision = created.getRevision();
    Position.Snapshot snapshot =
        mode == SnapshotMode.NO_DATA ? null : new Position.Snapshot(revision, ByteString.EMPTY);
    String cluster = HistoryCheck.clusterId(created);
    position = new Position(cluster, revision, Position.WHOLE, snapshot, null);
    lastEvent = position;
    LOG.info(
        "Capturing {} from revision {} of cluster {}, {} a snapshot",
        name,
        revision,
        cluster,
        snapshot == null ? "without" : "with");
  }

  private List<Change> onEvents(WatchResponse response) {
    List<Event> events = response.getEventsList();
    List<Change> changes = new ArrayList<>(events.size());
    for (int i = 0; i < events.size(); i++) {
      KeyValue kv = events.get(i).getKv();
      eventIndex = kv.getModRevision() == eventRevision ? eventIndex + 1 : 0;
      eventRevision = kv.getModRevision();
      boolean endsRevision =
          i + 1 < events.size()
              ? events.get(i + 1).getKv().getModRevision() != eventRevision
              : !RevisionAssembler.isFragment(response);
      if (!lastEvent.includes(eventRevision, eventIndex)) {
        position = position.at(eventRevision, endsRevision ? Position.WHOLE : eventIndex);
        if (captured.contains(kv.getKey())) {
          position = position.withLastChange(ChangeChecksum.of(kv));
          changes.add(change(events.get(i)));
          idleKeys.onChange();
        }
        lastEvent = position;
      } else if (endsRevision && eventRevision == position.revision()) {
        // An earlier watch ended with a fragment that held the last event of this revision.
        position = position.at(eventRevision, Position.WHOLE);
      }
    }
    return changes;
  }

  private Change change(Event event) {
    KeyValue kv = event.getKv();
    KeyValue before = event.hasPrevKv() ? event.getPrevKv() : null;
    if (event.getType() == Event.EventType.DELETE) {
      return new Change(
          Change.Kind.DELETE, kv.getKey(), before, null, eventRevision, eventIndex, position);
    }
    Change.Kind kind = kv.getVersion() == 1 ? Change.Kind.CREATE : Change.Kind.UPDATE;
    return new Change(kind, kv.getKey(), before, kv, eventRevision, eventIndex, position);
  }

  private long completed() {
    return position == null ? 0 : position.completed();
  }
}
