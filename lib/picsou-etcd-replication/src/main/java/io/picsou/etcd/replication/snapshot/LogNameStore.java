package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Shows a command which names the logs of one cluster have. The log from side {@code a} to side
 * {@code c} may be named {@code a}, {@code a-to-c}, {@code a-to-c-2} and so on.
 *
 * @param prefix the setting {@code etcd.applied.prefix}
 */
public record LogNameStore(EtcdCaller etcd, String prefix) {
  private static final String READING = "reading the names of logs";

  /**
   * A log that a cluster applies or has applied.
   *
   * @param fenced whether its checkpoint is fenced
   * @param promoting whether the promotion that has fenced it is unfinished
   */
  public record Applied(String log, boolean fenced, boolean promoting) {}

  private static boolean isNameOf(String log, String from, String to) {
    return log.matches(Pattern.quote(from) + "(-to-" + Pattern.quote(to) + "(-[0-9]+)?)?");
  }

  /** Returns the log between two sides that the target has applied last, or null. */
  public Applied applied(String from, String to) throws InterruptedException {
    KeyValue checkpoint =
        withPrefix(prefix + from).stream()
            .filter(each -> isNameOf(after(prefix, each), from, to))
            .max(
                Comparator.comparing((KeyValue each) -> !Fence.isFence(each.getValue()))
                    .thenComparingLong(KeyValue::getModRevision))
            .orElse(null);
    if (checkpoint == null) {
      return null;
    }
    String log = after(prefix, checkpoint);
    boolean fenced = Fence.isFence(checkpoint.getValue());
    return new Applied(log, fenced, fenced && isPromoting(log));
  }

  private boolean isPromoting(String log) throws InterruptedException {
    String stored = get(new SinkKeys(prefix, log).role()).getValue().toStringUtf8();
    try {
      return RoleRecord.parse(stored).role() == RoleRecord.Role.PROMOTING;
    } catch (IllegalArgumentException e) {
      return false; // There is no record, or one that the planner will report.
    }
  }

  /**
   * Returns the name of a log that a planned switch has registered for a connector, and that has
   * not been read since. Only a switch writes the owner together with a request for a snapshot.
   */
  public Optional<String> begunFor(String connector, String from, String to)
      throws InterruptedException {
    for (String log : namesInUse(from, to)) {
      SinkKeys keys = new SinkKeys(prefix, log);
      KeyValue stored = get(keys.owner());
      LogOwner owner = LogOwner.of(stored, get(keys.sourceName()));
      KeyValue marker = get(keys.snapshotMarker());
      if (owner != null
          && owner.connector().equals(connector)
          && marker.getModRevision() == stored.getModRevision()
          && SnapshotMarker.isRequestOfSwitch(marker.getValue())) {
        return Optional.of(log);
      }
    }
    return Optional.empty();
  }

  private List<String> namesInUse(String from, String to) throws InterruptedException {
    String owners = new SinkKeys(prefix, "").owner().toStringUtf8();
    List<KeyValue> found = Requests.ifAllowed(() -> withPrefix(owners + from));
    return found == null
        ? List.of()
        : found.stream()
            .map(each -> after(owners, each))
            .filter(log -> isNameOf(log, from, to))
            .toList();
  }

  /**
   * Returns the first name between two sides that no log of the source has, and that is not
   * excluded.
   */
  public String firstFree(String from, String to, Set<String> excluded)
      throws InterruptedException {
    String log = from;
    for (int i = 1; excluded.contains(log) || !isFree(log); i++) {
      log = from + "-to-" + to + (i == 1 ? "" : "-" + i);
    }
    return log;
  }

  /** Returns whether no log of the source has a name. */
  public boolean isFree(String log) throws InterruptedException {
    SinkKeys keys = new SinkKeys(prefix, log);
    return get(keys.sourceName()).getVersion() == 0 && get(keys.snapshotMarker()).getVersion() == 0;
  }

  /**
   * Returns whether no other log of the source has a name that a pair has used before.
   *
   * @param connector the name of the pair's source connector
   */
  public boolean isOnlyFor(String log, String connector, String from, String to)
      throws InterruptedException {
    SinkKeys keys = new SinkKeys(prefix, log);
    LogOwner owner = LogOwner.of(get(keys.owner()), get(keys.sourceName()));
    if (owner != null) {
      return owner.connector().equals(connector) && !owner.shared();
    }
    String roles = SinkKeys.roles(prefix).toStringUtf8();
    // Older releases record no owner, and name the logs of all pairs after their source.
    return !log.equals(from)
        || isFree(log)
        || withPrefix(roles).stream().allMatch(each -> isNameOf(after(roles, each), to, from));
  }

  /** Returns the conditions of a transaction that takes a free name. */
  public static List<Compare> whileFree(SinkKeys keys) {
    return List.of(
        Requests.writtenAt(keys.sourceName(), 0), Requests.writtenAt(keys.snapshotMarker(), 0));
  }

  /** Takes a free name by requesting a snapshot. Returns false if another log has it. */
  public boolean reserve(String log) throws InterruptedException {
    SinkKeys keys = new SinkKeys(prefix, log);
    TxnRequest request =
        TxnRequest.newBuilder()
            .addAllCompare(whileFree(keys))
            .addSuccess(Requests.put(keys.snapshotMarker(), ByteString.copyFromUtf8("begin")))
            .build();
    return etcd.call("reserving the name of the log", request).getSucceeded();
  }

  private static String after(String start, KeyValue stored) {
    return stored.getKey().toStringUtf8().substring(start.length());
  }

  private KeyValue get(ByteString key) throws InterruptedException {
    return etcd.get(READING, key, 0);
  }

  private List<KeyValue> withPrefix(String start) throws InterruptedException {
    KeyInterval keys = KeyInterval.ofPrefix(ByteString.copyFromUtf8(start));
    return etcd.range(READING, keys.request().build()).getKvsList();
  }
}
