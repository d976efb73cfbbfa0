package io.picsou.connect.sink.topic;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.replication.records.DrainReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Finds the entries of a partition in sequence order, in any order of their records.
 *
 * <p>Restarted and frozen source tasks repeat records, a rejected batch is written after its
 * successors, and Kafka loses heads and tails. So if a later entry arrives than the next one, the
 * cursor <i>searches</i>. First it reads from earlier and earlier offsets. Then it reports a {@link
 * Gap}, and reads on, where it may still find the entry, or a snapshot, or the end. Only records
 * advance a search, so a silent broker leaves it open.
 *
 * <p>The cursor passes an entry only if the caller has it from elsewhere, or if a snapshot replaces
 * it. A search uses no conclusion of earlier reads, so a running task behaves like a restarted one.
 * Not thread-safe.
 */
public final class PartitionCursor {
  /**
   * How far a record can be from its neighbors in the log, in entries, and therefore also in
   * records. This is more than a source task has in flight, and keeps a hole from costing a read of
   * the whole topic.
   */
  private static final long MAX_DISORDER = 1_000_000;

  /** How many entries a search first goes back. */
  private static final long FIRST_STEP = 64;

  /** A step must reach an earlier record, although transaction markers use offsets too. */
  private static final long MIN_STEP_OFFSETS = 8;

  /** How often the cursor corrects an estimate for one entry, before it reads all that follows. */
  private static final int MAX_CORRECTIONS = 16;

  private static final int GROWTH = 8;
  private static final int MAX_SNAPSHOTS = 1 << 10;
  private static final long NONE = Long.MAX_VALUE;

  /** The records that were read without a seek in between. */
  private static final class Pass {
    final long from;
    long firstOffset = NONE;
    long lastEntry;

    /** Whether it began before the next entry, and whether it has reached a later one. */
    boolean hasEarlier;

    boolean hasLater;

    /** Whether it began at an estimate, and so need not read all records up to the next entry. */
    boolean isEstimated;

    /**
     * The entries that it has read before the lowest later entry of a search, and from there on.
     */
    long entriesBefore;

    long entriesAfter;

    Pass(long from) {
      this.from = from;
    }
  }

  /** A snapshot after the gap. */
  private static final class Snapshot {
    final long offset;

    final long start;

    /** The entries that were read. Batches can be out of order. */
    final RangeSet<Long> seen = TreeRangeSet.create();

    /** The first entry that shows that the snapshot no longer pauses. */
    long proof = NONE;

    /** Whether a destination could finish it without waiting for a paced source. */
    boolean isReady;

    Snapshot(long start, long offset) {
      this.start = start;
      this.offset = offset;
    }

    void add(Frame entries, boolean isProof) {
      seen.add(Range.closedOpen(entries.first(), entries.last() + 1));
      proof = isProof ? Math.min(proof, entries.first()) : proof;
      isReady = seen.encloses(Range.closed(start, proof));
    }
  }

  /** The state of a search, which records the later entries that the cursor has read. */
  private static final class Search {
    /** The snapshots by the sequence numbers of their starts. */
    final TreeMap<Long, Snapshot> snapshots = new TreeMap<>();

    /** The lowest later entry, and its offset. */
    long later = NONE;

    long laterOffset;
    boolean laterBeginsLog;

    /** Whether the source itself has replaced the entry by a snapshot. */
    boolean isDeclared;

    long step;
    boolean hasShortenedStep;
    long earliestOffset = NONE;
    boolean hasSeenEnd;
    boolean isUnmeasured;
    boolean takesSnapshot;
  }

  private final PartitionConsumer consumer;
  private final int overlap;
  private final Predicate<Frame> showsReady;
  private long next;
  private long position;
  private Pass pass = new Pass(NONE);

  /** This is null while the records continue the log. */
  private Search search;

  /** Whether the current batch has had the next entry. */
  private boolean hasAdvanced;

  private int corrections;

  /**
   * Creates a cursor at the consumer's position.
   *
   * @param next the first entry to find
   * @param overlap how many entries before that one a seek aims at, for a target that compares them
   */
  public PartitionCursor(PartitionConsumer consumer, long next, int overlap) {
    this(consumer, next, overlap, entries -> true);
  }

