package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.records.MirrorKeys;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.RoleStore.StoredRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the key ranges of a cluster that can be promoted, from its checkpoints and role records.
 *
 * @param name the name of the cluster in messages and commands
 * @param addresses the addresses of the cluster's members, without URL schemes
 */
public record Standbys(String name, EtcdCaller etcd, EtcdConfig config, List<String> addresses) {
  /**
   * Returns the key ranges that are not ready for clients: standbys, demoted primaries and
   * interrupted promotions. If there are none, it returns the ranges that are primaries.
   *
   * @param wanted only ranges that overlap these keys are returned. A sink without a role record is
   *     assumed to write those of them that no other replication is known to write
   */
  public List<Site> find(Scope wanted) throws InterruptedException {
    Map<ByteString, Site> standbys = new LinkedHashMap<>();
    Map<ByteString, Site> primaries = new LinkedHashMap<>();
    Map<ByteString, StoredRecord> records = records();
    for (StoredRecord each : records.values()) {
      if (each.record().scope().overlaps(wanted)) {
        Site site = siteOfRecord(each.key(), each.record().scope());
        (each.record().role() == Role.PRIMARY ? primaries : standbys)
            .put(site.checkpointKey(), site);
      }
    }
    List<Scope> mirrored = new ArrayList<>();
    for (KeyValue each : mirrorCheckpoints(etcd)) {
      if (!Fence.isFence(each.getValue())) {
        Site site = mirror(each.getKey().substring(ReservedKeys.MIRRORS.size()));
        standbys.put(each.getKey(), site);
        mirrored.add(site.scope());
      }
    }
    int prefixBytes = ByteString.copyFromUtf8(config.appliedPrefix()).size();
    for (KeyValue each : sinkCheckpoints(etcd, config.appliedPrefix(), 0)) {
      StoredRecord own = records.get(each.getKey());
      Scope scope =
          own == null
              ? assumedScope(each, wanted, mirrored, records.values())
              : own.record().scope();
      if (scope != null) {
        standbys.put(each.getKey(), sink(each.getKey().substring(prefixBytes), scope));
      }
    }
    standbys.values().removeIf(site -> !site.scope().overlaps(wanted));
    return List.copyOf((standbys.isEmpty() ? primaries : standbys).values());
  }

  /** Returns the ranges that {@code --prefix} and {@code --log} select, or throws if unclear. */
  public List<Site> select(List<String> prefixes, List<String> logs) throws InterruptedException {
    Scope wanted = Scope.of(prefixes, List.of());
    List<Site> ranges = new ArrayList<>(find(wanted));
    if (!logs.isEmpty()) {
      List<String> found =
          ranges.stream()
              .filter(range -> !range.isMirror())
              .map(range -> range.sinkKeys().log())
              .toList();
      if (!found.isEmpty() && Collections.disjoint(found, logs)) {
        throw RsmException.fatal(
            "%s is not a standby for --log %s. Its logs for %s are: %s"
                .formatted(name, String.join(", ", logs), wanted, String.join(", ", found)));
      }
      ranges.removeIf(range -> range.isMirror() || !logs.contains(range.sinkKeys().log()));
    } else {
      removeEndedDemotions(ranges);
    }
    if (ranges.isEmpty()) {
      throw RsmException.fatal(
          "%s is not a standby for %s: this user sees no checkpoint and no role record there."
              .formatted(name, logs.isEmpty() ? wanted : "--log " + String.join(", ", logs)));
    }
    List<String> assumed = new ArrayList<>();
    for (Site range : ranges) {
      if (isAssumed(range)) {
        assumed.add(range.sinkKeys().log());
      }
      if (!wanted.contains(range.scope())) {
        throw RsmException.fatal(
            "%s replicates %s as one, so --prefix cannot promote only a part of them."
                .formatted(name, range.scope()));
      }
    }
    if (assumed.size() > 1 && logs.isEmpty() && !prefixes.isEmpty()) {
      throw RsmException.fatal(
          "%s has sinks for the logs %s, and does not record which of them write %s. Name them with --log."
              .formatted(name, String.join(", ", assumed), wanted));
    }
    return ranges;
  }

  /**
   * A sink that was registered by hand makes a demoted cluster a standby, but leaves the record of
   * its demotion.
   */
  private void removeEndedDemotions(List<Site> ranges) throws InterruptedException {
    Map<ByteString, StoredRecord> records = records();
    for (Site range : List.copyOf(ranges)) {
      StoredRecord stored = records.get(range.checkpointKey());
      if (range.isMirror()
          || stored == null
          || stored.record().role() != Role.DEMOTED
          || range.checkpointWrittenAt() > stored.writtenAt()) {
        continue;
      }
      for (Site other : List.copyOf(ranges)) {
        if (!other.isMirror()
            && other.scope().contains(range.scope())
            && etcd.get("reading the checkpoint", other.checkpointKey(), 0).getCreateRevision()
                > stored.writtenAt()) {
          ranges.remove(range);
        }
      }
    }
  }

