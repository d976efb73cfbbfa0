package io.picsou.connect.sink.internal.link;

import io.picsou.connect.sink.internal.topic.Lookback;
import io.picsou.connect.sink.internal.topic.OffsetIndex;
import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.apache.kafka.connect.sink.SinkRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rereads old entries from the topic for a receiver that has fallen far behind.
 *
 * <p>The task has only the worker's consumer, so a replay interrupts normal reading. It seeks
 * backwards, finds the requested entry, hands entries to the sender, and seeks to the head again.
 * The head is the offset after the last record that the task has read normally. A byte budget and a
 * backoff keep replays from delaying new entries, and keep a Byzantine receiver from making the
 * sender reread the topic forever.
 *
 * <p>Receivers keep no log on disk from which they could serve each other, because Connect may move
 * their tasks to another machine.
 */
public final class HistoryReplay {
  /** The backoff between two replays equals the duration of the last one, within these bounds. */
  public static final Duration MIN_BACKOFF = Duration.ofMillis(20);

  public static final Duration MAX_BACKOFF = Duration.ofMillis(200);

  /** For this long after a replay, the receiver is likely to request more. */
  private static final Duration BUSY_PERIOD = Duration.ofSeconds(1);

  /**
   * How long a replay waits for the receiver to process its entries and request more. Returning to
   * the head and seeking back again would cost up to fetch.max.wait.ms, because the consumer then
   * has a fetch pending at the end of the topic.
   */
  public static final Duration LINGER = Duration.ofMillis(200);

  /**
   * How long a replay hands entries to the sender while new ones are waiting at the head. Other
   * senders would take over the stripes of one that stays away much longer.
   */
  public static final Duration MAX_INTERRUPTION = Duration.ofMillis(200);

  /** A replay stops lingering after this time, so that a slow receiver cannot delay the others. */
  private static final Duration LINGER_CUTOFF = Duration.ofSeconds(1);

  /** The maximum size of the entries that one replay hands to the sender. */
  static final long BUDGET_BYTES = 16L << 20;