  /**
   * Creates a cursor for a destination that may prefer its old state to a slow snapshot.
   *
   * @param showsReady whether entries of a snapshot show that it can be finished at full speed
   */
  public PartitionCursor(
      PartitionConsumer consumer, long next, int overlap, Predicate<Frame> showsReady) {
    this.showsReady = showsReady;
    this.consumer = consumer;
    this.next = next;
    this.overlap = overlap;
    this.position = consumer.highestOffset() + 1;
  }

  /** Returns the first entry that the cursor has not passed. */
  public long next() {
    return next;
  }

  /** Seeks to where the next entry probably is, if the consumer has read beyond it. */
  public void rewind() {
    if (next <= consumer.highest()) {
      moveTo(estimate());
      pass.isEstimated = true;
    }
  }

  /** Takes the consumer back from another cursor. */
  public void resume() {
    if (search == null || pass.firstOffset == NONE) {
      consumer.seek(position);
    } else {
      consumer.seek(position - 1); // A new proof of the end needs a record, and no other may come.
      search.hasSeenEnd = false;
    }
  }

  /**
   * Passes the entries before this one, because the destination does not need them from this
   * cursor.
   */
  public void advanceTo(long entry) {
    if (entry > next) {
      next = entry;
      corrections = 0;
      pass.isEstimated = false;
      if (search != null) {
        search.takesSnapshot = false;
      }
    }
  }

  /**
   * Reads a record. Returns whether it has the next entry or earlier ones, so that it leaves no
   * gap.
   */
  public boolean read(Frame entries, SinkRecord record) {
    if (consumer.isSeeking()) {
      return false;
    }
    long offset = record.originalKafkaOffset();
    consumer.onEntry(entries.last(), offset);
    if (!consumer.isOrdered()) {
      consumer.index.onPackedRecord(entries.count());
    }
    if (search == null || offset < search.laterOffset) {
      pass.entriesBefore += entries.count();
    } else {
      pass.entriesAfter += entries.count();
    }
    position = offset + 1;
    pass.lastEntry = entries.last();
    pass.firstOffset = Math.min(pass.firstOffset, offset);
    if (entries.first() > next) {
      onLaterRecord(entries, record);
      return false;
    }
    pass.hasEarlier |= !pass.hasLater;
    hasAdvanced |= entries.last() >= next;
    advanceTo(entries.last() + 1);
    return true;
  }

  /**
   * Like {@link #read}, but also accepts a snapshot for which the source or {@link #skipToSnapshot}
   * has decided.
   */
  public boolean readAcrossGaps(Frame entries, SinkRecord record) {
    if (read(entries, record)) {
      return true;
    }
    boolean crosses =
        !consumer.isSeeking()
            && entries.isStart()
            && ((declaresGap(entries, record) && (next == 1 || showsReady.test(entries)))
                || search.takesSnapshot
                || (consumer.isOrdered() && hasLookedBack()));
    if (crosses) {
      search = null;
      next = entries.last() + 1;
      hasAdvanced = true;
      pass.hasEarlier = true;
    }
    return crosses;
  }

  private boolean declaresGap(Frame entries, SinkRecord record) {
    return entries.isStart() && TopicLog.precedingSequence(entries, record) < next;
  }

  private void onLaterRecord(Frame entries, SinkRecord record) {
    long offset = record.originalKafkaOffset();
    if (search == null) {
      beginSearch(offset);
    }
    pass.hasLater = true;
    search.isDeclared |= declaresGap(entries, record);
    if (entries.first() < search.later) {
      search.later = entries.first();
      search.laterOffset = offset;
      search.laterBeginsLog = TopicLog.beginsTrimmedLog(entries, record);
    }
    if (entries.isStart()) {
      search.snapshots.putIfAbsent(entries.first(), new Snapshot(entries.first(), offset));
      if (search.snapshots.size() > MAX_SNAPSHOTS) {
        search.snapshots.pollLastEntry();
      }
    }
    Map.Entry<Long, Snapshot> latest = search.snapshots.floorEntry(entries.first());
    if (latest != null && !latest.getValue().isReady) {
      latest.getValue().add(entries, showsReady.test(entries));
    }
  }