  /** Returns whether the keys of a range are only assumed, because its sink has no role record. */
  public boolean isAssumed(Site range) throws InterruptedException {
    return isAssumed(range.checkpointKey());
  }

  boolean isAssumed(ByteString checkpoint) throws InterruptedException {
    return !checkpoint.startsWith(ReservedKeys.MIRRORS) && !records().containsKey(checkpoint);
  }

  /** Reads the role records, by the key of their checkpoints. */
  private Map<ByteString, StoredRecord> records() throws InterruptedException {
    Map<ByteString, StoredRecord> records = new LinkedHashMap<>();
    for (KeyValue each :
        read(etcd, KeyIntervals.ofPrefixes(List.of(MirrorKeys.ROLES, sinkRoles())), 0)) {
      StoredRecord stored = RoleStore.parse(name, each);
      records.put(siteOfRecord(each.getKey(), stored.record().scope()).checkpointKey(), stored);
    }
    return records;
  }

  /** Returns the wanted keys that a sink without a role record may write, or null for none. */
  private static Scope assumedScope(
      KeyValue checkpoint, Scope wanted, List<Scope> mirrored, Collection<StoredRecord> records) {
    // A record from the time before the sink says nothing: the sink may have taken over its keys.
    List<Scope> taken = new ArrayList<>(mirrored);
    records.stream()
        .filter(each ->
            each.record().role() == Role.STANDBY
                || each.writtenAt() > checkpoint.getCreateRevision())
        .forEach(each -> taken.add(each.record().scope()));
    Scope remaining = wanted;
    for (Scope each : taken) {
      if (each.contains(remaining)) {
        // Without a selection, every sink must be fenced.
        return wanted.equals(Scope.ALL) ? remaining : null;
      }
      remaining = each.overlaps(remaining) ? remaining.without(each) : remaining;
    }
    return remaining;
  }

  /** Returns the checkpoints of all mirrors in a cluster, as far as the user may read them. */
  public static List<KeyValue> mirrorCheckpoints(EtcdCaller etcd) throws InterruptedException {
    return read(etcd, MirrorKeys.CHECKPOINTS, 0);
  }

  /**
   * Returns the checkpoints of all sinks in a cluster at a revision, as far as the user may read
   * them.
   */
  public static List<KeyValue> sinkCheckpoints(EtcdCaller etcd, String appliedPrefix, long revision)
      throws InterruptedException {
    KeyIntervals keys = new KeyIntervals(List.of(LeaseKeys.checkpoints(appliedPrefix)));
    return read(etcd, keys, revision).stream()
        .filter(each -> ReservedKeys.isSequence(each.getValue()))
        .toList();
  }

  /**
   * Returns the prefix that the mirror of a range reads in its source, or read before a promotion.
   */
  public static ByteString sourcePrefix(Site site) throws InterruptedException {
    MirrorCheckpoint checkpoint = readMirrorCheckpoint(site);
    if (checkpoint != null) {
      return checkpoint.prefix();
    }
    RoleRecord record = new RoleStore(site).read(null).state().record();
    boolean recorded = record != null && !record.upstream().checkpoint().isEmpty();
    return recorded ? record.upstream().prefix() : site.root();
  }

  /**
   * Reads the mirror checkpoint of a site. Returns null if the site is not a mirror's, or if the
   * checkpoint is absent or fenced.
   */
  public static MirrorCheckpoint readMirrorCheckpoint(Site site) throws InterruptedException {
    KeyValue stored = site.etcd().get("reading the checkpoint", site.checkpointKey(), 0);
    if (!site.isMirror() || stored.getVersion() == 0 || Fence.isFence(stored.getValue())) {
      return null;
    }
    try {
      return MirrorCheckpoint.parse(stored.getValue().toStringUtf8());
    } catch (IllegalArgumentException e) {
      throw new RsmException("Cannot read the checkpoint in " + site.name(), false, e);
    }
  }

  private ByteString sinkRoles() {
    return SinkKeys.roles(config.appliedPrefix());
  }

  private Site siteOfRecord(ByteString key, Scope scope) {
    return key.startsWith(MirrorKeys.ROLES)
        ? mirror(key.substring(MirrorKeys.ROLES.size())).withScope(scope)
        : sink(key.substring(sinkRoles().size()), scope);
  }

  private Site mirror(ByteString prefix) {
    return Site.ofMirror(name, etcd, config, addresses, prefix);
  }

  private Site sink(ByteString log, Scope scope) {
    return Site.ofSink(name, etcd, config, addresses, scope, log.toStringUtf8());
  }

  /** Reads keys at a revision, and skips the intervals that the etcd user may not read. */
  private static List<KeyValue> read(EtcdCaller etcd, KeyIntervals keys, long revision)
      throws InterruptedException {
    List<KeyValue> found = new ArrayList<>();
    for (KeyInterval interval : keys.intervals()) {
      List<KeyValue> stored = RoleStore.readIfAllowed(etcd, interval, revision);
      if (stored != null) {
        found.addAll(stored);
      }
    }
    return found;
  }
}
