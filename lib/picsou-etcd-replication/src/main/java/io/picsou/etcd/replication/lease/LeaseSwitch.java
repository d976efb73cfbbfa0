package io.picsou.etcd.replication.lease;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;

/**
 * Tracks whether the entries of a log carry leases. A key in the source cluster decides that, and
 * not a setting, so that all replicas switch at the same revision: entries carry leases while the
 * log's registration key has the value {@link #ON}. Not thread-safe.
 */
public final class LeaseSwitch {
  public static final ByteString ON = ByteString.copyFromUtf8("v1 leases");
  public static final ByteString OFF = ByteString.copyFromUtf8("v1");

  /** How long a member's reads may lag behind a revision that its watch has delivered. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final String REQUEST_DESCRIPTION = "reading whether the log replicates leases";

  private final EtcdCaller source;
  private final ByteString key;
  private boolean known;
  private boolean on;

  /**
   * The latest state of the registration key. It is cached so that a retry of {@link #valueAt} does
   * not read it again.
   */
  private KeyValue current;

  private Timer lag;

  public LeaseSwitch(EtcdCaller source, ByteString key) {
    this.source = source;
    this.key = key;
  }

  /** Returns whether leases are on at the revision that was last passed to {@link #advance}. */
  public boolean isOn() {
    return on;
  }

  /** Discards the state. Call it when the next revision does not directly follow the last one. */
  public void skip() {
    known = false;
    current = null;
  }

  /**
   * Advances to a revision. After a retriable exception, call it again with the same revision.
   *
   * @return whether this revision switches leases on
   * @throws HistoryUnavailableException if the state at this revision cannot be read any more
   */
  public boolean advance(RevisionEvents revision) throws InterruptedException {
    for (Event event : revision.events()) {
      if (event.getKv().getKey().equals(key)) {
        on = event.getKv().getValue().equals(ON);
        known = true;
        return on;
      }
    }
    if (!known) {
      on = valueAt(revision.revision()).equals(ON);
      known = true;
    }
    return false;
  }

  private ByteString valueAt(long revision) throws InterruptedException {
    if (current == null) {
      RangeResponse response = read(0);
      requireRevision(revision, response.getHeader().getRevision());
      current = Requests.firstKey(response);
    }
    if (current.getVersion() > 0 && current.getModRevision() <= revision) {
      return current.getValue();
    }
    try {
      return Requests.firstKey(read(revision)).getValue();
    } catch (HistoryUnavailableException e) {
      if (current.getVersion() > 1) {
        throw e;
      }
      // The key is absent, or was created after that revision. Either way leases were off, and the
      // history is not needed.
      return OFF;
    }
  }

  /**
   * Throws unless the member has reached the wanted revision. A watch may deliver a revision
   * shortly before it can be read, so the exception is retriable until the timeout.
   */
  private void requireRevision(long wanted, long reached) {
    if (reached >= wanted) {
      lag = null;
      return;
    }
    if (lag == null) {
      lag = Timer.start(TIMEOUT);
    }
    String why = "the member is at revision %s, but its watch showed %s".formatted(reached, wanted);
    if (lag.isExpired()) {
      lag = null;
      throw new HistoryUnavailableException(why, why);
    }
    throw new UnansweredException(why);
  }

  private RangeResponse read(long revision) throws InterruptedException {
    return source.range(
        REQUEST_DESCRIPTION,
        RangeRequest.newBuilder().setKey(key).setRevision(revision).setSerializable(true).build());
  }
}
