package io.picsou.runner;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * An in-memory topic with one partition. It holds the records that its sinks have not confirmed
 * yet, up to a limit in bytes and records, and blocks sources while it is full.
 *
 * <p>A failed sink does not block the other sinks, but its unconfirmed records stay uncommitted, so
 * that they are read again after a restart. If all sinks have failed, sources block. Thread-safe;
 * it locks once per batch.
 */
final class Topic {
  static final int PARTITION = 0;

  /** Small batches are joined into one read, up to these limits. */
  private static final int READ_RECORDS = 4096;

  private static final long READ_BYTES = 4L << 20;

  private final String name;
  private final long maxBytes;
  private final int maxRecords;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition room = lock.newCondition();
  private final List<Subscription> subscriptions = new ArrayList<>();
  private final TreeMap<Long, Batch> held = new TreeMap<>();
  private final ReplayIndex replayIndex = new ReplayIndex();
  private LongFunction<Replay> replays = offset -> null;
  private long heldBytes;
  private long end;
  private boolean closed;
  private volatile boolean full;
  private volatile long confirmed;

  /**
   * @param next the offset of the first record to come
   */
  Topic(String name, long next, PipelineOptions options) {
    this.name = name;
    this.maxBytes = options.topicBytes();
    this.maxRecords = options.topicRecords();
    this.end = next;
    this.confirmed = next;
  }

  String name() {
    return name;
  }

  TopicPartition partition() {
    return new TopicPartition(name, PARTITION);
  }

  /** Adds a subscription. Call this before the first record is appended. */
  Subscription subscribe(Runnable onRecords) {
    Subscription subscription = new Subscription(this, end, onRecords);
    subscriptions.add(subscription);
    return subscription;
  }

  boolean hasSubscriptions() {
    return !subscriptions.isEmpty();
  }

  /**
   * Appends records, waiting for room. They are registered as in flight before any sink can see
   * them.
   *
   * @return false if the topic was closed and nothing was appended
   */
  boolean append(List<SourceRecord> records, InFlightRecords inFlight) throws InterruptedException {
    long bytes = Batch.bytes(records);
    lock.lockInterruptibly();
    try {
      while (!closed && (abandoned() || !hasRoom(records.size(), bytes))) {
        full = true;
        subscriptions.forEach(Subscription::signal);
        room.await();
      }
      full = false;
      if (closed) {
        return false;
      }
      if (subscriptions.stream().anyMatch(Subscription::abandoned)) {
        inFlight.freeze();
      }
      Batch batch = Batch.of(this, end, records, bytes);
      inFlight.add(batch);
      held.put(batch.first(), batch);
      replayIndex.passed(batch.endPosition());
      heldBytes += bytes;
      end = batch.end();
      subscriptions.forEach(Subscription::signal);
      return true;
    } finally {
      lock.unlock();
    }
  }

  private boolean abandoned() {
    return subscriptions.stream().allMatch(Subscription::abandoned);
  }

  private boolean hasRoom(int records, long bytes) {
    return held.isEmpty()
        || (heldBytes + bytes <= maxBytes && end - held.firstKey() + records <= maxRecords);
  }

  /** Returns the index of the positions from which the source can replay records. */
  ReplayIndex replayIndex() {
    return replayIndex;
  }

  /** Whether a source waits for room. */
  boolean full() {
    return full;
  }

  /**
   * The next records from an offset that it {@link #holds}; empty if there are none yet. Small
   * batches are joined.
   */
  List<SinkRecord> read(long offset) {
    lock.lock();
    try {
      if (offset >= end) {
        return List.of();
      }
      Long start = held.floorKey(offset);
      return join(held.tailMap(start).values(), offset);
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether an offset has not been discarded yet. This includes future offsets. */
  boolean holds(long offset) {
    lock.lock();
    try {
      return offset >= (held.isEmpty() ? end : held.firstKey());
    } finally {
      lock.unlock();
    }
  }

  /** The offset after the last record. */
  long end() {
    lock.lock();
    try {
      return end;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Enables replays of discarded records. Call this before the first record is appended.
   *
   * @param starter starts a replay at an offset, or returns null if that is impossible
   */
  void replayWith(LongFunction<Replay> starter) {
    replays = starter;
  }

  /**
   * Starts a replay of discarded records.
   *
   * @throws ConnectException if that is impossible
   */
  Replay replay(long offset) {
    Replay replay = replays.apply(offset);
    if (replay == null) {
      throw new ConnectException(
          ("topic %s: a sink needs offset %d again, which is confirmed and gone. Its source cannot"
                  + " read it again either. If the sink's target was emptied, remove the offsets"
                  + " file and start again: the sources then begin at their first entry")
              .formatted(name, offset));
    }
    return replay;
  }

  private static List<SinkRecord> join(Collection<Batch> batches, long offset) {
    List<SinkRecord> records = List.of();
    long bytes = 0;
    for (Batch batch : batches) {
      bytes += batch.bytes();
      if (records.isEmpty()) {
        int from = (int) (offset - batch.first());
        records = batch.records().subList(from, batch.records().size());
      } else if (records.size() + batch.records().size() <= READ_RECORDS && bytes <= READ_BYTES) {
        records = records instanceof ArrayList ? records : new ArrayList<>(records);
        records.addAll(batch.records());
      } else {
        break;
      }
    }
    return records;
  }

  /**
   * Updates the confirmed offset, and discards the batches that all running sinks have confirmed.
   */
  void onConfirmed() {
    lock.lock();
    try {
      confirmed = minConfirmed(subscriptions);
      long unread = minConfirmed(subscriptions.stream().filter(s -> !s.abandoned()).toList());
      while (!held.isEmpty() && held.firstEntry().getValue().end() <= unread) {
        heldBytes -= held.pollFirstEntry().getValue().bytes();
      }
      room.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private long minConfirmed(List<Subscription> some) {
    return some.stream().mapToLong(Subscription::confirmed).reduce(end, Math::min);
  }

  /** Every record before this offset is confirmed by every sink. */
  long confirmed() {
    return confirmed;
  }

  /** Rejects further appends, and wakes sources that wait for room. */
  void close() {
    lock.lock();
    try {
      closed = true;
      room.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