  /** The maximum duration of a replay. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int FRAME_BYTES = 256 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(HistoryReplay.class);

  private enum State {
    /** No replay is running, and the consumer is at the head. */
    IDLE,
    /** The consumer was moved backwards. The next record shows whether that was far enough. */
    SEARCHING,
    /** The requested entries are being handed to the sender. */
    FEEDING,
    /**
     * The requested entry is no longer in the topic, and a later snapshot is being searched for.
     */
    SCANNING,
    /** The consumer was moved to the head, and the next batch comes from there. */
    RETURNING
  }

  private final Sender sender;
  private final TopicLog log;
  private final SnapshotStartSearch snapshots;
  private final LongConsumer seek;
  private final OffsetIndex index = new OffsetIndex();
  private final List<Frame> pending = new ArrayList<>();
  private State state = State.IDLE;
  private Lookback lookback = new Lookback();
  private long pendingBytes;

  /** The entry for which a lookback has timed out. It counts as missing from then on. */
  private long abandonedEntry;

  /** The next sequence number to hand to the sender. */
  private long next;

  /** The offset at which to continue reading for that entry. */
  private long nextOffset;

  /** True if seeking further back cannot find the entry. */
  private boolean searchedFarEnough;

  /**
   * The missing entry and the snapshot start that were last logged, to avoid repeating the message.
   */
  private List<Long> lastLoggedGap = List.of();

  /** The last entry that the sender had accepted when the latest replay began. */
  private long takenAtStart = Long.MAX_VALUE;

  /** Whether new entries were read and sent between the previous replay and this one. */
  private boolean delaysNewEntries;

  private long feedingSinceNanos;
  private long offsetsPerEntry;
  private long budget;
  private long startedNanos;
  private long lastRecordNanos;
  private long endedNanos;
  private Duration backoff = MAX_BACKOFF;

  /**
   * @param snapshots finds where a receiver can resume if the topic no longer has its entries
   * @param seek moves the worker's consumer to an offset
   */
  public HistoryReplay(
      Sender sender,
      TopicLog log,
      SnapshotStartSearch snapshots,
      LongConsumer seek,
      long nowNanos) {
    this.sender = sender;
    this.log = log;
    this.snapshots = snapshots;
    this.seek = seek;
    this.endedNanos = nowNanos - MAX_BACKOFF.toNanos();
  }

  /** Adds the record to the offset index. */
  public void observe(Frame entries, SinkRecord record) {
    observe(entries.last(), record.kafkaOffset());
  }

  /** Adds the offset of the record that ends with an entry to the index. */
  public void observe(long last, long offset) {
    index.add(last, offset);
  }

  /**
   * Returns true from the start of a replay until the consumer is known to be at the head again.
   */
  public boolean isActive() {
    return state != State.IDLE;
  }

  /** Returns true if a replay is running, or another request is likely soon. */
  public boolean isBusy(long nowNanos) {
    return isActive() || (next > 0 && nowNanos - endedNanos < BUSY_PERIOD.toNanos());
  }

  /** Must be called first for each batch. Returns true if the batch belongs to a replay. */
  public boolean ownsBatch() {
    if (state == State.RETURNING) {
      state = State.IDLE;
    }
    return state != State.IDLE;
  }

  /** Starts a replay if a receiver has requested old entries and the backoff has passed. */
  public void startIfRequested(long nowNanos) throws InterruptedException {
    long wanted = sender.historyWanted();
    if (state != State.IDLE
        || wanted == 0
        || wanted > log.last()
        || nowNanos - endedNanos < backoff.toNanos()) {
      return;
    }
    if (isBlocked()) {
      snapshots.reopen();
    }
    if (snapshots.hasResultFor(wanted)) {
      sender.historyGone(wanted, snapshots.starts());
      return;
    }
    if (wanted != next) {
      LOG.info("A receiver lacks entries from {} on; reading the topic again from there", wanted);
    }
    next = wanted;
    offsetsPerEntry = 1;
    budget = BUDGET_BYTES;
    delaysNewEntries = sender.taken() > takenAtStart;
    takenAtStart = sender.taken();
    startedNanos = nowNanos;
    lastRecordNanos = nowNanos;
    if (snapshots.isInProgress(wanted)) {
      state = State.SCANNING;
      seek.accept(snapshots.resume());
    } else {
      search();
    }
  }

  /**
   * Returns true if entries are waiting for space in the send window, here or in the sender's
   * queue.
   */
  private boolean isBlocked() {
    return sender.taken() < log.last();
  }

  private void search() {
    lookback = new Lookback();
    state = State.SEARCHING;
    Long end = index.removeResumeOffset(next);
    if (end != null) {
      searchedFarEnough = false;
      seek.accept(end);
      return;
    }
    long offset = index.offsetAtOrBefore(next, offsetsPerEntry);
    searchedFarEnough = offset == 0 || index.covers(next);
    offsetsPerEntry *= 2;
    seek.accept(offset);
  }

  /**
   * Processes a record of a replay.
   *
   * @return false if the rest of the batch must be discarded
   */
  public boolean accept(Frame entries, SinkRecord record, long nowNanos)
      throws InterruptedException {
    observe(entries, record);
    lookback.observe(record.kafkaOffset());
    lastRecordNanos = nowNanos;
    if (state == State.SCANNING) {
      return scan(entries, record, nowNanos);
    }
    if (entries.first() > next) {
      return handleOvershoot(entries, record, nowNanos);
    }
    if (state != State.FEEDING || entries.last() < next) {
      feedingSinceNanos = nowNanos;
    }
    state = State.FEEDING;
    if (entries.last() >= next) {
      Frame wanted = entries.slice(next, entries.last());
      pending.add(wanted);
      pendingBytes += wanted.sizeBytes();
      next = entries.last() + 1;
    }
    nextOffset = record.kafkaOffset() + 1;
    if (pendingBytes >= FRAME_BYTES || entries.last() >= log.last()) {
      flush(nowNanos);
    }
    if (state == State.FEEDING && nextOffset == log.nextOffset() && next <= log.last()) {
      // The partition ends with repeated records, and the replay has begun among them.
      lookBack(record);
    }
    return state == State.FEEDING;
  }

  /** Seeks to before where this replay began. Returns false if there is nothing before that. */
  private boolean lookBack(SinkRecord record) {
    OptionalLong earlier =
        next == abandonedEntry ? OptionalLong.empty() : lookback.next(record.kafkaOffset());
    if (earlier.isPresent()) {
      state = State.SEARCHING;
      searchedFarEnough = true;
      seek.accept(earlier.getAsLong());
    }
    return earlier.isPresent();
  }

  /**
   * Handles a record that is past the requested entry: seeks further back, or concludes that the
   * entry is missing.
   */
  private boolean handleOvershoot(Frame entries, SinkRecord record, long nowNanos)
      throws InterruptedException {
    if (state == State.SEARCHING && !searchedFarEnough) {
      search();
      return false;
    }
    boolean mayBeEarlier =
        state == State.FEEDING
            ? !entries.isStart() && !TopicLog.declaresGap(record)
            : lookback.hasBegun();
    if (mayBeEarlier && lookBack(record)) {
      return false;
    }
    if (!pending.isEmpty()) {
      flush(nowNanos);
      if (state == State.RETURNING) {
        return false;
      }
    }
    snapshots.begin(next, entries.first());
    state = State.SCANNING;
    return scan(entries, record, nowNanos);
  }

  private boolean scan(Frame entries, SinkRecord record, long nowNanos)
      throws InterruptedException {
    if (snapshots.accept(entries, record, log.last(), isBlocked())) {
      return true;
    }
    endScan(nowNanos);
    return false;
  }

  /**
   * Ends a search for snapshots. A missing entry does not fail the task, because a receiver that is
   * Byzantine or was offline for too long must not stop the link for the others.
   */
  private void endScan(long nowNanos) throws InterruptedException {
    returnToHead(nowNanos);
    if (!snapshots.hasAnswer()) {
      return; // the next replay continues the search
    }
    long[] found = snapshots.starts();
    sender.historyGone(next, found);
    List<Long> gap = List.of(next, found.length > 0 ? found[0] : 0);
    if (gap.equals(lastLoggedGap)) {
      return;
    }
    lastLoggedGap = gap;
    if (found.length > 0) {
      LOG.warn(
          "A receiver needs entry {}, which is no longer in the topic. It will resume at entry {},"
              + " where a snapshot or the trimmed log starts, unless another replica still has"
              + " what is before it.",
          next,
          found[0]);
      return;
    }
    LOG.error(
        "A receiver needs entry {}, which is no longer in {}, and no snapshot starts after it."
            + " Have the source write a snapshot, or rewrite the topic; and retain more in it"
            + " (retention.ms, retention.bytes).",
        next,
        log.partition());
  }

  /** Must be called after each batch of a replay. */
  public void endBatch(long nowNanos) throws InterruptedException {
    if (state == State.FEEDING) {
      flush(nowNanos);
    }
    if (state == State.SCANNING
        && nowNanos - lastRecordNanos >= TopicLog.END_OF_TOPIC_TIMEOUT.toNanos()) {
      snapshots.end();
      endScan(nowNanos);
    } else if (state == State.SCANNING && nowNanos - startedNanos >= TIMEOUT.toNanos()) {
      endScan(nowNanos);
    }
    if ((state == State.FEEDING || state == State.SEARCHING)
        && nowNanos - startedNanos >= TIMEOUT.toNanos()) {
      LOG.warn("Entry {} was not found in the topic within {}; trying again", next, TIMEOUT);
      if (lookback.hasBegun()) {
        abandonedEntry = next;
      }
      returnToHead(nowNanos);
    }
  }

  private void flush(long nowNanos) throws InterruptedException {
    if (!pending.isEmpty()) {
      sender.history(Frames.join(pending));
      budget -= pendingBytes;
      pending.clear();
      pendingBytes = 0;
    }
    // While new entries arrive, a fetch at the head returns soon, so seeking back again is cheap.
    boolean lingers = !delaysNewEntries && nowNanos - startedNanos < LINGER_CUTOFF.toNanos();
    boolean overdue =
        delaysNewEntries && nowNanos - feedingSinceNanos >= MAX_INTERRUPTION.toNanos();
    if (next > log.last()
        || budget <= 0
        || overdue
        || sender.awaitHistoryWanted(lingers ? LINGER : Duration.ZERO) != next) {
      returnToHead(nowNanos);
    }
  }

  private void returnToHead(long nowNanos) {
    if (state == State.FEEDING) {
      index.putResumeOffset(next, nextOffset);
    }
    state = State.RETURNING;
    endedNanos = nowNanos;
    long elapsed = Math.min(MAX_BACKOFF.toNanos(), nowNanos - startedNanos);
    backoff = Duration.ofNanos(Math.max(MIN_BACKOFF.toNanos(), elapsed));
    pending.clear();
    pendingBytes = 0;
    seek.accept(log.nextOffset());
  }
}
