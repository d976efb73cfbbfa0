package io.picsou.baseline.kafka;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.replication.history.LogActivity;
import io.picsou.rsm.CommittedLogReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads the log and publishes one sender's share. Each entry becomes one record, whose value is the
 * encoded entry. Batching is left to the Kafka producer, as in any ordinary application.
 *
 * <p>The first failed send closes the producer, because later entries would leave a gap in the
 * topic. One thread calls {@link #step}, and any thread may read the counters.
 */
final class Publisher {
  /** The size of one read. It is small enough for reading and sending to overlap. */
  private static final int READ_BYTES = 1 << 20;

  private final Producer<byte[], byte[]> producer;
  private final CommittedLogReader reader;
  private final Map<Integer, Long> published;
  private final CommonSettings settings;
  private final Partitions partitions;
  private final int maxEntryBytes;
  private final AtomicLong ackedBytes = new AtomicLong();
  private final AtomicLong ackedEntries = new AtomicLong();
  private volatile long read;
  private final AtomicLong sentEntries = new AtomicLong();
  private final AtomicLong sentBytes = new AtomicLong();

  /** The last acknowledged entry in each partition. */
  private final AtomicLongArray acked;

  /** This is null unless the log is rotated. */
  private final RotationOffsets offsets;

  private volatile long firstSendNanos;
  private volatile long transferNanos;
  private volatile long lastResponseNanos = System.nanoTime();
  private volatile ShimException failure;
  private final LogActivity log = new LogActivity();

  /** Heartbeats are counted apart, because partitions acknowledge in any order. */
  private final AtomicLong sentChanges = new AtomicLong();

  private final NavigableSet<Long> pendingHeartbeats = new ConcurrentSkipListSet<>();
  private final AtomicLong ackedChanges = new AtomicLong();

  /**
   * @param published maps each of this sender's partitions to the last entry that it already has.
   *     The reader must start after the lowest of them
   * @param maxEntryBytes larger entries are rejected before they are sent
   */
  Publisher(
      Producer<byte[], byte[]> producer,
      CommittedLogReader reader,
      CommonSettings settings,
      Map<Integer, Long> published,
      int maxEntryBytes) {
    this.producer = producer;
    this.reader = reader;
    this.published = Map.copyOf(published);
    this.settings = settings;
    this.partitions = settings.partitions();
    this.maxEntryBytes = maxEntryBytes;
    this.read = Collections.min(published.values());
    this.acked = new AtomicLongArray(partitions.count());
    published.forEach(acked::set);
    this.offsets = reader instanceof TextLogReader text ? text.offsets() : null;
    if (offsets != null) {
      offsets.begin(publishedThrough(), Collections.max(published.values()) > 0);
    }
  }

  /**
   * Publishes the next entries. It blocks if there are none, or if the producer's buffer is full.
   *
   * @return true if any entries were read
   * @throws ShimException if a send has failed, or Kafka is unreachable
   */
  boolean step(Duration wait) throws InterruptedException {
    Frame frame = reader.read(READ_BYTES, wait);
    check();
    if (offsets != null) {
      offsets.acknowledge(publishedThrough());
    }
    if (frame == null) {
      return false;
    }
    if (sentChanges.get() == 0) {
      firstSendNanos = System.nanoTime();
    }
    boolean active = log.add(frame, System.nanoTime());
    ByteBuffer bytes = frame.bytes();
    long sequence = frame.first();
    for (int position = 0, size; position < bytes.limit(); position += size, sequence++) {
      size = EntryCodec.sizeAt(bytes, position);
      if (sequence > published.getOrDefault(partitions.of(sequence), Long.MAX_VALUE)) {
        if (active) {
          sentChanges.incrementAndGet();
        } else {
          pendingHeartbeats.add(sequence);
        }
        send(sequence, bytes, position, size);
      }
    }
    read = frame.last();
    return true;
  }

  /** Returns the entry up to which the topic has this sender's whole share. */
  private long publishedThrough() {
    return published.keySet().stream()
        .mapToLong(each -> partitions.firstAfter(each, acked.get(each)) - 1)
        .min()
        .orElseThrow();
  }

  /** Stores the final offset of a rotated log. */
  void finish() {
    if (offsets != null) {
      offsets.acknowledge(publishedThrough());
      offsets.flush();
    }
  }

  /** Fails if a send has failed, or nothing has been acknowledged for too long. */
  private void check() {
    if (failure != null) {
      throw failure;
    }
    if (acknowledgedAll()) {
      lastResponseNanos = System.nanoTime();
    } else if (System.nanoTime() - lastResponseNanos > settings.unreachableTimeout().toNanos()) {
      throw Topics.unreachable(settings, null);
    }
  }

  private void send(long sequence, ByteBuffer from, int position, int size)
      throws InterruptedException {
    if (size > maxEntryBytes) {
      throw new ShimException(
          "entry %s has %s bytes, but topic %s takes %s at most: raise its max.message.bytes"
              .formatted(sequence, size, settings.topic(), maxEntryBytes));
    }
    byte[] value = new byte[size];
    from.get(position, value);
    var record =
        new ProducerRecord<byte[], byte[]>(settings.topic(), partitions.of(sequence), null, value);
    try {
      // The callback receives the result, and the next step throws any failure.
      var unused = producer.send(record, new Acknowledgment(sequence, size));
    } catch (TimeoutException e) {
      throw Topics.unreachable(settings, e);
    } catch (InterruptException e) {
      Thread.interrupted();
      throw (InterruptedException) new InterruptedException("while publishing").initCause(e);
    } catch (IllegalStateException e) {
      check(); // a failed send has closed the producer
      throw e;
    }
    sentEntries.incrementAndGet();
    sentBytes.addAndGet(size);
    check();
  }

  /** Handles the result of sending one entry. */
  private final class Acknowledgment implements Callback {
    private final long sequence;
    private final int size;

    Acknowledgment(long sequence, int size) {
      this.sequence = sequence;
      this.size = size;
    }

    @Override
    public void onCompletion(RecordMetadata metadata, Exception problem) {
      if (problem == null) {
        long now = System.nanoTime();
        acked.set(partitions.of(sequence), sequence);
        if (!pendingHeartbeats.remove(sequence)) {
          transferNanos = now - firstSendNanos;
          ackedChanges.incrementAndGet();
        }
        ackedEntries.incrementAndGet();
        ackedBytes.addAndGet(size);
        lastResponseNanos = now;
      } else if (failure == null) {
        failure =
            new ShimException(
                "entry %s was not taken by %s-%s: %s"
                    .formatted(
                        sequence, settings.topic(), partitions.of(sequence), problem.getMessage()),
                problem);
        producer.close(Duration.ZERO);
      }
    }
  }

  /** Whether everything that was sent has been acknowledged. */
  boolean acknowledgedAll() {
    return ackedEntries.get() == sentEntries.get();
  }

  ProducerCounters counters() {
    return new ProducerCounters(
        read,
        sentEntries.get(),
        sentBytes.get(),
        ackedEntries.get(),
        ackedBytes.get(),
        published.keySet().stream().mapToLong(acked::get).max().orElseThrow());
  }

  Duration transferTime() {
    return Duration.ofNanos(transferNanos);
  }

  /** Why a send has failed, or null. */
  ShimException failure() {
    return failure;
  }

  boolean drained() {
    if (reader instanceof TextLogReader text && !text.isAtEnd()) {
      return false;
    }
    return ackedChanges.get() == sentChanges.get()
        && pendingHeartbeats.floor(log.lastActive()) == null;
  }

  long activity() {
    return log.lastActive() + ackedChanges.get();
  }
}
