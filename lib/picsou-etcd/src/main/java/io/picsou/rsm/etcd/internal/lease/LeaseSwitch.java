package io.picsou.rsm.etcd.internal.lease;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.RevisionEvents;
import java.time.Duration;

/**
 * Whether the entries of a log carry leases. That is decided by a key of the source cluster, not by
 * a setting, so all replicas change at the same revision: entries carry leases while the key with
 * the log's name has the value {@link #ON}. Not thread-safe.
 */
public final class LeaseSwitch {
  public static final ByteString ON = ByteString.copyFromUtf8("v1 leases");
  public static final ByteString OFF = ByteString.copyFromUtf8("v1");

  /** How long a member may lack a revision that its watch has shown. */
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  private static final String WHAT = "reading whether the log replicates leases";

  private final EtcdCaller source;
  private final ByteString key;
  private boolean known;
  private boolean on;

  /** The key as it is now, while its history is still to be read. */
  private KeyValue current;

  private Long aheadSinceNanos;

  public LeaseSwitch(EtcdCaller source, ByteString key) {
    this.source = source;
    this.key = key;
  }

  /** The state at the last revision that was given to {@link #advance}. */
  public boolean isOn() {
    return on;
  }

  /** The next revision does not follow the last one. */
  public void skip() {
    known = false;
    current = null;
  }

  /**
   * Moves to a revision, which may be the same as before. After a retriable exception the same call
   * resumes.
   *
   * @return whether this revision switches leases on
   * @throws LostPlaceException if the state at this revision cannot be read any more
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
      RangeResponse answer = read(0);
      awaitRevision(revision, answer.getHeader().getRevision());
      current = first(answer);
    }
    if (current.getVersion() > 0 && current.getModRevision() <= revision) {
      return current.getValue();
    }
    try {
      return first(read(revision)).getValue();
    } catch (LostPlaceException e) {
      if (current.getVersion() > 1) {
        throw e;
      }
      // The key was written once, later, or it is absent: a log needs no history for that.
      return OFF;
    }
  }

  /** A watch may show a revision a moment before it can be read. */
  private void awaitRevision(long wanted, long reached) {
    if (reached >= wanted) {
      aheadSinceNanos = null;
      return;
    }
    long now = System.nanoTime();
    if (aheadSinceNanos == null) {
      aheadSinceNanos = now;
    }
    String why = "the member is at revision %d, but its watch showed %d".formatted(reached, wanted);
    if (now - aheadSinceNanos > TIMEOUT_NANOS) {
      aheadSinceNanos = null;
      throw new LostPlaceException(why, why);
    }
    throw new UnansweredException(why);
  }

  private RangeResponse read(long revision) throws InterruptedException {
    return source.range(
        WHAT,
        RangeRequest.newBuilder().setKey(key).setRevision(revision).setSerializable(true).build());
  }

  private static KeyValue first(RangeResponse answer) {
    return answer.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : answer.getKvs(0);
  }
}
