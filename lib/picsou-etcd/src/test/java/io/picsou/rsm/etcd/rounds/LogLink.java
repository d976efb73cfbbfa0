package io.picsou.rsm.etcd.rounds;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.rounds.History.Revision;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Replicas of a log, each with a source, a topic and a sink. */
final class LogLink extends Link {
  static final String MARKS = Range.MARKS + "applied/";

  /** What sources write. */
  static final String MARKERS = MARKS + "snapshot/";

  private final String log;
  private final List<Topic> topics = new ArrayList<>();

  /** Where snapshots start (true) and end (false). */
  private final ConcurrentSkipListMap<Long, Boolean> snapshots = new ConcurrentSkipListMap<>();

  private final Map<Long, Integer> hashes = new ConcurrentHashMap<>();
  private volatile AssertionError disagreement;

  LogLink(String log, Site from, Site to, Range range) {
    super(from, to, range);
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
    return EtcdConfig.of(settings);
  }

  /** Takes note of what a replica has read. */
  void note(Frame run) {
    for (Entry each : run.entries()) {
      int hash = Arrays.hashCode(EntryCodec.encode(each));
      Integer others = hashes.putIfAbsent(each.sequence(), hash);
      if (others != null && others != hash && !from.wasRestored()) {
        disagreement = new AssertionError("replicas have different entries " + each.sequence());
      }
      if (SnapshotPart.isPart(each.payload())) {
        boolean last = SnapshotPart.decode(each.payload()).isLast();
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
    from.clients.ask(client -> client.put(MARKERS + log, "begin"));
  }

  @Override
  String read() {
    return "";
  }

  @Override
  boolean isWhole(Revision marked) {
    String mark = marked.changes().get(MARKS + log);
    if (mark == null) {
      return false;
    }
    Map.Entry<Long, Boolean> snapshot = snapshots.floorEntry(Long.parseLong(mark));
    return snapshot == null || !snapshot.getValue();
  }

  @Override
  boolean isDisturbed(TargetCheck check) {
    return check.others().precede(check.source(), check.disturbed());
  }

  @Override
  boolean mayStop(TargetCheck check) {
    return check.others().touch(check.source());
  }
}
