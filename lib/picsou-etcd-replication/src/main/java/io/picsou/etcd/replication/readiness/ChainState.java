package io.picsou.etcd.replication.readiness;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.records.MirrorKeys;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.etcd.replication.records.SinkKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What a source cluster has recorded about its own source, if it is a standby itself. In a chain,
 * replication must pass on that it is a standby. A mirror also passes on whether the copy is
 * complete, and which revision the clients of the first cluster have seen. Keys that the etcd user
 * may not read count as absent. Not thread-safe.
 */
public final class ChainState {
  private static final List<ByteString> FACT_NAMES =
      List.of(
          new LeaseKeys(ByteString.EMPTY).fact(SourceFact.REVISION),
          new LeaseKeys(ByteString.EMPTY).fact(SourceFact.SHIFT));

  private final EtcdCaller source;
  private final KeyIntervals replicatedKeys;
  private final String appliedPrefix;
  private final KeyInterval sinkKeys;
  private final Map<ByteString, KeyValue> stored = new HashMap<>();
  private final Set<KeyInterval> denied = new HashSet<>();

  /** Null if {@link #stored} has changed since it was computed. */
  private Summary summary;

  /**
   * The state of the replication into the replicated keys of the source.
   *
   * @param incomplete the checkpoint key of a copy that is in progress, or null
   * @param firstRevision the highest known revision of any earlier cluster in the chain, or 0
   * @param isStandby whether a mirror or a sink that is not fenced writes any of those keys
   */
  public record Summary(ByteString incomplete, long firstRevision, boolean isStandby) {
    Summary(ByteString incomplete, long firstRevision) {
      this(incomplete, firstRevision, true);
    }
  }

  /** Creates the state for a mirror of a prefix. */
  public ChainState(EtcdCaller source, ByteString prefix) {
    this(source, KeyIntervals.ofPrefixes(List.of(prefix)), EtcdConfig.DEFAULT_APPLIED_PREFIX);
  }

  public ChainState(EtcdCaller source, KeyIntervals replicatedKeys, String appliedPrefix) {
    this.source = source;
    this.replicatedKeys = replicatedKeys;
    this.appliedPrefix = appliedPrefix;
    this.sinkKeys = LeaseKeys.checkpoints(appliedPrefix);
  }

  /** Reads the source at a revision. For 0 and for a revision that is gone, the current one. */
  public Summary load(long revision) throws InterruptedException {
    stored.clear();
    try {
      for (KeyInterval each : MirrorKeys.CHECKPOINTS.intervals()) {
        read(each, revision);
      }
      read(sinkKeys, revision);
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
  public void apply(Event event) {
    ByteString key = event.getKv().getKey();
    if (MirrorKeys.CHECKPOINTS.contains(key) || sinkKeys.contains(key) || isFact(key)) {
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
        .filter(key ->
            MirrorKeys.CHECKPOINTS.contains(key)
                || (sinkKeys.contains(key) && ReservedKeys.isSequence(value(key))))
        .toList();
  }

  private ByteString factKey(ByteString checkpoint) {
    return LeaseKeys.of(checkpoint, appliedPrefix).fact(SourceFact.aboutRevisions(checkpoint));
  }

  private Long fact(ByteString checkpoint) {
    return StoredNumber.decode(value(factKey(checkpoint)));
  }

  private ByteString value(ByteString key) {
    return stored.getOrDefault(key, KeyValue.getDefaultInstance()).getValue();
  }

  /** Returns whether a mirror or a sink writes to the source. */
  public boolean isChain() {
    return !checkpoints().isEmpty();
  }

  /** Returns the stored checkpoint of a {@link Summary#incomplete} copy. */
  public ByteString position(ByteString checkpoint) {
    return value(checkpoint);
  }

  public Summary summary() {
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
              writers.stream().mapToLong(Summary::firstRevision).max().orElse(0),
              !writers.isEmpty());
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
    if (overlaps(Scope.ofPrefix(key.substring(ReservedKeys.MIRRORS.size())))) {
      writers.add(
          new Summary(
              checkpoint.complete() && !checkpoint.partial() ? null : key,
              Math.max(
                  checkpoint.revision().revision(), Objects.requireNonNullElse(fact(key), 0L))));
    }
  }

  private void addSink(ByteString key, List<Summary> writers) {
    String log = key.toStringUtf8().substring(appliedPrefix.length());
    if (writesReplicatedKeys(log)) {
      try {
        SinkPosition position =
            SinkPosition.of(
                new SinkKeys(appliedPrefix, log), stored, SinkPosition.Source.UNREADABLE);
        writers.add(new Summary(position.isIncomplete() ? key : null, position.lowestRevision()));
      } catch (IllegalArgumentException e) {
        writers.add(new Summary(key, 0)); // Nothing shows that the copy is complete.
      }
    }
  }

  private boolean overlaps(Scope written) {
    return written.keys().intervals().stream()
        .anyMatch(each -> !replicatedKeys.within(each).intervals().isEmpty());
  }

  /** A sink without a role record may write any key. */
  private boolean writesReplicatedKeys(String log) {
    ByteString record = value(new SinkKeys(appliedPrefix, log).role());
    try {
      return overlaps(RoleRecord.parse(record.toStringUtf8()).scope());
    } catch (IllegalArgumentException e) {
      return true;
    }
  }
}
