package io.picsou.runner;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * An in-memory topic with one partition. It holds the records that its sinks have not confirmed
 * yet, up to a limit in bytes and records, and blocks sources while it is full.
 *
 * <p>If its only source reads a log, a record's offset is the sequence number of its last entry
 * minus 1. Such offsets have gaps, as in a compacted topic, but they do not depend on how the
 * entries were packed, or on which of them the source still has. Other topics count their records.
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
  private final String rsm;
  private Optional<RotationIndex> rotationIndex = Optional.empty();
  private Replay.Source source;
  private boolean countsEntries;
  private long heldRecords;
  private long heldBytes;
  private long next;
  private volatile long end;

  private final AtomicLong scanned = new AtomicLong();
  private volatile boolean closed;
  private volatile boolean full;
  private volatile long confirmed;

  /**
   * @param next the offset of the first record to come
   * @param rsm the name of the log that its only source reads, or null
   */
  Topic(String name, long next, String rsm, PipelineOptions options) {
    this.rsm = rsm;
    this.name = name;
    this.maxBytes = options.topicBytes();
    this.maxRecords = options.topicRecords();
    this.next = next;
    this.end = next;

    this.confirmed = next;
  }

  String name() {
    return name;
  }

  boolean isLog() {
    return rsm != null;
  }

  /**
   * Returns a sink's position. For a log, the metadata names it, and so tells the sink that the
   * offset is the sequence number of the previous entry.
   */
  OffsetAndMetadata position(long offset) {
    return new OffsetAndMetadata(offset, isLog() ? EntryHeaders.RSM + "=" + rsm : "");
  }

  /** Returns the offset of a record, given the offset after the previous one. */
  long offsetOf(SourceRecord record, long next) {
    return isLog() ? Math.max(next, LogOffsets.sequence(record.sourceOffset()) - 1) : next;
  }

  TopicPartition partition() {
    return new TopicPartition(name, PARTITION);
  }

  /** Adds a subscription. Call this before the first record is appended. */
  Subscription subscribe(Runnable onRecords) {
    Subscription subscription = new Subscription(this, next, onRecords);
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
   * @param heartbeats whether all of them are heartbeats
   * @return false if the topic was closed and nothing was appended
   */
  boolean append(List<SourceRecord> records, boolean heartbeats, InFlightRecords inFlight)
      throws InterruptedException {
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
      Batch batch = Batch.of(this, next, records, bytes);
      inFlight.add(batch);
      held.put(batch.first(), batch);
      replayIndex.passed(batch.positionAfter(1));
      replayIndex.passed(batch.endPosition());
      rotationIndex.ifPresent(index -> index.addAll(batch));
      heldBytes += bytes;
      heldRecords += records.size();
      next = batch.end();
      if (!heartbeats) {
        end = next;
      }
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
    return held.isEmpty() || (heldBytes + bytes <= maxBytes && heldRecords + records <= maxRecords);
  }

  /** Returns the index of the positions from which the source can replay records. */
  ReplayIndex replayIndex() {
    return replayIndex;
  }

  /** Returns the offsets of the files of a rotated log, if the source reads one. */
  Optional<RotationIndex> rotationIndex() {
    return rotationIndex;
  }

  /** Declares that the log is rotated. Call this before the first record is appended. */
  void indexRotations(RotationIndex index) {
    rotationIndex = Optional.of(index);
  }

  /** Whether a source waits for room. */
  boolean full() {
    return full;
  }

  /**
   * The next records from an offset; empty if there are none yet, or if they were discarded. Small
   * batches are joined.
   */
  List<SinkRecord> read(long offset) {
    lock.lock();
    try {
      if (offset >= next || offset < firstHeld()) {
        return List.of();
      }
      Long start = held.floorKey(offset);
      return join(held.tailMap(start).values(), offset);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Makes a packed record count as its entries, so that packing which the user has not asked for
   * does not change the reported progress. Call this before the first record is appended.
   */
  void countEntries() {
    countsEntries = true;
  }

  /** Returns what records add to the progress of a connector. */
  long count(List<? extends ConnectRecord<?>> records) {
    return countsEntries ? records.stream().mapToLong(Topic::entries).sum() : records.size();
  }

  private static long entries(ConnectRecord<?> record) {
    if (record.value() instanceof Frame frame) {
      return frame.count();
    }
    Header last = record.headers().lastWithName(EntryHeaders.FRAME);
    if (last == null) {
      return 1;
    }
    long first = EntryCodec.sequenceAt(ByteBuffer.wrap((byte[]) record.value()), 0);
    return Long.parseLong(last.value().toString()) - first + 1;
  }

  /** Counts the held records from one offset up to but excluding another. */
  long count(long from, long to) {
    return sum(from, to, this::count);
  }

  /** Like {@link #count(long, long)}, but every packed record of a log counts as its entries. */
  long entriesBetween(long from, long to) {
    return isLog()
        ? sum(from, to, records -> records.stream().mapToLong(Topic::entries).sum())
        : count(from, to);
  }

  private long sum(long from, long to, ToLongFunction<List<SinkRecord>> amount) {
    lock.lock();
    try {
      return held.headMap(to).values().stream()
          .mapToLong(batch -> amount.applyAsLong(batch.between(from, to)))
          .sum();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the lowest offset that has not been discarded. */
  long firstHeld() {
    lock.lock();
    try {
      return held.isEmpty() ? next : held.firstKey();
    } finally {
      lock.unlock();
    }
  }

  /** The offset that a sink must reach to be drained. Only heartbeats follow it. */
  long end() {
    return end;
  }

  /**
   * Returns a number that changes when records other than heartbeats are added, read or confirmed.
   */
  long activity() {
    long limit = end;
    return limit
        + scanned.get()
        + subscriptions.stream()
            .mapToLong(each -> Math.min(each.position(), limit) + Math.min(each.confirmed(), limit))
            .sum();
  }

  /** Counts a {@link RotationScan} as activity, unless a failed attempt has come as far. */
  void onScanned(long offset) {
    scanned.accumulateAndGet(offset, Math::max);
  }

  /** Lets the next scan count as activity, even if it reads earlier files. */
  void onScanFinished() {
    scanned.set(0);
  }

  boolean isClosed() {
    return closed;
  }

  /** Enables replays of discarded records. Call this before the first record is appended. */
  void replayFrom(Replay.Source onlySource) {
    source = onlySource;
  }

  /** Returns the only source of a log, or nothing if the topic is no log. */
  Optional<Replay.Source> logSource() {
    return isLog() ? Optional.ofNullable(source) : Optional.empty();
  }

  /** Returns whether discarded records can be read again. */
  boolean isRepeatable() {
    return source != null && source.isRepeatable();
  }

  /**
   * Starts a replay of discarded records.
   *
   * @throws ConnectException if that is impossible
   */
  Replay replay(long offset) {
    if (!isRepeatable()) {
      throw new ConnectException(
          ("topic %s: a sink needs offset %s again, which is confirmed and gone. Its source cannot"
                  + " read it again either. If the sink's target was emptied, remove the offsets"
                  + " file and start again: the sources then begin at their first entry")
              .formatted(name, offset));
    }
    return new Replay(this, source, offset);
  }

  private static List<SinkRecord> join(Collection<Batch> batches, long offset) {
    List<SinkRecord> records = List.of();
    long bytes = 0;
    for (Batch batch : batches) {
      bytes += batch.bytes();
      if (records.isEmpty()) {
        int from = batch.countBefore(offset);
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
        Batch discarded = held.pollFirstEntry().getValue();
        heldBytes -= discarded.bytes();
        heldRecords -= discarded.records().size();
      }
      room.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private long minConfirmed(List<Subscription> some) {
    return some.stream().mapToLong(Subscription::confirmed).reduce(next, Math::min);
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
