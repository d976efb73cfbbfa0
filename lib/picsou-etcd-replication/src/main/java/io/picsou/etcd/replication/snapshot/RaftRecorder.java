package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.common.Timer;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.history.RaftPosition;
import io.picsou.etcd.replication.history.RaftProbe;
import io.picsou.etcd.replication.history.RaftSample;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a {@link RaftPosition} in the source cluster, once for each Raft log. A backup then
 * contains the position, and a cluster that is restored from it falls short of it. All replicas
 * share it. If the user may not write that key, the position goes into the offsets instead. Not
 * thread-safe.
 *
 * <p>Before it stores a position, it extends the Raft log with transactions that write nothing.
 * They show in etcd's metrics, but create no revisions.
 */
public final class RaftRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(RaftRecorder.class);

  /**
   * The Raft log of a young cluster is so short that a few logins after a restore would pass its
   * position. The recorder first extends it by this many batches of transactions that write
   * nothing.
   */
  private static final int PADDING_BATCHES = 2;

  private final SnapshotMarkerStore store;
  private final KvClient requests;
  private final RaftProbe probe;
  private final String rsmId;
  private final boolean required;

  /** The last watch for which the stored position is known to be right. */
  private long checkedWatch;

  /** The sample that has shown the need for a new position, or null if none is being written. */
  private RaftSample trusted;

  private long expectedRevision;
  private int paddedBatches;
  private TxnRequest write;
  private boolean refused;

  /** Whether the user may not write the key for the position. */
  private boolean usesOffsets;

  private RaftPosition offsetPosition;

  private final Timer retry = Timer.expired(Duration.ofSeconds(5));

  /**
   * Creates the recorder without contacting etcd.
   *
   * @param required whether to store a position if there is none. An existing one is always kept up
   *     to date, because {@code etcd.on.restore} may change back
   * @param offsetPosition the position in the reader's offset, or null
   */
  RaftRecorder(
      SnapshotMarkerStore store,
      KvClient requests,
      RaftProbe probe,
      String rsmId,
      boolean required,
      RaftPosition offsetPosition) {
    this.store = store;
    this.requests = requests;
    this.probe = probe;
    this.rsmId = rsmId;
    this.required = required;
    this.offsetPosition = required ? offsetPosition : null;
  }

  /** Returns the position that the reader must store in its offsets, or null. */
  public RaftPosition offsetPosition() {
    return offsetPosition;
  }

  /** Returns the position in the cluster, or else the one in the offsets, or null. */
  RaftPosition recorded(SnapshotMarkerStore.State state, boolean hasEntries) {
    RaftPosition shared = state.raftPosition(hasEntries);
    return shared == null ? offsetPosition : shared;
  }

  /**
   * Stores a position if that is due. A failure never stops the log.
   *
   * @param watch the number of the open watch that has been shown to continue the log, or 0 if
   *     there is none. Only such a watch proves that the cluster has lost nothing that was read
   */
  public void update(long watch) throws InterruptedException {
    if (watch == 0 || watch == checkedWatch || refused || !retry.isExpired()) {
      return;
    }
    try {
      if (trusted != null || isOutdated()) {
        recordWhereAllowed();
      }
      checkedWatch = watch;
    } catch (UnansweredException e) {
      return; // The next call resumes the request.
    } catch (RsmException e) {
      retry.reset();
      refused = !e.retriable();
      if (refused) {
        LOG.warn(
            "{}. Unless another source of log {} writes that key, a compaction may stop the log",
            e.getMessage(),
            rsmId);
      }
    }
    trusted = null;
    write = null;
    paddedBatches = 0;
  }

  private boolean isOutdated() throws InterruptedException {
    SnapshotMarkerStore.State state = store.read();
    if (!state.known() || (!required && state.history().getVersion() == 0)) {
      return false;
    }
    RaftSample sample = probe.sample();
    RaftPosition recorded = recorded(state, true);
    if (sample == null || (recorded != null && sample.continues(recorded))) {
      return false;
    }
    trusted = sample;
    expectedRevision = state.history().getModRevision();
    return true;
  }

  private void recordWhereAllowed() throws InterruptedException {
    if (!usesOffsets) {
      try {
        record();
        offsetPosition = null;
        return;
      } catch (RsmException e) {
        if (!required || !Requests.isDenied(e)) {
          throw e;
        }
        usesOffsets = true;
      }
    }
    // A Raft log that has made all revisions of its cluster is evidence enough.
    if (offsetPosition != null || trusted.showsPastRestore()) {
      if (write == null) {
        offsetPosition = trusted.position();
      }
      record();
    }
  }

  private void record() throws InterruptedException {
    String what = "writing the key " + key().toStringUtf8();
    for (; paddedBatches < PADDING_BATCHES; paddedBatches++) {
      requests.calls(what, Collections.nCopies(KvClient.MAX_IN_FLIGHT, put(ByteString.EMPTY, -1)));
    }
    if (write == null) {
      RaftSample padded = probe.sample();
      if (padded == null || !padded.continues(trusted.position())) {
        return;
      }
      if (usesOffsets) {
        offsetPosition = padded.position();
        // Only a record stores an offset, so an idle cluster needs one more revision.
        write = Requests.txn(List.of(Requests.rewrite(key())));
      } else {
        write = put(SnapshotMarkerStore.historyValue(padded.position()), expectedRevision);
      }
    }
    requests.call(what, write);
  }

  private TxnRequest put(ByteString value, long modRevision) {
    return Requests.compareAndPut(key(), modRevision, value).build();
  }

  private ByteString key() {
    return usesOffsets ? store.registrationKey() : store.historyKey();
  }
}
