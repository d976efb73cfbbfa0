package io.picsou.bench.replica;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.generator.GeneratorReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The generated log that all senders of a cluster in this process read. Each run of entries is
 * generated once, by the first sender that needs it. Otherwise replicas that share processors would
 * spend them on generating the same log n times.
 *
 * <p>No sender gets further ahead than the runs that are kept for the others, as replicas of one
 * state machine commit together. Thread-safe; one lock per run.
 */
final class SharedLog {
  /**
   * Runs kept for slower readers, twice the default send window. A reader that is further behind
   * generates its entries again.
   */
  static final long KEPT_BYTES = 64 << 20;

  /** The others stop waiting for a reader that has not read for this long. */
  static final long PATIENCE_NANOS = 5_000_000_000L;

  private record Key(String cluster, int payloadBytes) {}

  private static final Map<Key, SharedLog> LOGS = new HashMap<>();

  private final Key key;
  private final LongSupplier clock;
  private final CommittedLogReader maker;
  private final Set<Reader> readers = new HashSet<>();
  private final TreeMap<Long, Frame> runs = new TreeMap<>();
  private long keptBytes;
  private long made;

  private SharedLog(Key key, LongSupplier clock) {
    this.key = key;
    this.clock = clock;
    this.maker = GeneratorReader.open(key.payloadBytes(), 0);
  }

  /**
   * A reader of a cluster's log with payloads of that size, from its beginning.
   *
   * @param clock in nanoseconds; all readers' is that of the first
   */
  static CommittedLogReader open(String cluster, int payloadBytes, LongSupplier clock) {
    synchronized (LOGS) {
      Key key = new Key(cluster, payloadBytes);
      return LOGS.computeIfAbsent(key, missing -> new SharedLog(missing, clock)).join();
    }
  }

  private synchronized CommittedLogReader join() {
    Reader reader = new Reader();
    readers.add(reader);
    return reader;
  }

  private static void leave(SharedLog log, Reader reader) {
    synchronized (LOGS) {
      if (log.isEmptyWithout(reader)) {
        LOGS.remove(log.key, log);
      }
    }
  }

  private synchronized boolean isEmptyWithout(Reader reader) {
    readers.remove(reader);
    return readers.isEmpty();
  }

  /** Generates runs up to an entry; false while another reader still needs the kept ones. */
  private synchronized boolean make(long entry, int maxBytes) throws InterruptedException {
    while (made < entry) {
      if (keptBytes > 0 && keptBytes + maxBytes > KEPT_BYTES && isNeeded(oldest())) {
        return false;
      }
      keep(maker.read(maxBytes, Duration.ZERO));
    }
    return true;
  }

  private Frame oldest() {
    return runs.firstEntry().getValue();
  }

  private boolean isNeeded(Frame run) {
    long since = clock.getAsLong() - PATIENCE_NANOS;
    for (Reader reader : readers) {
      if (reader.read < run.last() && reader.readAtNanos - since > 0) {
        return true;
      }
    }
    return false;
  }

  /** The kept run from an entry on, or null if it is gone. */
  private synchronized Frame run(long from) {
    Map.Entry<Long, Frame> run = runs.floorEntry(from);
    return run == null ? null : run.getValue().slice(from, run.getValue().last());
  }

  private void keep(Frame run) {
    made = run.last();
    runs.put(run.first(), run);
    keptBytes += run.sizeBytes();
    while (runs.size() > 1 && (keptBytes > KEPT_BYTES || readers.size() == 1)) {
      keptBytes -= runs.pollFirstEntry().getValue().sizeBytes();
    }
  }

  /** One sender's place in the log. Not thread-safe but for {@link #close}. */
  private final class Reader implements CommittedLogReader {
    private volatile long read;
    private volatile long readAtNanos = clock.getAsLong();
    private CommittedLogReader behind;
    private volatile boolean closed;

    /**
     * The first reader decides how long a run is. Returns null, whatever the timeout, while this
     * reader is too far ahead.
     */
    @Override
    public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
      readAtNanos = clock.getAsLong();
      if (closed || !make(read + 1, maxBytes)) {
        return null;
      }
      Frame run = run(read + 1);
      if (run != null) {
        behind = null;
      } else {
        behind = behind == null ? GeneratorReader.open(key.payloadBytes(), read) : behind;
        run = behind.read(maxBytes, timeout);
      }
      read = run.last();
      return run;
    }

    @Override
    public synchronized void close() {
      if (!closed) {
        closed = true;
        leave(SharedLog.this, this);
      }
    }
  }
}
