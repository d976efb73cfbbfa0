package io.picsou.connect.sink;

import io.picsou.connect.sink.topic.Gap;
import io.picsou.connect.sink.topic.PartitionConsumer;
import io.picsou.connect.sink.topic.PartitionCursor;
import io.picsou.connect.sink.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.connect.sink.SinkRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rereads old entries from the topic for a receiver that has fallen far behind.
 *
 * <p>A replay interrupts normal reading: its {@link PartitionCursor} takes the consumer from that
 * of the new entries, the <i>head</i>. This class only decides when, and for how long. A byte
 * budget and a backoff keep replays from delaying new entries, and keep a Byzantine receiver from
 * making the sender reread the topic forever.
 *
 * <p>Receivers keep no log on disk from which they could serve each other, because Connect may move
 * their tasks to another machine.
 */
final class HistoryReplay {
  /** The backoff between two replays equals the duration of the last one, within these bounds. */
  static final Duration MIN_BACKOFF = Duration.ofMillis(20);

  static final Duration MAX_BACKOFF = Duration.ofMillis(200);

  /** For this long after a replay, the receiver is likely to request more. */
  private static final Duration BUSY_PERIOD = Duration.ofSeconds(1);

  /**
   * How long a replay waits for the receiver to process its entries and request more. Returning to
   * the head and seeking back again would cost up to fetch.max.wait.ms, because the consumer then
   * has a fetch pending at the end of the topic.
   */
  static final Duration LINGER = Duration.ofMillis(200);

  /**
   * How long a replay hands entries to the sender while new ones are waiting at the head. Other
   * senders would take over the stripes of one that stays away much longer.
   */
  static final Duration MAX_INTERRUPTION = Duration.ofMillis(200);

  /** A replay stops lingering after this time, so that a slow receiver cannot delay the others. */
  private static final Duration LINGER_CUTOFF = Duration.ofSeconds(1);

  /** The maximum size of the entries that one replay hands to the sender. */
  static final long BUDGET_BYTES = 16L << 20;

  /** The maximum duration of a replay. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int FRAME_BYTES = 256 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(HistoryReplay.class);

  /**
   * The maximum size of the records that one replay reads, including those that a search passes.
   */
  private static final long READ_BUDGET_BYTES = 64L << 20;

  /** Each receiver that is catching up needs one cursor. */
  private static final int MAX_CURSORS = 64;

  private final Sender sender;
  private final TopicLog log;
  private final PartitionConsumer consumer;
  private final PartitionCursor head;
  private final boolean findsAllSnapshots;
  private final boolean readsInBackground;

  /** The sender reports this entry as QUACKed without an acknowledgment. */
  private final long openedAfter;

  private final List<Frame> pending = new ArrayList<>();

  /** The cursors of earlier replays, the latest first, because most replays continue one. */
  private final ArrayDeque<PartitionCursor> cursors = new ArrayDeque<>();

  /** This is null between replays. */
  private PartitionCursor cursor;

  /** Whether the consumer was moved to the head, but no batch has come from there yet. */
  private boolean isReturning;

  /** The cursor of the gap that was last reported to the sender, or null. */
  private PartitionCursor reported;

  /** The last entry that the sender had accepted when the latest replay began. */
  private long takenAtStart = Long.MAX_VALUE;

  /** Whether new entries were read and sent between the previous replay and this one. */
  private boolean delaysNewEntries;

  private long pendingBytes;
  private long fedBytes;
  private long readBytes;
  private long startedNanos;
  private long recordNanos;
  private long feedingSinceNanos;
  private long endedNanos;
  private Duration backoff = MAX_BACKOFF;

  /**
   * @param findsAllSnapshots whether to report all snapshots after a gap, instead of only the
   *     first. If senders may be Byzantine, a receiver needs several of them to report the same one
   * @param readsInBackground whether the worker keeps looking for old records while the consumer is
   *     at the head, as {@code picsou run} does. A replay then need not wait for them
   */
  HistoryReplay(
      Sender sender,
      TopicLog log,
      PartitionConsumer consumer,
      PartitionCursor head,
      boolean findsAllSnapshots,
      boolean readsInBackground,
      long nowNanos) {
    this.readsInBackground = readsInBackground;
    this.sender = sender;
    this.log = log;
    this.consumer = consumer;
    this.head = head;
    this.openedAfter = log.last();
    this.findsAllSnapshots = findsAllSnapshots;
    this.endedNanos = nowNanos - MAX_BACKOFF.toNanos();
  }

