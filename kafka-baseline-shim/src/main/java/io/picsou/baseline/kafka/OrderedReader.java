package io.picsou.baseline.kafka;

import io.picsou.core.entry.Frame;
import io.picsou.etcd.replication.history.LogActivity;
import io.picsou.rsm.EntryApplier;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads all partitions, restores the order of the log, and passes it to a target in frames. It
 * starts after the last entry in the target. One thread calls {@link #begin} and {@link #step}, and
 * any thread may read the counters.
 */
final class OrderedReader {
  private final Consumer<byte[], ByteBuffer> consumer;
  private final EntryApplier target;
  private final ConsumerSettings settings;
  private final CommonSettings common;
  private final Set<TopicPartition> all;
  private final ReorderBuffer buffer;
  private final LogActivity log = new LogActivity();
  private long lastResponseNanos = System.nanoTime();
  private long lastFlushNanos = lastResponseNanos;
  private long receivedEntries;
  private long receivedBytes;
  private final long startAfter;
  private long firstWriteNanos;
  private volatile long transferNanos;
  private volatile ConsumerCounters counters;

  OrderedReader(
      Consumer<byte[], ByteBuffer> consumer, EntryApplier target, ConsumerSettings settings) {
    this.consumer = consumer;
    this.target = target;
    this.settings = settings;
    this.common = settings.common();
    this.all = CommittedPosition.all(common);
    this.startAfter = target.applied();
    this.buffer =
        new ReorderBuffer(
            common.partitions(), startAfter, settings.bufferBytes(), settings.runBytes());
    updateCounters();
  }

  /**
   * Seeks each partition to the first entry that the target lacks. A partition may contain
   * duplicates but no gaps, so that entry is at or after the computed offset.
   *
   * @throws ShimException if the entry is no longer in the topic
   */
  void begin() {
    consumer.assign(all);
    Map<TopicPartition, Long> first =
        call(() -> consumer.beginningOffsets(all, common.unreachableTimeout()));
    for (TopicPartition each : all) {
      long offset = common.partitions().entriesThrough(each.partition(), startAfter);
      if (first.get(each) > offset) {
        throw missingEntry(
            startAfter + 1, "%s begins at offset %s".formatted(each, first.get(each)), null);
      }
      consumer.seek(each, offset);
    }
  }

  /**
   * Polls once, and delivers all entries whose predecessors have arrived.
   *
   * @throws ShimException if a record is corrupt or missing, or no broker responds
   */
  void step(Duration wait) throws InterruptedException {
    ConsumerRecords<byte[], ByteBuffer> records = poll(wait);
    for (ConsumerRecord<byte[], ByteBuffer> record : records) {
      accept(record);
    }
    for (Frame frame = buffer.next(); frame != null; frame = buffer.next()) {
      if (log.lastActive() == 0) {
        firstWriteNanos = System.nanoTime();
      }
      log.add(frame, System.nanoTime());
      target.apply(frame);
    }
    pauseOrResumePartitions();
    long now = System.nanoTime();
    if (records.isEmpty()) {
      checkReachable(now);
    } else {
      lastResponseNanos = now;
    }
    if (now - lastFlushNanos >= settings.flushInterval().toNanos()) {
      flush();
      lastFlushNanos = now;
    }
    updateCounters();
  }

  private ConsumerRecords<byte[], ByteBuffer> poll(Duration wait) throws InterruptedException {
    try {
      return consumer.poll(wait);
    } catch (OffsetOutOfRangeException e) {
      throw missingEntry(buffer.delivered() + 1, "there is no such offset: " + e.getMessage(), e);
    } catch (InterruptException e) {
      Thread.interrupted();
      throw (InterruptedException) new InterruptedException("while reading").initCause(e);
    }
  }

  private void accept(ConsumerRecord<byte[], ByteBuffer> record) {
    long sequence = RecordEntry.verify(record);
    int partition = record.partition();
    if (sequence < 1 || common.partitions().of(sequence) != partition) {
      throw new ShimException(
          ("%s is entry %s, which belongs elsewhere: the topic was written with another number of"
                  + " partitions than %s, or with another %s than %s")
              .formatted(
                  RecordEntry.describe(record),
                  sequence,
                  common.partitions().count(),
                  CommonSettings.STRIPE,
                  common.partitions().stripe()));
    }
    if (!buffer.add(partition, sequence, record.value())) {
      throw missingEntry(
          buffer.expected(partition),
          "%s is entry %s".formatted(RecordEntry.describe(record), sequence),
          null);
    }
    receivedEntries++;
    receivedBytes += record.value().remaining();
  }

  /** Pauses partitions that are too far ahead, and resumes them when the others have caught up. */
  private void pauseOrResumePartitions() {
    Set<TopicPartition> paused = consumer.paused();
    for (TopicPartition each : all) {
      boolean isPaused = paused.contains(each);
      if (!isPaused && buffer.shouldPause(each.partition())) {
        consumer.pause(Set.of(each));
      } else if (isPaused && buffer.canResume(each.partition())) {
        consumer.resume(Set.of(each));
      }
    }
  }

  /**
   * After a long time without records, sends a request to distinguish an idle log from an outage.
   */
  private void checkReachable(long now) {
    if (now - lastResponseNanos > common.unreachableTimeout().toNanos()) {
      call(() -> consumer.endOffsets(all, common.unreachableTimeout()));
      lastResponseNanos = System.nanoTime();
    }
  }

  /** Flushes the target, and then commits the offsets. */
  void flush() throws InterruptedException {
    long before = counters.applied();
    target.flush();
    if (settings.hasGroup() && target.applied() > before) {
      consumer.commitAsync(CommittedPosition.of(all, common.partitions(), target.applied()), null);
    }
  }

  /** Flushes and commits for the last time. */
  void finish() throws InterruptedException {
    target.flush();
    updateCounters();
    if (settings.hasGroup()) {
      call(() -> {
        consumer.commitSync(
            CommittedPosition.of(all, common.partitions(), target.applied()),
            common.unreachableTimeout());
        return null;
      });
    }
  }

  private <T> T call(Supplier<T> request) {
    try {
      return request.get();
    } catch (TimeoutException e) {
      throw Topics.unreachable(common, e);
    }
  }

  private ShimException missingEntry(long sequence, String what, Exception cause) {
    return new ShimException(
        "entry %s is not where it belongs in topic %s: %s. It was removed from the topic, or the"
                .formatted(sequence, common.topic(), what)
            + " target is ahead of this topic or of another log",
        cause);
  }

  private void updateCounters() {
    if (counters != null && counters.applied() < Math.min(target.applied(), log.lastActive())) {
      transferNanos = System.nanoTime() - firstWriteNanos;
    }
    counters =
        new ConsumerCounters(
            receivedEntries,
            receivedBytes,
            buffer.duplicates(),
            buffer.delivered() - startAfter,
            buffer.delivered(),
            target.applied(),
            buffer.waitingBytes());
  }

  ConsumerCounters counters() {
    return counters;
  }

  Duration transferTime() {
    return Duration.ofNanos(transferNanos);
  }

  long activity() {
    ConsumerCounters now = counters;
    long last = log.lastActive();
    return last + Math.min(now.applied(), last) + now.duplicates() + now.waitingBytes();
  }
}
