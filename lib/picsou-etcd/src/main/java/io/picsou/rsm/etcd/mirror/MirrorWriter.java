package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.internal.records.Fence;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter.Outcome;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Page;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The mirrored keys of the target, which belong to the mirror alone. Another instance that has
 * taken over is never disturbed, and nothing is written over what others wrote: then calls fail
 * with a {@link TakenOverException} or a {@link ForeignKeysException}. Not thread-safe.
 */
final class MirrorWriter implements AutoCloseable {
  /** Another instance has taken over the mirror. */
  static final class TakenOverException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** The default of --max-request-bytes, less the mark and the comparisons. */
  private static final int REQUEST_BYTES = (1536 << 10) - (8 << 10);

  private static final Duration PATIENCE = Duration.ofMillis(500);

  private final MirrorContext control;
  private final KeyRange range;
  private final KeyIntervals scope;
  private final CheckpointedWriter writer;
  private MirrorCheckpoint mark;

  MirrorWriter(ClusterClient cluster, MirrorEnd end, KeyRange range, MirrorContext control) {
    this.control = control;
    this.range = range;
    this.scope = range.targetKeys();
    this.writer =
        new CheckpointedWriter(
            cluster, end.config(), range.markKey(), range.begunKey(), scope, PATIENCE);
  }

  /** The mark as it is in the target; null if there is none. */
  MirrorCheckpoint mark() {
    return mark;
  }

  /** Reads the mark, which may be another instance's. */
  MirrorCheckpoint read() throws InterruptedException {
    KeyValue found = writer.read();
    mark = parse(found, range);
    return mark;
  }

  /** The checkpoint that a key holds; null if the key is absent or fenced. */
  static MirrorCheckpoint parse(KeyValue found, KeyRange range) {
    if (found.getVersion() == 0 || Fence.isFence(found.getValue())) {
      return null;
    }
    try {
      return MirrorCheckpoint.parse(found.getValue().toStringUtf8());
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          "key %s of the target should hold the checkpoint of a mirror, but %s"
              .formatted(KeyText.of(range.markKey()), e.getMessage()),
          false,
          e);
    }
  }

  /** Reads the copies from a rest on, as they are after the last transaction. */
  Page.Reader pages(ByteString fromRest) {
    KeyInterval left = new KeyInterval(range.targetKey(fromRest), ByteString.EMPTY);
    int prefix = range.toPrefix().size();
    return writer.pages().at(writer.revision(), scope.within(left), false, prefix, range::carries);
  }

  /** Makes sure that this instance is still active, and that nobody else writes to its keys. */
  void check() throws InterruptedException {
    MirrorCheckpoint before = mark;
    long revision = writer.mark().getModRevision();
    read();
    if (revision != writer.mark().getModRevision()) {
      throw new TakenOverException();
    }
    mark = before;
    refuseOthers();
  }

  private void refuseOthers() throws InterruptedException {
    List<ByteString> found =
        others().entrySet().stream()
            .filter(each -> !each.getValue())
            .map(Map.Entry::getKey)
            .filter(key -> range.carries(key.substring(range.toPrefix().size())))
            .sorted(KeyInterval.ORDER)
            .toList();
    refuse("another client has written to the mirrored keys of the target", found);
  }

  private Map<ByteString, Boolean> others() throws InterruptedException {
    while (true) {
      try {
        return writer.others();
      } catch (UnansweredException e) {
        control.checkStopped();
      }
    }
  }

  private static void refuse(String what, List<ByteString> keys) {
    if (!keys.isEmpty()) {
      throw new ForeignKeysException(what + ", such as " + KeyText.someOf(keys));
    }
  }

  /**
   * Changes the target and moves the mark. Changes that are too large for one transaction take
   * several, and the last one moves the mark.
   */
  void write(MirrorCheckpoint next, ChangeSet changes) throws InterruptedException {
    List<ChangeSet> requests = changes.split(REQUEST_BYTES);
    for (int i = 0; i < requests.size(); i++) {
      MirrorCheckpoint moved = i == requests.size() - 1 ? next : mark.withPart();
      Outcome outcome;
      do {
        refuseOthers();
        outcome = commit(moved, requests.get(i), writer.unchanged(requests.get(i)));
      } while (outcome == Outcome.REFUSED);
    }
  }

  /**
   * As the other {@code write}, for keys that were compared with {@link #pages}.
   *
   * @param from the first rest that was compared
   * @param behind the one behind the last; null if that is the end
   * @param revision of the target at which they were read
   * @return false if they have to be compared once more
   */
  boolean write(
      MirrorCheckpoint next, ChangeSet changes, ByteString from, ByteString behind, long revision)
      throws InterruptedException {
    refuseOthers();
    KeyIntervals compared = between(from, behind);
    List<ChangeSet> requests = changes.split(REQUEST_BYTES);
    if (requests.size() > 1) {
      // The comparison would find what the first of them has written.
      write(next, changes);
      return true;
    }
    return commit(next, changes, writer.unchangedSince(compared, revision)) == Outcome.WRITTEN;
  }

  private KeyIntervals between(ByteString from, ByteString end) {
    return scope.within(
        new KeyInterval(
            range.targetKey(from), end == null ? ByteString.EMPTY : range.targetKey(end)));
  }

  /** See {@link CheckpointedWriter#sourceRevision}. */
  long sourceRevision() throws InterruptedException {
    return writer.sourceRevision();
  }

  /** See {@link CheckpointedWriter#confirming}. */
  BiConsumer<ByteString, Page.Item> confirming(ChangeSet changes) throws InterruptedException {
    return writer.confirming(changes);
  }

  /** Has the changes of a comparison delete the lease records that it has not confirmed. */
  void sweepLeases(ChangeSet changes, ByteString from, ByteString end) throws InterruptedException {
    writer.sweepLeases(changes, between(from, end));
  }

  /** Whether a write without changes would delete stale lease records. */
  boolean hasStaleLeases() {
    return writer.hasStaleLeases();
  }

  /** How many keys one transaction should change. */
  int batchSize() {
    return writer.batchSize();
  }

  private Outcome commit(MirrorCheckpoint next, ChangeSet changes, List<Compare> unless)
      throws InterruptedException {
    ByteString text = ByteString.copyFromUtf8(next.toString());
    Outcome outcome = writer.write("a transaction of the mirror", text, changes, unless, List.of());
    if (outcome == Outcome.MOVED) {
      throw new TakenOverException();
    }
    mark = outcome == Outcome.WRITTEN ? next : mark;
    return outcome;
  }

  /** The newest revision of the target that was seen. */
  long revision() {
    return writer.revision();
  }

  @Override
  public void close() {
    writer.close();
  }
}
