package io.picsou.etcd.replication.conflict;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import io.picsou.etcd.replication.write.TooLargeException;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Prevents a sink from overwriting foreign keys, which are keys that other clients have written to
 * the target.
 *
 * <p>The set of foreign keys is saved in the same transaction as the checkpoint, so it survives a
 * restart or a takeover. For each transaction, the caller calls {@link #check}, and then {@link
 * #tryWrite} with the {@link #conditions}.
 *
 * <p>Nothing is refused with {@code etcd.foreign.keys=replace}, or in two-way replication, where
 * the clients of both clusters may change the same keys. After a retriable exception, the caller
 * repeats the call. Not thread-safe.
 */
public final class ForeignKeyGuard {
  private static final String IMPRECISE_SET_HINT =
      ". There are very many similar foreign keys: after a compaction, replicated keys may"
          + " count as foreign";

  /** How long one call may scan the target before it throws a retriable exception. */
  private static final Duration SLICE = Duration.ofSeconds(5);

  private final EtcdCaller target;
  private final CheckpointedWriter writer;
  private final SinkCheckpoint checkpoint;
  private final ByteString setKey;
  private final ByteString adoptedKey;
  private final KeyIntervals scope;
  private final ReverseLinkProbe reverseLink;
  private final boolean replaces;

  /** Null until the set is loaded. */
  private ForeignKeySet foreignKeys;

  /** Whether the set differs from the stored one. */
  private boolean dirty;

  /** Keys that were last written up to this revision belong to the log. */
  private long adoptedRevision;

  /** The {@link CheckpointedWriter#generation} for which the set is valid. */
  private long writerGeneration;

  /** The unfinished scan of the keys that existed before the first entry, or null. */
  private Page.Reader initialScan;

  private ForeignKeySet initialKeys;
  private long initialScanRevision;

  /**
   * Creates a guard without contacting etcd.
   *
   * @param scope the keys in which foreign writes are detected
   */
  public ForeignKeyGuard(
      EtcdConfig config,
      EtcdCaller target,
      CheckpointedWriter writer,
      SinkCheckpoint checkpoint,
      String log,
      KeyIntervals scope) {
    this.target = target;
    this.writer = writer;
    this.checkpoint = checkpoint;
    SinkKeys keys = new SinkKeys(config.appliedPrefix(), log);
    this.setKey = keys.foreignKeys();
    this.adoptedKey = keys.adopted();
    this.scope = scope;
    this.reverseLink = new ReverseLinkProbe(config, target, log);
    this.replaces = config.replacesForeignKeys();
  }

  private boolean mayOverwrite() {
    return replaces || reverseLink.isDetected();
  }

  /**
   * Verifies that the changes overwrite no foreign key, and removes their keys from the set. Every
   * transaction needs this call, even one without changes, because the next applier relies on the
   * stored set being complete.
   *
   * @return false if another applier has moved the checkpoint, so that the changes may be out of
   *     date
   * @throws RsmException if the changes conflict with foreign keys
   */
  public boolean check(ChangeSet changes) throws InterruptedException {
    refresh();
    List<ByteString> conflicts = mayOverwrite() ? List.of() : findConflicts(changes);
    if (!conflicts.isEmpty()) {
      // Keys that a faster applier has written look like foreign keys, so rule that out first.
      writer.readCheckpoint();
      if (isStale()) {
        return false;
      }
      failUnlessTwoWay(conflicts);
    }
    for (ByteString key : changes.keys()) {
      dirty |= foreignKeys.remove(key);
    }
    return true;
  }

  private boolean isStale() {
    return writerGeneration != writer.generation();
  }

  /**
   * Removes the keys that a snapshot has compared from the set, if the log may overwrite foreign
   * keys. This includes the keys that were already equal.
   */
  public void adopt(KeyIntervals compared) {
    if (mayOverwrite() && foreignKeys != null) {
      dirty |= foreignKeys.removeAll(compared::contains);
    }
  }

  private List<ByteString> findConflicts(ChangeSet changes) throws InterruptedException {
    List<ByteString> conflicts = new ArrayList<>();
    for (ByteString key : changes.keys()) {
      if (foreignKeys.contains(key) && isConflict(key, changes)) {
        conflicts.add(key);
      }
    }
    return conflicts;
  }

  private void failUnlessTwoWay(List<ByteString> conflicts) throws InterruptedException {
    if (!reverseLink.probe()) {
      throw RsmException.fatal(
          ("another client has written to %s in etcd %s, and log %s is about to change that."
                  + " Check that this is the right cluster. If clients use it now, stop the sink."
                  + " If the log may overwrite these keys, delete them and restart the task, or run"
                  + " picsou connect start --replace, which saves them to a rescue file. For a sink"
                  + " that you registered by hand, set %s=%s%s")
              .formatted(
                  KeyText.someOf(conflicts),
                  target,
                  checkpoint,
                  EtcdConfig.FOREIGN_KEYS,
                  SettingValues.REPLACE,
                  conflicts.stream().allMatch(foreignKeys::containsExactly)
                      ? ""
                      : IMPRECISE_SET_HINT));
    }
  }

  /**
   * Returns whether a snapshot must keep a key that the source does not have. A key that is older
   * than the checkpoint key, and was not adopted from a backup, is added to the set.
   */
  public boolean mustKeep(Page.Item targetKey) {
    ByteString key = targetKey.suffix();

    if (mayOverwrite() || foreignKeys == null) {
      return false;
    }
    if (precedesLog(targetKey)) {
      dirty |= foreignKeys.add(key);
    }
    return foreignKeys.contains(key);
  }

  private boolean precedesLog(Page.Item targetKey) {
    return targetKey.revision() > adoptedRevision
        && targetKey.revision() < writer.checkpoint().getCreateRevision();
  }

  /** Returns whether a key may belong to another client. Call {@link #refresh} first. */
  public boolean mayBeForeign(Page.Item targetKey) {
    return precedesLog(targetKey) || foreignKeys.contains(targetKey.suffix());
  }

  /** Brings the set up to date. Returns true if there were new foreign writes. */
  public boolean refresh() throws InterruptedException {
    if (isStale()) {
      writerGeneration = writer.generation();
      foreignKeys = null;
      adoptedRevision = 0;
      initialScan = null;
      dirty = false;
    }
    if (foreignKeys == null) {
      foreignKeys = load();
    }
    if (mayOverwrite()) {
      return false;
    }
    Map<ByteString, Boolean> writes = writer.findForeignWrites();
    for (Map.Entry<ByteString, Boolean> write : writes.entrySet()) {
      boolean deleted = write.getValue();
      dirty |= deleted ? foreignKeys.remove(write.getKey()) : foreignKeys.add(write.getKey());
    }
    return !writes.isEmpty();
  }

  private ForeignKeySet load() throws InterruptedException {
    if (writer.checkpoint().getVersion() > 0) {
      return readStoredSet();
    }
    return mayOverwrite() ? new ForeignKeySet() : scanExistingKeys();
  }

  /**
   * Builds the initial set. Before the first entry of a log, all keys of the target are foreign.
   */
  private ForeignKeySet scanExistingKeys() throws InterruptedException {
    Timer deadline = Timer.start(SLICE);
    if (initialScan == null) {
      initialKeys = new ForeignKeySet();
      initialScanRevision = writer.revision();
      // Read at the current revision, because a fixed one could be compacted during the scan.
      initialScan = writer.pages().at(0, scope, true);
    }
    Page page;
    do {
      if (deadline.isExpired()) {
        throw new UnansweredException("still scanning the keys of the target");
      }
      page = initialScan.next();
      page.items().forEach(each -> initialKeys.add(each.suffix()));
    } while (!page.last());
    initialScan = null;
    dirty = !initialKeys.isEmpty();
    writer.detectForeignWritesAfter(initialScanRevision);
    return initialKeys;
  }

  private ForeignKeySet readStoredSet() throws InterruptedException {
    KeyValue adopted = target.get("reading " + KeyText.of(adoptedKey), adoptedKey, 0);
    adoptedRevision = StoredNumber.decodeOr(adopted.getValue(), 0);
    String name = KeyText.of(setKey);
    KeyValue stored = target.get("reading " + name, setKey, 0);
    try {
      return stored.getVersion() == 0
          ? new ForeignKeySet()
          : ForeignKeySet.parse(stored.getValue().toStringUtf8());
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          ("etcd key %s should hold the list of foreign keys, but %s; delete it if the target"
                  + " has no foreign keys")
              .formatted(name, e.getMessage()),
          false,
          e);
    }
  }

  /**
   * Returns whether another client was the last to write the key, and the changes would alter its
   * value.
   */
  private boolean isConflict(ByteString key, ChangeSet changes) throws InterruptedException {
    KeyValue current = target.get("reading a foreign key", key, 0);
    if (current.getVersion() == 0) {
      dirty |= foreignKeys.remove(key);
      return false;
    }
    return !changes.puts(key, current.getValue())
        && (foreignKeys.containsExactly(key) || !isWrittenByLog(current.getModRevision()));
  }

  /** Returns whether this log wrote the revision. Returns false if the revision is compacted. */
  private boolean isWrittenByLog(long revision) throws InterruptedException {
    if (writer.checkpoint().getVersion() == 0
        || revision < writer.checkpoint().getCreateRevision()) {
      return false;
    }
    try {
      return target.get("reading " + checkpoint, checkpoint.key(), revision).getModRevision()
          == revision;
    } catch (HistoryUnavailableException e) {
      return false;
    }
  }

  /**
   * Returns the conditions that make a transaction fail if another client has written one of its
   * keys since {@link #check}.
   */
  public List<Compare> conditions(ChangeSet changes) {
    return mayOverwrite() ? List.of() : writer.noForeignWrite(changes);
  }

  /** Returns whether the stored set is up to date. */
  public boolean isSaved() {
    return !dirty;
  }

  /** Calls {@link CheckpointedWriter#tryWrite}, and stores the set too if it has changed. */
  public Outcome tryWrite(
      String what,
      ByteString checkpointValue,
      ChangeSet changes,
      List<Compare> conditions,
      List<RequestOp> extraOperations)
      throws InterruptedException, TooLargeException {
    List<RequestOp> operations = new ArrayList<>(extraOperations);
    if (dirty) {
      operations.add(0, Requests.put(setKey, ByteString.copyFromUtf8(foreignKeys.toString())));
    }
    Outcome outcome = writer.tryWrite(what, checkpointValue, changes, conditions, operations);
    if (outcome == Outcome.WRITTEN) {
      dirty = false;
    }
    return outcome;
  }
}
