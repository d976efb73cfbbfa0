package io.picsou.standby.rounds;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.standby.rounds.History.Revision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Replicas of a log, each with a source, a topic and a sink. */
final class LogLink extends Link {
  static final String APPLIED_PREFIX = Range.RESERVED_PREFIX + "applied/";

  /** The prefix of the snapshot markers, which sources write. */
  static final String MARKERS = APPLIED_PREFIX + "snapshot/";

  private final String log;
  private final boolean proves;
  private final List<Topic> topics = new ArrayList<>();

  /** Where snapshots start (true) and end (false). */
  private final ConcurrentSkipListMap<Long, Boolean> snapshots = new ConcurrentSkipListMap<>();

  private final Map<Long, Integer> hashes = new ConcurrentHashMap<>();
  private volatile AssertionError disagreement;

  /** How often the source had been restored when the last snapshot started. */
  private volatile int restoresBeforeSnapshot;

  LogLink(String log, Site from, Site to, Range range, boolean proves) {
    super(from, to, range);
    this.proves = proves;
    this.log = log;
  }

  @Override
  Instance open(int number, Map<String, String> target, boolean replaces) {
    while (topics.size() <= number) {
      topics.add(new Topic());
    }
    String member = from.cluster.endpoint(number % from.cluster.size());
    EtcdConfig source = config(from.settings(Access.READER, member), replaces);
    return new LogReplica(log, number, source, config(target, replaces), topics.get(number), this);
  }

  private EtcdConfig config(Map<String, String> connection, boolean replaces) {
    Map<String, String> settings = new HashMap<>(connection);
    settings.put(EtcdConfig.STALL_TIMEOUT, "1000");
    settings.put(EtcdConfig.INCLUDE, range.prefix());
    settings.put(EtcdConfig.FOREIGN_KEYS, replaces ? "replace" : "fail");
    settings.put(EtcdConfig.ON_RESTORE, proves ? "fail" : "snapshot");
    settings.put(EtcdConfig.FORWARD_APPLIED, Boolean.toString(proves));
    return EtcdConfig.of(settings);
  }

  /** Records what a replica has read, and checks that all replicas read the same entries. */
  void recordFrame(Frame frame) {
    for (Entry each : frame.entries()) {
      int hash = Arrays.hashCode(EntryCodec.encode(each));
      Integer others = hashes.putIfAbsent(each.sequence(), hash);
      if (others != null && others != hash && !from.wasRestored()) {
        disagreement = new AssertionError("replicas have different entries " + each.sequence());
      }
      if (SnapshotChunk.isChunk(each.payload())) {
        boolean last = SnapshotChunk.decode(each.payload()).isLast();
        if (each.isStart()) {
          restoresBeforeSnapshot = from.restores();
        }
        if (last || each.isStart()) {
          snapshots.put(each.sequence(), !last);
        }
      }
    }
  }

  @Override
  Throwable failure() {
    return disagreement == null ? super.failure() : disagreement;
  }

  @Override
  void askForSnapshot() {
    from.clients.call(client -> client.put(MARKERS + log, "begin"));
  }

  @Override
  String writablePrefix() {
    return proves ? APPLIED_PREFIX : MARKERS;
  }

  @Override
  String readablePrefix() {
    return "";
  }

  @Override
  boolean isCopyComplete(Revision revision) {
    String checkpoint = revision.changes().get(APPLIED_PREFIX + log);
    if (checkpoint == null) {
      return false;
    }
    Map.Entry<Long, Boolean> snapshot = snapshots.floorEntry(Long.parseLong(checkpoint));
    return snapshot == null || !snapshot.getValue();
  }

  @Override
  boolean hasConflict(TargetCheck check) {
    // If the backup has all that the log has read, the log continues without a snapshot.
    boolean restoreChangesAll = restoresBeforeSnapshot == from.restores();
    return check
        .foreignWrites()
        .changedLaterAtSource(check.source(), check.conflictingKeys(), restoreChangesAll);
  }

  @Override
  boolean mayStop(TargetCheck check) {
    return check.foreignWrites().everWrittenAtSource(check.source());
  }
}
