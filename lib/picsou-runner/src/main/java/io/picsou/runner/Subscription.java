package io.picsou.runner;

import io.picsou.core.entry.EntryHeaders;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * One sink's position in one topic. Only the sink's thread moves it, but any thread may read {@link
 * #confirmed}.
 */
final class Subscription {
  /** A sender alternates between the receivers that are catching up. */
  private static final int MAX_REPLAYS = 4;

  /**
   * How long an unused replay stays open. It is expensive to find a line of a rotated log again.
   */
  private static final Duration REPLAY_RETENTION = Duration.ofSeconds(2);

  private static final Duration ROTATED_REPLAY_RETENTION = Duration.ofMinutes(1);

  private final Topic topic;
  private final Runnable onRecords;
  private volatile long position;

  /** The replays that the sink may continue, the latest first. */
  private final Deque<BackgroundReplay> replays = new ArrayDeque<>();

  /** The ascending offsets of the replayed records that the sink has taken, but not confirmed. */
  private final Deque<Long> replayed = new ArrayDeque<>();

  private volatile long confirmed;
  private volatile boolean abandoned;

  /** Whether the sink has asked for deleted records, and has not committed an offset since. */
  private volatile boolean missesRecords;

  Subscription(Topic topic, long position, Runnable onRecords) {
    this.topic = topic;
    this.position = position;
    this.confirmed = position;
    this.onRecords = onRecords;
  }

  Topic topic() {
    return topic;
  }

  /** The offset of the next record to read. */
  long position() {
    return position;
  }

  /**
   * Sets the offset of the next record to read.
   *
   * @throws IllegalArgumentException if the offset is negative
   */
  void seek(long offset) {
    if (offset < 0) {
      throw new IllegalArgumentException("topic " + topic.name() + " has no offset " + offset);
    }
    position = offset;
  }

  /**
   * Reads the records at the current position, by a replay if the topic no longer holds them. Only
   * {@link #seek} moves the position.
   */
  List<SinkRecord> read() throws InterruptedException {
    Duration retention =
        topic.rotationIndex().isPresent() ? ROTATED_REPLAY_RETENTION : REPLAY_RETENTION;
    while (replays.size() > MAX_REPLAYS
        || (!replays.isEmpty() && replays.getLast().isUnusedFor(retention))) {
      replays.removeLast().close();
    }
    if (position >= topic.firstHeld()) {
      return topic.read(position);
    }
    BackgroundReplay replay =
        replays.stream()
            .filter(each -> each.isAt(position))
            .findFirst()
            .orElseGet(() -> new BackgroundReplay(topic, position, onRecords));
    replays.remove(replay);
    replays.addFirst(replay);
    List<SinkRecord> records = replay.read(position);
    if (position < topic.replayIndex().earliest() || beginsAfterGap(records)) {
      missesRecords = true;
    }
    return records;
  }

  /** A source that is read from the beginning does not fail if its first entries are deleted. */
  private static boolean beginsAfterGap(List<SinkRecord> records) {
    return !records.isEmpty() && records.get(0).headers().lastWithName(EntryHeaders.GAP) != null;
  }

  /** Returns whether the sink has confirmed all records, and waits for none of them again. */
  boolean drained() {
    return Math.min(confirmed, position) >= topic.end() && !missesRecords;
  }

  /** Stops all replays. */
  void close() {
    replays.forEach(BackgroundReplay::close);
    replays.clear();
  }

  /** Returns the offset before which all records are durable in this sink. */
  long confirmed() {
    return confirmed;
  }

  /** Notes which of the records at the position come from a replay. Each has one entry. */
  void noteReplayed(List<SinkRecord> records) {
    while (!replayed.isEmpty() && replayed.getLast() >= position) {
      replayed.removeLast();
    }
    long held = topic.firstHeld();
    records.stream()
        .map(SinkRecord::kafkaOffset)
        .takeWhile(offset -> offset < held)
        .forEach(replayed::addLast);
  }

  /** Forgets the noted records before an offset, and returns their number. */
  int confirmReplayed(long offset) {
    int before = replayed.size();
    while (!replayed.isEmpty() && replayed.getFirst() < offset) {
      replayed.removeFirst();
    }
    return before - replayed.size();
  }

  /** Confirms all records before an offset. Returns whether the confirmed offset advanced. */
  boolean confirm(long offset) {
    missesRecords = false;
    if (offset <= confirmed) {
      return false;
    }
    confirmed = offset;
    topic.onConfirmed();
    return true;
  }

  /**
   * Marks the sink as failed. The topic need not keep records for it, and they are never confirmed.
   */
  void abandon() {
    abandoned = true;
    topic.onConfirmed();
  }

  boolean abandoned() {
    return abandoned;
  }

  void signal() {
    onRecords.run();
  }
}