  /**
   * Returns true from the start of a replay until the consumer is known to be at the head again.
   */
  boolean isActive() {
    return cursor != null || isReturning;
  }

  /** Returns true if a replay is running, or another request is likely soon. */
  boolean isBusy(long nowNanos) {
    return isActive() || (!cursors.isEmpty() && nowNanos - endedNanos < BUSY_PERIOD.toNanos());
  }

  /** Must be called first for each batch. Returns true if the batch belongs to a replay. */
  boolean ownsBatch() {
    isReturning = false;
    return cursor != null;
  }

  /** Returns the entries that a receiver has last requested in vain. */
  Optional<Gap> gap() {
    return reported == null ? Optional.empty() : reported.gap();
  }

  /** Whether the partition was read to its end without finding those entries or a snapshot. */
  boolean isLost() {
    return gap().isPresent() && reported.hasSeenEnd() && starts(reported).length == 0;
  }

  /**
   * Whether entries wait, and no QUACK has shown yet that the receivers have those before the
   * sender's first one.
   */
  boolean awaitsFirstQuack() {
    return sender.quacked() <= openedAfter && openedAfter < log.last();
  }

  /**
   * Takes a record at the head that has old entries. The source may have filled a gap that was
   * reported.
   */
  void onRepeat(Frame entries) throws InterruptedException {
    boolean fillsGap =
        cursors.removeIf(each ->
            each.suspectedGap()
                .filter(gap -> gap.overlaps(entries.first(), entries.last()))
                .isPresent());
    if (fillsGap) {
      reported = null;
      sender.history(entries.slice(entries.first(), Math.min(entries.last(), log.last())));
    }
  }

  /** Starts a replay if a receiver has requested old entries and the backoff has passed. */
  void startIfRequested(long nowNanos) throws InterruptedException {
    long wanted = sender.historyWanted();
    if (isActive()
        || wanted == 0
        || wanted > log.last()
        || nowNanos - endedNanos < backoff.toNanos()) {
      return;
    }
    for (PartitionCursor each : cursors) {
      boolean lacksIt =
          each.gap()
              .filter(gap -> gap.overlaps(wanted, wanted) && gap.kind() != Gap.Kind.TRIMMED)
              .isPresent();
      if (lacksIt && hasFinalAnswer(each)) {
        sender.historyGone(wanted, starts(each));
        return;
      }
    }
    cursor = cursors.stream().filter(each -> each.next() == wanted).findFirst().orElse(null);
    if (cursors.remove(cursor)) {
      cursor.resume();
    } else {
      LOG.info(
          sender.isWantedForTail(wanted)
              ? "Reading the topic again from entry {}, to compare it with the end of a copy"
              : "A receiver lacks entries from {} on; reading the topic again from there",
          wanted);
      cursor = new PartitionCursor(consumer, wanted, 0);
      cursor.rewind();
    }
    fedBytes = 0;
    readBytes = 0;
    delaysNewEntries = sender.taken() > takenAtStart;
    takenAtStart = sender.taken();
    startedNanos = nowNanos;
    recordNanos = nowNanos;
  }

  /** Processes a record of a replay. Returns false if the rest of the batch must be discarded. */
  boolean accept(Frame entries, SinkRecord record, long nowNanos) throws InterruptedException {
    long next = cursor.next();
    readBytes += entries.sizeBytes();
    recordNanos = nowNanos;
    if (cursor.read(entries, record) && entries.last() >= next) {
      if (fedBytes + pendingBytes == 0) {
        feedingSinceNanos = nowNanos;
      }
      Frame wanted = entries.slice(next, Math.min(entries.last(), log.last()));
      pending.add(wanted);
      pendingBytes += wanted.sizeBytes();
      if (pendingBytes >= FRAME_BYTES || entries.last() >= log.last()) {
        flush(nowNanos);
      }
    }
    return cursor != null;
  }

