package io.picsou.connect.sink.internal.link;

import io.picsou.connect.sink.internal.topic.OffsetIndex;
import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.apache.kafka.connect.sink.SinkRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads old entries again, which a receiver needs that was away for long. For this the task leaves
 * the front of the topic for a moment: seeks back, finds the place, passes on what is wanted, and
 * seeks to the front again. A budget and a pause keep these excursions from holding up new entries,
 * and a receiver that lies from making the sender read for ever. Receivers keep no log of their own
 * on disk for this, because Connect may move their tasks to another machine.
 */
public final class HistoryReplay {
  /** The pause between two excursions is as long as the last one took, but no shorter than this. */
  public static final Duration SHORTEST_PAUSE = Duration.ofMillis(20);

  /** And no longer than this. */
  public static final Duration PAUSE = Duration.ofMillis(200);

  /** A receiver that was given entries so lately may soon want more. */
  private static final Duration SOON = Duration.ofSeconds(1);

  /**
   * How long an excursion waits for a receiver to take what it was given and ask for more. To
   * return and leave again costs up to fetch.max.wait.ms, because the consumer has a request at the
   * end of the topic then.
   */
  public static final Duration LINGER = Duration.ofMillis(200);

  /** An excursion that has taken so long waits no more, or a slow receiver holds up the others. */
  private static final Duration STAY = Duration.ofSeconds(1);

  /** The most that one excursion reads of what is wanted. */
  static final long BUDGET_BYTES = 16L << 20;

