package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;
import io.picsou.rsm.etcd.internal.lease.LeaseKeys;
import io.picsou.rsm.etcd.internal.lease.SourceFact;
import io.picsou.rsm.etcd.internal.readiness.SinkPosition;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.rsm.etcd.internal.records.MirrorKeys;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.Scope;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What a mirror's source has recorded about its own source, if it is a standby itself. In a chain,
 * the mirror must pass on whether the copy is complete, and which revision the clients of the first
 * cluster have seen. Keys that the etcd user may not read count as absent. Not thread-safe.
 */
final class ChainState {
  private static final String SINKS = EtcdConfig.DEFAULT_APPLIED_PREFIX;
  private static final KeyInterval SINK_KEYS = LeaseKeys.checkpoints(SINKS);
  private static final KeyIntervals SINK_RANGE = KeyIntervals.ALL.within(SINK_KEYS);
  private static final List<ByteString> FACT_NAMES =
      List.of(
          new LeaseKeys(ByteString.EMPTY).fact(SourceFact.REVISION),
          new LeaseKeys(ByteString.EMPTY).fact(SourceFact.SHIFT));

  private final ClusterClient source;
  private final Scope scope;
  private final Map<ByteString, KeyValue> stored = new HashMap<>();
  private final Set<KeyInterval> denied = new HashSet<>();

  /** Null if {@link #stored} has changed since it was computed. */
  private Summary summary;

  /**
   * The state of the replication into the mirrored keys of the source.
   *
   * @param incomplete the checkpoint key of a copy that is in progress, or null
   * @param firstRevision the highest known revision of any earlier cluster in the chain, or 0
   */
  record Summary(ByteString incomplete, long firstRevision) {}

  ChainState(ClusterClient source, KeyRange range) {
    this.source = source;
    this.scope = Scope.ofPrefix(range.prefix());
  }

  /** Reads the source at a revision. For 0 and for a revision that is gone, the current one. */
  Summary load(long revision) throws InterruptedException {
    stored.clear();
    try {
      for (KeyInterval each : MirrorKeys.CHECKPOINTS.intervals()) {
        read(each, revision);
      }
      read(SINK_KEYS, revision);
      for (ByteString checkpoint : checkpoints()) {
        ByteString key = factKey(checkpoint);
        read(new KeyInterval(key, KeyInterval.after(key)), revision);
      }
    } catch (HistoryUnavailableException e) {
      return load(0);
    }
    summary = null;
    return summary();
  }

  private void read(KeyInterval keys, long revision) throws InterruptedException {
    if (denied.contains(keys)) {
      return;
    }
    RangeRequest request = keys.request().setRevision(revision).build();
    RangeResponse found = Requests.ifAllowed(() -> source.range("reading checkpoints", request));
    if (found == null) {
      denied.add(keys);
    } else {
      found.getKvsList().forEach(each -> stored.put(each.getKey(), each));
    }
  }

  /** Applies a change that follows the loaded revision. */
  void apply(Event event) {
    ByteString key = event.getKv().getKey();
    if (MirrorKeys.CHECKPOINTS.contains(key) || SINK_RANGE.contains(key) || isFact(key)) {
      if (event.getType() == Event.EventType.DELETE) {
        stored.remove(key);
      } else {
        stored.put(key, event.getKv());
      }
      summary = null;
    }
  }

  private static boolean isFact(ByteString key) {
    return FACT_NAMES.stream().anyMatch(key::endsWith);
  }

  /** Returns the keys of the checkpoints of all mirrors and sinks. */
  private List<ByteString> checkpoints() {
    return stored.keySet().stream()
        .filter(
            key ->
                MirrorKeys.CHECKPOINTS.contains(key)
                    || (SINK_RANGE.contains(key) && ReservedKeys.isSequence(value(key))))
        .toList();
  }

  private static ByteString factKey(ByteString checkpoint) {
    return LeaseKeys.of(checkpoint, SINKS)
        .fact(LeaseKeys.isMirror(checkpoint) ? SourceFact.REVISION : SourceFact.SHIFT);
  }

  private Long fact(ByteString checkpoint) {
    return SourceFact.decode(value(factKey(checkpoint)));
  }

  private ByteString value(ByteString key) {
    return stored.getOrDefault(key, KeyValue.getDefaultInstance()).getValue();
  }

  /** Returns whether a mirror or a sink writes to the source. */
  boolean isChain() {
    return !checkpoints().isEmpty();
  }

  /** Returns the stored checkpoint of a {@link Summary#incomplete} copy. */
  ByteString position(ByteString checkpoint) {
    return value(checkpoint);
  }

  Summary summary() {
    if (summary == null) {
      List<Summary> writers = new ArrayList<>();
      for (ByteString key : checkpoints()) {
        if (LeaseKeys.isMirror(key)) {
          addMirror(key, value(key), writers);
        } else {
          addSink(key, writers);
        }
      }
      summary =
          new Summary(
              writers.stream()
                  .map(Summary::incomplete)
                  .filter(Objects::nonNull)
                  .min(KeyInterval.ORDER)
                  .orElse(null),
              writers.stream().mapToLong(Summary::firstRevision).max().orElse(0));
    }
    return summary;
  }

  private void addMirror(ByteString key, ByteString value, List<Summary> writers) {
    MirrorCheckpoint checkpoint;
    try {
      checkpoint = MirrorCheckpoint.parse(value.toStringUtf8());
    } catch (IllegalArgumentException e) {
      return; // It is fenced: the source was promoted, and has raised its own revision.
    }
    if (Scope.ofPrefix(key.substring(ReservedKeys.MIRRORS.size())).overlaps(scope)) {
      writers.add(
          new Summary(
              checkpoint.complete() && !checkpoint.partial() ? null : key,
              Math.max(
                  checkpoint.revision().revision(), Objects.requireNonNullElse(fact(key), 0L))));
    }
  }

  private void addSink(ByteString key, List<Summary> writers) {
    String log = key.toStringUtf8().substring(SINKS.length());
    if (writesMirroredKeys(log)) {
      try {
        SinkPosition position =
            SinkPosition.of(new SinkKeys(SINKS, log), stored, SinkPosition.Source.UNREADABLE);
        writers.add(new Summary(position.isIncomplete() ? key : null, position.lowestRevision()));
      } catch (IllegalArgumentException e) {
        writers.add(new Summary(key, 0)); // Nothing shows that the copy is complete.
      }
    }
  }

  /** A sink without a role record may write any key. */
  private boolean writesMirroredKeys(String log) {
    ByteString record = value(new SinkKeys(SINKS, log).role());
    try {
      return RoleRecord.parse(record.toStringUtf8()).scope().overlaps(scope);
    } catch (IllegalArgumentException e) {
      return true;
    }
  }
}