  /**
   * Records that were read before the gap do not count, because Kafka may have truncated and
   * rewritten their offsets.
   */
  private void beginSearch(long offset) {
    boolean hasEarlier = pass.hasEarlier;
    pass = new Pass(hasEarlier ? offset : Math.min(offset, pass.from));
    pass.firstOffset = offset;
    pass.hasEarlier = hasEarlier;
    search = new Search();
    search.laterOffset = offset;
    search.step = firstStep();
    consumer.forgetEnd();
  }

  /** Takes the next step of a search. Call it after each batch, even an empty one. */
  public void endBatch() {
    boolean advanced = hasAdvanced;
    hasAdvanced = false;
    if (search != null
        && (next >= search.later
            || (search.later == NONE && advanced)
            || next > consumer.highest())) {
      endSearch(advanced);
    } else if (!advanced && !consumer.isSeeking() && !correctEstimate()) {
      continueSearch();
    }
  }

  /**
   * Seeks forward if the records show that an estimate was far too low, and returns whether it did.
   * A pass that began before its offset was reset by the consumer, so the index is out of date.
   */
  private boolean correctEstimate() {
    if (!pass.isEstimated
        || !pass.hasEarlier
        || pass.hasLater
        || pass.firstOffset < pass.from
        || corrections == MAX_CORRECTIONS) {
      return false;
    }
    // Records can differ in size, so those of this pass limit what the index suggests.
    long read = position - pass.firstOffset;
    double offsetsPerEntry = (double) read / (pass.entriesBefore + pass.entriesAfter);
    long ahead = (long) ((next - 1 - overlap - pass.lastEntry) * offsetsPerEntry);
    long offset = Math.min(estimate(), position + ahead);
    if (offset - position <= read) {
      return false;
    }
    corrections++;
    if (search != null) {
      search.earliestOffset = NONE;
      search.step = firstStep();
    }
    moveTo(offset);
    pass.isEstimated = true;
    return true;
  }

  private void continueSearch() {
    if (search == null) {
      if (next <= consumer.highest() && isPastHighest()) {
        // The partition ends with repeated records, so no later entry will reveal the gap.
        beginSearch(position - 1);
      }
    } else if (hasLookedBack()) {
      lookForEnd();
    } else if (pass.hasLater || isPastHighest()) {
      lookBack();
    }
  }

  /** Returns to the entries that the search has passed, unless they have come again. */
  private void endSearch(boolean advanced) {
    long laterOffset = search.laterOffset;
    search = null;
    if (next > consumer.highest()) {
      if (!advanced) {
        moveTo(consumer.highestOffset());
      }
    } else if (!advanced || pass.hasLater) {
      moveTo(Math.max(laterOffset, estimate()));
    }
  }

  /** The distance grows geometrically, which bounds how often a record is read. */
  private void lookBack() {
    long offset = pass.from - search.step;
    boolean isEstimated = false;
    if (pass.firstOffset >= search.earliestOffset) {
      // The last step has found no earlier record, so retention has probably deleted them.
      long limit = search.laterOffset - consumer.index.offsetsFor(MAX_DISORDER);
      offset = pass.from > limit ? limit : 0;
    } else if (!pass.hasEarlier) {
      offset =
          consumer.isOrdered()
              ? Math.min(pass.from - 1, next - 1 - overlap)
              : Math.min(offset, estimate());
      isEstimated = true;
    } else if (!search.hasShortenedStep && offset < packedFloor()) {
      // If earlier records hold fewer entries, further short steps would each read too much.
      search.hasShortenedStep = true;
      offset = Math.min(pass.from - 1, packedFloor());
    }
    search.earliestOffset = pass.firstOffset;
    search.step = Math.min(pass.from, search.step * GROWTH);
    moveTo(Math.max(floor(), offset));
    pass.isEstimated = isEstimated;
  }

  /**
   * Estimates the offset that is {@link #MAX_DISORDER} entries before the gap, with a margin, from
   * the records of the last pass.
   */
  private long packedFloor() {
    if (pass.entriesBefore == 0) {
      return 0;
    }
    double offsetsPerEntry = (double) (search.laterOffset - pass.firstOffset) / pass.entriesBefore;
    return search.laterOffset - (long) Math.ceil(1.1 * MAX_DISORDER * offsetsPerEntry);
  }

