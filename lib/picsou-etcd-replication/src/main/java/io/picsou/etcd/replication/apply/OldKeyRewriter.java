package io.picsou.etcd.replication.apply;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.RangeMemory;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.readiness.Storage;
import io.picsou.etcd.replication.records.RevisionFloor;
import io.picsou.etcd.replication.records.RewriteRecord;
import io.picsou.etcd.replication.records.RewriteRecord.State;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import io.picsou.etcd.replication.write.TooLargeException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Writes the keys of a standby again whose mod revisions precede its bump, and then records the
 * {@link RevisionFloor}.
 *
 * <p>It uses the writer of the mirror or sink, so a fence or a takeover stops it, and its writes
 * are not foreign. Its requests carry no values and keep the checkpoint's value, so the copy stays
 * complete. Each transaction also stores the {@link RewriteRecord}, which holds its progress:
 *
 * <pre>
 *   state       event                                    next state
 *   none        bumped, and the floor is too low         measuring, or writing without leases
 *   measuring   the last key is read                     writing
 *   writing     the next keys do not fit                 waiting
 *   waiting     they fit                                 writing
 *   writing     the last key is written                  none, with a new floor
 *   writing     the same, but foreign keys stay old      finished
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class OldKeyRewriter {
  /** The warning for the state {@code waiting}. */
  public static final String NO_ROOM =
      "Writing the old keys again needs more room in the standby's quota, or that quota is unknown. Replication continues with that when a compaction or a defragmentation has freed space. Until then, a promotion takes longer.";

  /**
   * One transaction writes at most this many bytes, unless it has only one key. Its request has no
   * values, but its revision does, and every watcher of the standby receives that in one piece.
   */
  private static final int MAX_REVISION_BYTES = 512 << 10;

  /** A bound for the size of a lease record, without its key. */
  private static final int RECORD_BYTES = 64;

  /**
   * What a promotion adds for a leased key besides its copies: a lease, and the deletion of its
   * record.
   */
  private static final int LEASE_BYTES = 256;

  /** The mirror or sink that owns the writer. */
  public interface Host {
    /** Returns the floor of the replicated keys, or null if they must not be written again. */
    RevisionFloor floor() throws InterruptedException;

    /** Looks for foreign writes. Returns false unless the copy is complete. */
    boolean prepare() throws InterruptedException;

    boolean mayBeForeign(Page.Item key);

    /** Writes with an unchanged checkpoint. See {@link CheckpointedWriter#tryWrite}. */
    Outcome write(ChangeSet changes, List<Compare> conditions, List<RequestOp> operations)
        throws InterruptedException, TooLargeException;
  }

  private final Host host;
  private final EtcdCaller target;
  private final EtcdConfig config;
  private final CheckpointedWriter writer;
  private final LeaseKeys leaseKeys;
  private final ByteString recordKey;
  private final Consumer<String> log;
  private final KeyPages pages;
  private final KeyPages recordPages;
  private final RewritePace pace = new RewritePace(System.nanoTime());
  private final SpaceBudget budget;

  /** The {@link CheckpointedWriter#generation} for which the next two fields were read. */
  private long generation = -1;

  private RevisionFloor floor;

  /** This is null if there is nothing to do. */
  private RewriteRecord record;

  private int maxKeys = Integer.MAX_VALUE;

  /**
   * Creates an instance without contacting etcd.
   *
   * @param budgetKey the key of the {@link SpaceBudget}
   */
  public OldKeyRewriter(
      Host host,
      EtcdCaller target,
      EtcdConfig config,
      CheckpointedWriter writer,
      ByteString recordKey,
      ByteString budgetKey,
      Consumer<String> log) {
    this.host = host;
    this.target = target;
    this.config = config;
    this.writer = writer;
    this.leaseKeys = writer.leaseKeys();
    this.recordKey = recordKey;
    this.log = log;
    this.budget = new SpaceBudget(target, budgetKey);
    this.pages =
        new KeyPages(
            next -> target.range("reading old keys", next.get()),
            new RangeMemory(MAX_REVISION_BYTES));
    this.recordPages = new KeyPages(next -> target.range("reading lease records", next.get()));
  }

  /** Works for a moment if that is due. Call it often. After an exception, it backs off. */
  public void runSlice(RevisionGap gap) throws InterruptedException {
    budget.refreshIfDue();
    long start = System.nanoTime();
    if (!gap.isBumped() || (record == null && isLoaded()) || !pace.isDue(start)) {
      return;
    }
    long deadline = pace.deadline(start);
    boolean isBlocked = true;
    try {
      isBlocked = !runWhile(gap, () -> System.nanoTime() - deadline < 0);
    } finally {
      if (isBlocked) {
        pace.backOff(System.nanoTime());
      } else {
        pace.onProgress(start, System.nanoTime());
      }
    }
  }

  /** Works without a pause, until all keys are written or the quota has no room. */
  public void runToEnd(RevisionGap gap) throws InterruptedException {
    boolean wasWaiting = gap.isBumped() && load(gap) && record.state() == State.WAITING;
    if (gap.isBumped() && !runWhile(gap, () -> true) && wasWaiting) {
      log.accept("warning: " + NO_ROOM);
    }
  }

  /** Returns by how many bytes the old keys enlarge the database until its next compaction. */
  public long supersededBytes() {
    return budget.supersededBytes();
  }

  /** Returns false if it has to wait for room. */
  private boolean runWhile(RevisionGap gap, BooleanSupplier hasTime) throws InterruptedException {
    while (load(gap) && host.prepare() && isLoaded()) {
      if (!step()) {
        return false;
      }
      if (!hasTime.getAsBoolean()) {
        break;
      }
    }
    return true;
  }

  private boolean isLoaded() {
    return generation == writer.generation();
  }

  /** Returns whether there is work. */
  private boolean load(RevisionGap gap) throws InterruptedException {
    if (!isLoaded()) {
      budget.refresh();
      floor = config.rewritesOldKeys() ? host.floor() : null;
      boolean isNeeded =
          floor != null
              && !gap.isCoveredBy(floor.read(target, ReservedKeys.of(config.appliedPrefix())));
      record = isNeeded ? readRecord(gap) : null;
      generation = writer.generation();
    }
    return record != null;
  }

  private RewriteRecord readRecord(RevisionGap gap) throws InterruptedException {
    RewriteRecord stored =
        RewriteRecord.parse(
            target.get("reading " + KeyText.of(recordKey), recordKey, 0), floor.keys());
    if (stored != null && gap.isCoveredBy(stored.floor())) {
      return stored.state() == State.FINISHED ? null : stored;
    }
    return new RewriteRecord(
        floor.keys().digest(), gap.midpoint(), State.MEASURING, 0, 0, 0, ByteString.EMPTY);
  }

  /** Handles the next page in one transaction. Returns false if it does not fit into the quota. */
  private boolean step() throws InterruptedException {
    if (record.state() == State.MEASURING && record.next().isEmpty()) {
      log.accept(
          "The standby was bumped. Writing its old keys again, so that a promotion need not.");
      if (writer.leases().isEmpty()) {
        record = record.beginWriting();
      }
    }
    Page.Reader reader =
        pages.at(
            0,
            floor.keys().within(new KeyInterval(record.next(), ByteString.EMPTY)),
            /* keysOnly= */ false);
    Page page;
    do {
      page = reader.next();
    } while (page.items().isEmpty() && !page.last());
    if (record.state() == State.MEASURING) {
      commit(page.items().isEmpty() ? record.beginWriting() : measure(page.items()), List.of(), 0);
    } else if (page.items().isEmpty()) {
      commit(record.in(State.FINISHED), List.of(), 0);
    } else if (!rewrite(page.items())) {
      budget.update(Storage.read(config), record.reserve());
      if (!rewrite(page.items())) {
        if (record.state() != State.WAITING) {
          log.accept("warning: " + NO_ROOM);
          commit(record.in(State.WAITING), List.of(), 0);
        }
        return false;
      }
    }
    return true;
  }

  /** A promotion stores a leased key and its record up to twice. */
  private RewriteRecord measure(List<Page.Item> keys) throws InterruptedException {
    long bytes = 0;
    for (Page.Item key : keys) {
      if (writer.leases().has(key.suffix())) {
        long name = leaseKeys.record(key.suffix()).size();
        bytes += 2 * Storage.growth(2, size(key) + name + RECORD_BYTES) + name + LEASE_BYTES;
      }
    }
    return record.after(Iterables.getLast(keys).suffix(), keys.size(), 0, bytes);
  }

  private static long size(Page.Item key) {
    return (long) key.suffix().size() + key.value().size();
  }

  /** Writes as many keys of a page as the limits allow. Returns false if the budget allows none. */
  private boolean rewrite(List<Page.Item> page) throws InterruptedException {
    // A leased key takes a second condition for its record.
    int limit = Ints.min(page.size(), maxKeys, writer.maxBatchKeys() / 2);
    List<Page.Item> written = new ArrayList<>();
    long bytes = 0;
    long growth = 0;
    int foreign = 0;
    int done = 0;
    for (; done < limit; done++) {
      Page.Item key = page.get(done);
      if (key.revision() > record.floor()) {
        continue;
      }
      if (host.mayBeForeign(key)) {
        foreign++;
        continue;
      }
      long recordBytes =
          writer.leases().has(key.suffix())
              ? leaseKeys.record(key.suffix()).size() + RECORD_BYTES
              : 0;
      long more =
          Storage.growth(1, size(key)) + (recordBytes == 0 ? 0 : Storage.growth(1, recordBytes));
      bytes += size(key) + recordBytes;
      if (growth + more > budget.credit() || (bytes > MAX_REVISION_BYTES && !written.isEmpty())) {
        break;
      }
      growth += more;
      written.add(key);
    }
    if (done > 0) {
      written.addAll(validLeaseRecords(written));
      commit(
          record.in(State.WRITING).after(page.get(done - 1).suffix(), done, foreign, 0),
          written,
          growth);
    }
    return done > 0;
  }

  /**
   * A record is valid only while it is not older than its key, so it must be written together with
   * it.
   */
  private List<Page.Item> validLeaseRecords(List<Page.Item> keys) throws InterruptedException {
    NavigableMap<ByteString, Long> revisions = new TreeMap<>(KeyInterval.ORDER);
    for (Page.Item key : keys) {
      if (writer.leases().has(key.suffix())) {
        revisions.put(leaseKeys.record(key.suffix()), key.revision());
      }
    }
    if (revisions.isEmpty()) {
      return List.of();
    }
    KeyInterval names =
        new KeyInterval(revisions.firstKey(), KeyInterval.after(revisions.lastKey()));
    Page.Reader reader =
        recordPages.at(
            0, new KeyIntervals(List.of(names)), /* keysOnly= */ false, 0, revisions::containsKey);
    List<Page.Item> valid = new ArrayList<>();
    Page page;
    do {
      page = reader.next();
      page.items().stream()
          .filter(each -> each.revision() >= revisions.get(each.suffix()))
          .forEach(valid::add);
    } while (!page.last());
    return valid;
  }

  /** If the transaction fails, the next step reads the same page again. */
  private void commit(RewriteRecord next, List<Page.Item> keys, long growth)
      throws InterruptedException {
    boolean isFinished = next.state() == State.FINISHED;
    List<RequestOp> operations = new ArrayList<>();
    if (isFinished && next.foreign() == 0) {
      operations.add(floor.put(next.floor()));
      operations.add(Requests.delete(recordKey));
    } else {
      operations.add(Requests.put(recordKey, next.encode()));
    }
    if (growth > 0) {
      operations.add(budget.put(growth));
    }
    try {
      Outcome outcome =
          host.write(
              ChangeSet.rewriting(Lists.transform(keys, Page.Item::suffix)),
              keys.stream().map(key -> Requests.writtenAt(key.suffix(), key.revision())).toList(),
              operations);
      if (outcome == Outcome.WRITTEN && isLoaded()) {
        budget.onWritten(growth);
        record = isFinished ? null : next;
        if (isFinished) {
          log.accept("The old keys of the standby are written again.");
        }
      }
    } catch (TooLargeException e) {
      if (maxKeys == 1 && !e.mayFitNow()) {
        throw e.fatal();
      }
      maxKeys = Math.max(1, Math.min(maxKeys, keys.size()) / 2);
    }
  }
}
