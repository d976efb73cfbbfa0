package io.picsou.rsm.etcd.internal.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.internal.lease.LeaseKeys;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import io.picsou.rsm.etcd.snapshot.Marker;
import io.picsou.rsm.etcd.snapshot.Rounds;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The marker of one log's snapshots in the source, and the marks of sinks beside it. If its user
 * may not write there, other replicas that may do the same. Not thread-safe.
 */
public final class SnapshotMarkerStore {
  /** As {@link ReservedKeys#MARKERS}, for the keys by which a restored cluster is known again. */
  private static final String NAMES = "sources/";

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotMarkerStore.class);

  /** The pause after a marker that could not be written. */
  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  private final EtcdRequests requests;
  private final String rsmId;
  private final ByteString markerKey;
  private final ByteString nameKey;
  private final KeyInterval checkpoints;
  private final boolean refusesSinks;
  private final Duration patience;
  private long retryAtNanos = System.nanoTime();

  /** Why this replica may not write markers; null if it may, as far as is known. */
  private RsmException refusal;

  /** Since when it waits for the marker of another replica; 0 if it does not. */
  private long refusedNanos;

  SnapshotMarkerStore(EtcdConfig config, EtcdRequests requests, String rsmId) {
    this.requests = requests;
    this.rsmId = rsmId;
    this.markerKey = ByteString.copyFromUtf8(config.appliedPrefix() + ReservedKeys.MARKERS + rsmId);
    this.nameKey = nameKey(config, rsmId);
    this.checkpoints = LeaseKeys.checkpoints(config.appliedPrefix());
    this.refusesSinks = !config.forwardApplied() && config.includesAllKeys();
    this.patience = config.getDuration(EtcdConfig.UNREACHABLE_TIMEOUT);
  }

  /** The key with the log's name. Its value is the {@link LeaseSwitch}. */
  public static ByteString nameKey(EtcdConfig config, String rsmId) {
    return ByteString.copyFromUtf8(config.appliedPrefix() + NAMES + rsmId);
  }

  /**
   * What the source has.
   *
   * @param marker null if there is none, or if a user wants a new one in its place
   * @param markerRevision in which the marker's key was written; 0 if there is none
   * @param revision of the source
   * @param sink the mark of a sink that writes to the source; null if there is none, or it may
   * @param name the key with the log's name; of version 0 if there is none
   */
  record Seen(
      Rounds.Found marker, long markerRevision, long revision, ByteString sink, KeyValue name) {
    /** Whether the log was read from this cluster before. */
    boolean known() {
      return markerRevision > 0 || name.getVersion() > 0;
    }
  }

  /** What a revision wrote to the marker's key: empty if it was deleted, null if nothing. */
  ByteString writtenIn(RevisionEvents revision) {
    return revision.events().stream()
        .map(Event::getKv)
        .filter(each -> each.getKey().equals(markerKey))
        .map(KeyValue::getValue)
        .findFirst()
        .orElse(null);
  }

  /** Whether a user has deleted the log's keys, as for a mirror the other way. */
  boolean isEndedIn(RevisionEvents revision) {
    return revision.events().stream()
        .anyMatch(
            event ->
                event.getType() == Event.EventType.DELETE
                    && event.getKv().getKey().equals(nameKey));
  }

  Marker parse(ByteString value) {
    try {
      return Marker.parse(value);
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          ("etcd key %s should hold a snapshot marker, but %s; run one release at all sources"
                  + " of a log")
              .formatted(KeyText.of(markerKey), e.getMessage()),
          false,
          e);
    }
  }

  /** Reads the marker and all marks. */
  Seen read() throws InterruptedException {
    RangeRequest marks = checkpoints.request().build();
    RangeResponse answer = requests.range("looking for a snapshot", marks);
    List<KeyValue> found = answer.getKvsList();
    KeyValue marker = find(found, markerKey);
    long written = marker.getModRevision();
    Rounds.Found latest =
        Marker.isMarker(marker.getValue())
            ? new Rounds.Found(parse(marker.getValue()), written)
            : null;
    ByteString sink =
        found.stream()
            .filter(each -> refusesSinks && ReservedKeys.isSequence(each.getValue()))
            .map(KeyValue::getKey)
            .findFirst()
            .orElse(null);
    return new Seen(latest, written, answer.getHeader().getRevision(), sink, find(found, nameKey));
  }

  private static KeyValue find(List<KeyValue> keys, ByteString key) {
    return keys.stream()
        .filter(each -> each.getKey().equals(key))
        .findFirst()
        .orElse(KeyValue.getDefaultInstance());
  }

  /** Whether a revision writes the marker's key or the name's. */
  boolean isControl(RevisionEvents revision) {
    for (Event event : revision.events()) {
      ByteString key = event.getKv().getKey();
      if (key.equals(markerKey) || key.equals(nameKey)) {
        return true;
      }
    }
    return false;
  }

  /** What a sink has written would go back to where it came from. */
  void refuseSinks(Seen seen) {
    if (seen.sink() != null) {
      throw RsmException.fatal(
          ("log %s cannot resume with a snapshot, because a sink writes to its cluster as"
                      + " well, and a")
                  .formatted(rsmId)
              + " snapshot would send its keys back. If that sink is gone, delete key %s. If it is"
                  .formatted(KeyText.of(seen.sink()))
              + " not, name the keys that belong to this log in %s, or, in a chain of clusters, set"
                  .formatted(EtcdConfig.INCLUDE)
              + " %s=true".formatted(EtcdConfig.FORWARD_APPLIED));
    }
  }

  /**
   * Asks all sources of the log for a snapshot, as users do, instead of writing a marker. Returns
   * whether etcd has answered.
   */
  boolean ask(long behind) throws InterruptedException {
    return write(ByteString.copyFromUtf8("begin"), behind);
  }

  /**
   * Writes a marker if nobody else has written one.
   *
   * @param behind the revision in which the latest marker was written; 0 if there must be none
   * @return whether etcd has answered
   */
  boolean write(ByteString marker, long behind) throws InterruptedException {
    if (System.nanoTime() - retryAtNanos < 0) {
      return false;
    }
    try {
      requests.call("writing the snapshot marker", put(markerKey, marker, behind));
      refusal = null;
      return true;
    } catch (RsmException e) {
      retryAtNanos = System.nanoTime() + RETRY_NANOS;
      if (!e.retriable()) {
        if (refusal == null) {
          LOG.warn("{}. Snapshots of log {} depend on its other sources", e.getMessage(), rsmId);
        }
        refusal = e;
      }
      return false;
    }
  }

  /** A replica that may not write waits for one that may, for a while. */
  void waitForOthers() {
    if (refusal != null) {
      long now = System.nanoTime();
      refusedNanos = refusedNanos == 0 ? now : refusedNanos;
      if (now - refusedNanos > patience.toNanos()) {
        throw refusal;
      }
    }
  }

  /** The marker of some replica was read. */
  void passed() {
    refusedNanos = 0;
  }

  /** What a replica without a place waits for. */
  String outage() {
    return "log %s waits for a snapshot of its cluster".formatted(rsmId)
        + (refusal == null ? "" : ", for it may not begin one itself: " + refusal.getMessage());
  }

  /**
   * Writes the key by which the cluster is recognised as the log's, also after a restore, unless
   * another replica has changed it since.
   *
   * @param stopsOldSources whether to write {@link Marker#BEGIN_WITH_LEASES} as well
   */
  void name(Seen seen, ByteString value, boolean stopsOldSources) throws InterruptedException {
    TxnRequest.Builder write = put(nameKey, value, seen.name().getModRevision()).toBuilder();
    if (stopsOldSources) {
      write.addSuccess(Requests.put(markerKey, Marker.BEGIN_WITH_LEASES));
    }
    requests.call("writing the name of the log", write.build());
  }

  /** Whether etcd has refused this replica's last marker for good. */
  boolean isRefused() {
    return refusal != null;
  }

  private static TxnRequest put(ByteString key, ByteString value, long behind) {
    return TxnRequest.newBuilder()
        .addCompare(Requests.writtenAt(key, behind))
        .addSuccess(Requests.put(key, value))
        .build();
  }
}