  /** Returns the lowest offset at which the next entry can be. */
  private long floor() {
    return pass.hasEarlier ? Math.max(0, search.laterOffset - MAX_DISORDER) : 0;
  }

  /** Whether the next entry is known not to be before the position. */
  private boolean hasLookedBack() {
    boolean hasBegunEarly =
        pass.from <= floor()
            || (pass.hasEarlier && pass.entriesBefore >= MAX_DISORDER)
            || (consumer.isOrdered() && (pass.hasEarlier || pass.from < next));
    return search.isDeclared || (hasBegunEarly && (pass.hasLater || isPastHighest()));
  }

  private void lookForEnd() {
    if (!search.hasSeenEnd) {
      DrainReport.State state = consumer.findEnd();
      search.isUnmeasured = state == DrainReport.State.UNMEASURED;
      search.hasSeenEnd =
          state == DrainReport.State.END
              || (search.isUnmeasured && consumer.endsAtSameRecordAgain());
    }
  }

  private long firstStep() {
    return Math.max(MIN_STEP_OFFSETS, consumer.index.offsetsFor(FIRST_STEP));
  }

  private long estimate() {
    return consumer.index.estimate(consumer.index.covers(next) ? next : next - overlap);
  }

  private void moveTo(long offset) {
    position = offset;
    pass = new Pass(offset);
    consumer.seek(offset);
  }

  /** Whether the cursor has read beyond the highest entry that any cursor has seen. */
  public boolean isPastHighest() {
    return pass.firstOffset != NONE && position > consumer.highestOffset();
  }

  /** Whether it has also read as far as another cursor, which may have passed repeated entries. */
  public boolean hasCaughtUpWith(PartitionCursor other) {
    return isPastHighest() && position >= other.position;
  }

  public boolean isSearching() {
    return search != null;
  }

  /** Returns the entries that a search is looking for, once it has seen a later one. */
  public Optional<Gap> suspectedGap() {
    if (search == null || search.later == NONE || next >= search.later) {
      return Optional.empty();
    }
    Gap.Kind kind = pass.hasEarlier ? Gap.Kind.HOLE : Gap.Kind.EXPIRED;
    return Optional.of(
        new Gap(
            consumer.partition(),
            search.laterBeginsLog ? Gap.Kind.TRIMMED : kind,
            next,
            search.later,
            search.laterOffset));
  }

  /** Returns the same, once they are known not to be before the position. */
  public Optional<Gap> gap() {
    return suspectedGap().filter(each -> hasLookedBack());
  }

  /**
   * Whether the {@link #gap} is proven up to the end of the partition. A source may still fill it
   * later.
   */
  public boolean hasSeenEnd() {
    return gap().isPresent() && search.hasSeenEnd;
  }

  /** Returns the snapshot starts that were seen after the gap, in ascending order. */
  public List<Long> snapshots() {
    return search == null ? List.of() : List.copyOf(search.snapshots.keySet());
  }

  /**
   * Whether a snapshot follows the gap. The entries of a hole may come even later, so they are
   * ruled out first.
   */
  public boolean needsSnapshot() {
    return gap().isPresent()
        && !search.snapshots.isEmpty()
        && (search.isDeclared
            || !pass.hasEarlier
            || search.hasSeenEnd
            || search.isUnmeasured
            || Math.max(position - search.laterOffset, pass.entriesAfter) > MAX_DISORDER);
  }

  /**
   * Whether the source itself has left the gap, so that there is no reason to wait for its entries.
   */
  public boolean isGapDeclared() {
    return search != null && search.isDeclared;
  }

  /** Returns the start of the first snapshot after the gap that can be finished at full speed. */
  public Optional<Long> readySnapshot() {
    return snapshots().stream().filter(each -> search.snapshots.get(each).isReady).findFirst();
  }

  /**
   * Resumes at one of the {@link #snapshots}. If that has expired meanwhile, the cursor takes the
   * next one, even if it is not ready. With a retention that is shorter than a snapshot, waiting
   * for the end would never succeed.
   */
  public void skipToSnapshot(long start) {
    position = search.snapshots.get(start).offset;
    search.snapshots.clear();
    search.takesSnapshot = true;
    search.hasSeenEnd = false;
    consumer.seek(position);
  }
}
