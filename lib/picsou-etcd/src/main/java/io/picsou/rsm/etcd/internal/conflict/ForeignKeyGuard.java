package io.picsou.rsm.etcd.internal.conflict;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.internal.config.EtcdConfigDefinition;
import io.picsou.rsm.etcd.internal.records.SinkCheckpoint;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Page;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Keeps a log from changing keys of the target that others have written. Their list stands beside
 * the mark, so it outlives a restart. Where a source reads the target as well, clients of both
 * clusters may change the same keys, and nothing is refused. If a call throws a retriable
 * exception, the same call goes on later. Not thread-safe.
 */
public final class ForeignKeyGuard {
  private static final String DOUBT =
      ". There are very many similar foreign keys: after a compaction, replicated keys may"
          + " count as foreign";

  /** How long one call may look through the target. */
  private static final long SLICE_NANOS = Duration.ofSeconds(5).toNanos();

  private final EtcdCaller target;
  private final CheckpointedWriter writer;
  private final SinkCheckpoint mark;
  private final ByteString listKey;
  private final ByteString adoptedKey;
  private final KeyIntervals scope;
  private final ReverseLinkProbe neighbours;
  private final boolean replaces;

  /** Null before it was read. */
  private ForeignKeySet others;

  private boolean changed;

  /** Keys that were last written up to this revision belong to the log. */
  private long adoptedRevision;

  /** The writer's {@link CheckpointedWriter#moves} when the list was read. */
  private long moves;

  /** Reads what was there before the log, and what it has found so far; null if nobody looks. */
  private Page.Reader existing;

  private ForeignKeySet found;
  private long existingAt;

  /**
   * @param scope the keys in which writes of others count
   */
  public ForeignKeyGuard(
      EtcdConfig config,
      EtcdCaller target,
      CheckpointedWriter writer,
      SinkCheckpoint mark,
      String log,
      KeyIntervals scope) {
    this.target = target;
    this.writer = writer;
    this.mark = mark;
    SinkKeys keys = new SinkKeys(config.appliedPrefix(), log);
    this.listKey = keys.foreignKeys();
    this.adoptedKey = keys.adopted();
    this.scope = scope;
    this.neighbours = new ReverseLinkProbe(config, target, log);
    this.replaces = config.replacesForeignKeys();
  }

  private boolean mayBeChanged() {
    return replaces || neighbours.known();
  }

  /**
   * Makes sure that no change is one of a key that others have written. From now on these keys are
   * the log's. Every transaction needs this, also one without changes: the next applier relies on
   * the list that stands beside the mark.
   *
   * @return false if another applier has moved the mark, so that the changes may be out of date
   * @throws RsmException naming some of them
   */
  public boolean check(ChangeSet changes) throws InterruptedException {
    look();
    List<ByteString> taken = mayBeChanged() ? List.of() : taken(changes);
    if (!taken.isEmpty()) {
      // The keys of a faster applier look like those of others.
      writer.read();
      if (isStale()) {
        return false;
      }
      refuse(taken);
    }
    changes.keys().forEach(key -> changed |= others.remove(key));
    return true;
  }

  private boolean isStale() {
    return moves != writer.moves();
  }

  /** Where a log may change keys of others, a snapshot makes them the log's, also equal ones. */
  public void take(KeyIntervals compared) {
    if (mayBeChanged() && others != null) {
      changed |= others.removeAll(compared::contains);
    }
  }

  private List<ByteString> taken(ChangeSet changes) throws InterruptedException {
    List<ByteString> taken = new ArrayList<>();
    for (ByteString key : changes.keys()) {
      if (others.contains(key) && isTaken(key, changes)) {
        taken.add(key);
      }
    }
    return taken;
  }

  private void refuse(List<ByteString> taken) throws InterruptedException {
    if (!neighbours.ask()) {
      throw RsmException.fatal(
          ("another client has written to %s in etcd %s, and log %s is about to change that."
                  + " Check that this is the right cluster. If clients use it now, stop the sink."
                  + " If the log may overwrite foreign keys, set %s=%s%s")
              .formatted(
                  KeyText.someOf(taken),
                  target,
                  mark,
                  EtcdConfig.FOREIGN_KEYS,
                  EtcdConfigDefinition.REPLACE,
                  taken.stream().allMatch(others::containsSurely) ? "" : DOUBT));
    }
  }