  /** The longest that an excursion takes. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int RUN_BYTES = 256 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(HistoryReplay.class);

  private enum State {
    /** At the front of the topic. */
    HOME,
    /** Sought back; whether far enough, the next record tells. */
    SEARCHING,
    /** Passing on. */
    FEEDING,
    /** Looking for starts behind an entry that is gone. */
    SCANNING,
    /** Sought to the front, where the next record comes from. */
    RETURNING
  }

  private final Sender sender;
  private final TopicLog log;
  private final SnapshotStartSearch starts;
  private final LongConsumer seek;
  private final OffsetIndex index = new OffsetIndex();
  private final List<Frame> run = new ArrayList<>();
  private State state = State.HOME;
  private long runBytes;

  /** The next sequence to pass on. */
  private long next;

  /** Where to look on for it. */
  private long nextOffset;

  /** Whether there is nothing to be found any further back. */
  private boolean furthest;

  /** The last entry that was said to be gone, and the start behind it. */
  private List<Long> told = List.of();

  private long spread;
  private long budget;
  private long startedNanos;
  private long recordNanos;
  private long endedNanos;
  private Duration pause = PAUSE;

  /**
   * @param starts finds out where a receiver can go on if what it lacks is gone
   * @param seek has the worker go on reading from an offset
   */
  public HistoryReplay(
      Sender sender, TopicLog log, SnapshotStartSearch starts, LongConsumer seek, long nowNanos) {
    this.sender = sender;
    this.log = log;
    this.starts = starts;
    this.seek = seek;
    this.endedNanos = nowNanos - PAUSE.toNanos();
  }

  /** Learns where entries are. */
  public void saw(Frame entries, SinkRecord record) {
    index.add(entries.first(), record.kafkaOffset());
  }

  /** Whether the worker's position is not, or not yet surely, at the front. */
  public boolean isAway() {
    return state != State.HOME;
  }

  /** Whether a receiver may soon want more. */
  public boolean isBusy(long nowNanos) {
    return isAway() || (next > 0 && nowNanos - endedNanos < SOON.toNanos());
  }

  /** To be called with each batch first: whether it is history, and not from the front. */
  public boolean ownsBatch() {
    if (state == State.RETURNING) {
      state = State.HOME;
    }
    return state != State.HOME;
  }

  /** Leaves the front if a receiver wants old entries, and the last time is long enough ago. */
  public void leaveIfWanted(long nowNanos) throws InterruptedException {
    long wanted = sender.historyWanted();
    if (state != State.HOME
        || wanted == 0
        || wanted > log.last()
        || nowNanos - endedNanos < pause.toNanos()) {
      return;
    }
    if (isBlocked()) {
      starts.reopen();
    }
    if (starts.knows(wanted)) {
      sender.historyGone(wanted, starts.starts());
      return;
    }
    if (wanted != next) {
      LOG.info("A receiver lacks entries from {} on; reading the topic again from there", wanted);
    }
    next = wanted;
    spread = 1;
    budget = BUDGET_BYTES;
    startedNanos = nowNanos;
    recordNanos = nowNanos;
    if (starts.isUnderWay(wanted)) {
      state = State.SCANNING;
      seek.accept(starts.resume());
    } else {
      search();
    }
  }

  /** Whether some of what was read waits for room in the window, here or in the sender's queue. */
  private boolean isBlocked() {
    return sender.taken() < log.last();
  }

  private void search() {
    state = State.SEARCHING;
    Long end = index.takeEnd(next);
    if (end != null) {
      furthest = false;
      seek.accept(end);
      return;
    }
    long offset = index.before(next, spread);
    furthest = offset == 0 || index.reaches(next);
    spread *= 2;
    seek.accept(offset);
  }

  /**
   * Takes a record that was read while away.
   *
   * @return whether to go on with the batch; if not, the rest of it is of no use
   */
  public boolean take(Frame entries, SinkRecord record, long nowNanos) throws InterruptedException {
    saw(entries, record);
    recordNanos = nowNanos;
    if (state == State.SCANNING) {
      return scan(entries, record, nowNanos);
    }
    if (entries.first() > next) {
      return passOver(entries, record, nowNanos);
    }
    state = State.FEEDING;
    if (entries.last() >= next) {
      Frame wanted = entries.slice(next, entries.last());
      run.add(wanted);
      runBytes += wanted.sizeBytes();
      next = entries.last() + 1;
    }
    nextOffset = record.kafkaOffset() + 1;
    if (runBytes >= RUN_BYTES || entries.last() >= log.last()) {
      pass(nowNanos);
    }
    return state == State.FEEDING;
  }

  /** Later entries come where the wanted one should be. */
  private boolean passOver(Frame entries, SinkRecord record, long nowNanos)
      throws InterruptedException {
    if (state == State.SEARCHING && !furthest) {
      search();
      return false;
    }
    if (!run.isEmpty()) {
      pass(nowNanos);
      if (state != State.FEEDING) {
        return false;
      }
    }
    starts.begin(next, entries.first());
    state = State.SCANNING;
    return scan(entries, record, nowNanos);
  }

  private boolean scan(Frame entries, SinkRecord record, long nowNanos)
      throws InterruptedException {
    if (starts.take(entries, record, log.last(), isBlocked())) {
      return true;
    }
    endScan(nowNanos);
    return false;
  }

  /**
   * What is wanted is no longer in the topic. That does not fail the task: a receiver that lies, or
   * one that was away for too long, must not stop the link for the others.
   */
  private void endScan(long nowNanos) throws InterruptedException {
    goHome(nowNanos);
    if (!starts.hasAnswer()) {
      return; // to be continued
    }
    long[] found = starts.starts();
    sender.historyGone(next, found);
    List<Long> news = List.of(next, found.length > 0 ? found[0] : 0);
    if (news.equals(told)) {
      return;
    }
    told = news;
    if (found.length > 0) {
      LOG.warn(
          "A receiver needs entry {}, which is no longer in the topic. It will resume at entry {},"
              + " where a snapshot starts, unless another replica still has what is before it.",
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

  /** To be called after each batch. */
  public void endBatch(long nowNanos) throws InterruptedException {
    if (state == State.FEEDING) {
      pass(nowNanos);
    }
    if (state == State.SCANNING
        && nowNanos - recordNanos >= TopicLog.END_OF_TOPIC_TIMEOUT.toNanos()) {
      starts.end();
      endScan(nowNanos);
    } else if (state == State.SCANNING && nowNanos - startedNanos >= TIMEOUT.toNanos()) {
      endScan(nowNanos);
    }
    if ((state == State.FEEDING || state == State.SEARCHING)
        && nowNanos - startedNanos >= TIMEOUT.toNanos()) {
      LOG.warn("Entry {} was not found in the topic within {}; trying again", next, TIMEOUT);
      goHome(nowNanos);
    }
  }

  private void pass(long nowNanos) throws InterruptedException {
    if (!run.isEmpty()) {
      sender.history(Frames.join(run));
      budget -= runBytes;
      run.clear();
      runBytes = 0;
    }
    Duration linger = nowNanos - startedNanos < STAY.toNanos() ? LINGER : Duration.ZERO;
    if (next > log.last() || budget <= 0 || sender.awaitHistoryWanted(linger) != next) {
      goHome(nowNanos);
    }
  }

  private void goHome(long nowNanos) {
    if (state == State.FEEDING) {
      index.ended(next, nextOffset);
    }
    state = State.RETURNING;
    endedNanos = nowNanos;
    long taken = Math.min(PAUSE.toNanos(), nowNanos - startedNanos);
    pause = Duration.ofNanos(Math.max(SHORTEST_PAUSE.toNanos(), taken));
    run.clear();
    runBytes = 0;
    seek.accept(log.nextOffset());
  }
}