  /** Must be called after each batch of a replay. */
  void endBatch(long nowNanos) throws InterruptedException {
    if (!pending.isEmpty()) {
      flush(nowNanos);
    }
    if (cursor == null) {
      return;
    }
    cursor.endBatch();
    if (sender.isWantedForTail(cursor.next())
        && (cursor.gap().isPresent() || cursor.hasSeenEnd())) {
      sender.historyGone(cursor.next());
      returnToHead(nowNanos);
      return;
    }
    boolean isSpent =
        readBytes >= READ_BUDGET_BYTES || nowNanos - startedNanos >= TIMEOUT.toNanos();
    boolean hasAnswer =
        hasFinalAnswer(cursor)
            || cursor.hasSeenEnd()
            || (isSpent && cursor.needsSnapshot() && cursor.isPastHighest());
    if (hasAnswer) {
      report();
    }
    if (hasAnswer || isSpent || yields(nowNanos) || sender.historyWanted() == 0) {
      returnToHead(nowNanos);
    }
  }

  /** Whether to look for new entries, while the worker keeps reading the old ones. */
  private boolean yields(long nowNanos) {
    return readsInBackground
        && !cursor.isPastHighest()
        && (nowNanos - recordNanos >= MAX_INTERRUPTION.toNanos()
            || nowNanos - startedNanos >= LINGER_CUTOFF.toNanos());
  }

  /**
   * Whether reading on would add nothing to a gap. A sender that accepts new entries sees later
   * snapshots by itself.
   */
  private boolean hasFinalAnswer(PartitionCursor search) {
    boolean isBlocked = sender.taken() < log.last() || head.isSearching() || awaitsFirstQuack();
    return (search.needsSnapshot() && !findsAllSnapshots)
        || (search.gap().isPresent() && search.hasCaughtUpWith(head) && !isBlocked);
  }

  /**
   * Returns where a receiver can resume after a gap. Without a snapshot, a new one may begin where
   * the source began in a trimmed log. Its sink fails unless the target has the earlier entries.
   */
  private long[] starts(PartitionCursor search) {
    Gap gap = search.gap().orElseThrow();
    if (search.snapshots().isEmpty() && gap.first() == 1 && gap.kind() == Gap.Kind.TRIMMED) {
      return new long[] {gap.end()};
    }
    return search.snapshots().stream().mapToLong(Long::longValue).toArray();
  }

  /**
   * A receiver that is Byzantine or was offline for too long must not stop the link for the others,
   * so this never fails.
   */
  private void report() throws InterruptedException {
    long[] starts = starts(cursor);
    sender.historyGone(cursor.next(), starts);
    if (cursor.equals(reported)) {
      return;
    }
    reported = cursor;
    if (starts.length > 0) {
      LOG.warn(
          "A receiver needs entry {}, which is no longer in the topic. It will resume at entry {},"
              + " where a snapshot or the trimmed log starts, unless another replica still has"
              + " what is before it.",
          cursor.next(),
          starts[0]);
    } else {
      LOG.error(
          "A receiver needs entry {}, which is no longer in {}, and no snapshot starts after it."
              + " Another replica may still have it. {}",
          cursor.next(),
          consumer.partition(),
          Gap.REMEDY);
    }
  }

  private void flush(long nowNanos) throws InterruptedException {
    sender.history(Frames.join(pending));
    fedBytes += pendingBytes;
    pending.clear();
    pendingBytes = 0;
    // While new entries arrive, a fetch at the head returns soon, so seeking back again is cheap.
    boolean lingers = !delaysNewEntries && nowNanos - startedNanos < LINGER_CUTOFF.toNanos();
    boolean overdue =
        delaysNewEntries && nowNanos - feedingSinceNanos >= MAX_INTERRUPTION.toNanos();
    if (cursor.next() > log.last()
        || fedBytes >= BUDGET_BYTES
        || overdue
        || sender.awaitHistoryWanted(lingers ? LINGER : Duration.ZERO) != cursor.next()) {
      cursor.endBatch();
      returnToHead(nowNanos);
    }
  }

  private void returnToHead(long nowNanos) {
    cursors.addFirst(cursor);
    if (cursors.size() > MAX_CURSORS) {
      cursors.removeLast();
    }
    cursor = null;
    isReturning = true;
    endedNanos = nowNanos;
    long elapsed = Math.min(MAX_BACKOFF.toNanos(), nowNanos - startedNanos);
    backoff = Duration.ofNanos(Math.max(MIN_BACKOFF.toNanos(), elapsed));
    head.resume();
  }
}