  /**
   * Whether a snapshot has to leave a key alone that the source lacks.
   *
   * @param revision in which it was written last
   */
  public boolean isKept(ByteString key, long revision) {
    if (mayBeChanged() || others == null) {
      return false;
    }
    if (revision > adoptedRevision && revision < writer.mark().getCreateRevision()) {
      changed |= others.add(key);
    }
    return others.contains(key);
  }

  /** Looks what others have written. Whether there is anything new. */
  public boolean look() throws InterruptedException {
    if (isStale()) {
      moves = writer.moves();
      others = null;
      adoptedRevision = 0;
      existing = null;
      changed = false;
    }
    if (others == null) {
      boolean first = writer.mark().getVersion() == 0;
      others = !first ? read() : mayBeChanged() ? new ForeignKeySet() : existing();
    }
    if (mayBeChanged()) {
      return false;
    }
    Map<ByteString, Boolean> news = writer.others();
    news.forEach((key, deleted) -> changed |= deleted ? others.remove(key) : others.add(key));
    return !news.isEmpty();
  }

  /** Before a log's first entry all keys are of others. */
  private ForeignKeySet existing() throws InterruptedException {
    long end = System.nanoTime() + SLICE_NANOS;
    if (existing == null) {
      found = new ForeignKeySet();
      existingAt = writer.revision();
      // Not at that revision, which may be compacted before the end.
      existing = writer.pages().at(0, scope, true);
    }
    Page page;
    do {
      if (System.nanoTime() - end > 0) {
        throw new UnansweredException("looking through the keys of the target takes a while");
      }
      page = existing.next();
      page.items().forEach(each -> found.add(each.rest()));
    } while (!page.last());
    existing = null;
    changed = !found.isEmpty();
    writer.lookFrom(existingAt);
    return found;
  }

  private ForeignKeySet read() throws InterruptedException {
    KeyValue adopted = target.get("reading " + KeyText.of(adoptedKey), adoptedKey, 0);
    adoptedRevision = SinkKeys.parseRevision(adopted.getValue());
    String name = KeyText.of(listKey);
    KeyValue list = target.get("reading " + name, listKey, 0);
    try {
      return list.getVersion() == 0
          ? new ForeignKeySet()
          : ForeignKeySet.parse(list.getValue().toStringUtf8());
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          ("etcd key %s should hold the list of foreign keys, but %s; delete it if the target"
                  + " has no foreign keys")
              .formatted(name, e.getMessage()),
          false,
          e);
    }
  }

  /** Whether others have written a key last, and the log has another value for it. */
  private boolean isTaken(ByteString key, ChangeSet changes) throws InterruptedException {
    KeyValue there = target.get("reading a foreign key", key, 0);
    if (there.getVersion() == 0) {
      changed |= others.remove(key);
      return false;
    }
    return !changes.puts(key, there.getValue())
        && (others.containsSurely(key) || !isOfLog(there.getModRevision()));
  }

  /** Whether the log's applier has written in a revision; false if nobody can tell any more. */
  private boolean isOfLog(long revision) throws InterruptedException {
    if (writer.mark().getVersion() == 0 || revision < writer.mark().getCreateRevision()) {
      return false;
    }
    try {
      return target.get("reading " + mark, mark.key(), revision).getModRevision() == revision;
    } catch (LostPlaceException e) {
      return false;
    }
  }

  /** How many changes fit into a transaction beside the mark and {@link #save}. */
  int room() {
    return writer.room() - 1;
  }

  /** Comparisons by which a transaction does not change what others have written meanwhile. */
  public List<Compare> unchanged(ChangeSet changes) {
    boolean nested = changed && changes.size() > room();
    return mayBeChanged() || nested ? List.of() : writer.unchanged(changes);
  }

  /** What a transaction has to write beside its changes. */
  public List<RequestOp> save() {
    return changed
        ? List.of(Requests.put(listKey, ByteString.copyFromUtf8(others.toString())))
        : List.of();
  }

  /** The transaction that had {@link #save} was written. */
  public void saved() {
    changed = false;
  }
}
