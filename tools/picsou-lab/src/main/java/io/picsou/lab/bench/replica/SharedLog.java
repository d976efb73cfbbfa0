package io.picsou.lab.bench.replica;

import io.picsou.core.entry.Frame;
import io.picsou.lab.bench.workload.PayloadReader;
import io.picsou.lab.bench.workload.Payloads;
import io.picsou.rsm.CommittedLogReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The generated log that all senders of a cluster in this process read. Each run of entries is
 * generated once, by the first sender that needs it. Otherwise the replicas would waste the shared
 * CPUs on generating the same log n times.
 *
 * <p>A sender can be ahead of the others only by the runs that are kept for them, because the
 * replicas of one state machine commit together. Thread-safe; the lock is taken for a whole run,
 * not for each entry.
 */
final class SharedLog {
  /**
   * The size of the runs that are kept for slower readers, twice the default send window. A reader
   * that is further behind generates its entries again.
   */
  static final long KEPT_BYTES = 64 << 20;

  /** The others stop waiting for a reader that has not read for this long. */
  static final long IDLE_TIMEOUT_NANOS = 5_000_000_000L;

  private record Key(String cluster, Payloads payloads) {}

  private static final Map<Key, SharedLog> LOGS = new HashMap<>();

  private final Key key;
  private final LongSupplier clock;
  private final CommittedLogReader generator;
  private final Set<Reader> readers = new HashSet<>();
  private final TreeMap<Long, Frame> runs = new TreeMap<>();
  private long keptBytes;
  private long generated;

  private SharedLog(Key key, LongSupplier clock) {
    this.key = key;
    this.clock = clock;
    this.generator = new PayloadReader(key.payloads(), 0);
  }

  /**
   * Opens a reader at the beginning of a cluster's log.
   *
   * @param clock returns nanoseconds; all readers of a log use the clock of the first one
   */
  static CommittedLogReader open(String cluster, Payloads payloads, LongSupplier clock) {
    synchronized (LOGS) {
      Key key = new Key(cluster, payloads);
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

  /**
   * Generates runs up to an entry. Returns false if that would evict a run that a reader still
   * needs.
   */
  private synchronized boolean generateUpTo(long entry, int maxBytes) throws InterruptedException {
    while (generated < entry) {
      if (keptBytes > 0 && keptBytes + maxBytes > KEPT_BYTES && isNeeded(oldest())) {
        return false;
      }
      keep(generator.read(maxBytes, Duration.ZERO));
    }
    return true;
  }

  private Frame oldest() {
    return runs.firstEntry().getValue();
  }

  private boolean isNeeded(Frame run) {
    long since = clock.getAsLong() - IDLE_TIMEOUT_NANOS;
    for (Reader reader : readers) {
      if (reader.read < run.last() && reader.readAtNanos - since > 0) {
        return true;
      }
    }
    return false;
  }

  /** Returns the rest of the kept run that contains an entry, or null if it has been evicted. */
  private synchronized Frame run(long from) {
    Map.Entry<Long, Frame> run = runs.floorEntry(from);
    return run == null ? null : run.getValue().slice(from, run.getValue().last());
  }

  private void keep(Frame run) {
    generated = run.last();
    runs.put(run.first(), run);
    keptBytes += run.sizeBytes();
    while (runs.size() > 1 && (keptBytes > KEPT_BYTES || readers.size() == 1)) {
      keptBytes -= runs.pollFirstEntry().getValue().sizeBytes();
    }
  }

  /** One sender's position in the log. Only {@link #close} is thread-safe. */
  private final class Reader implements CommittedLogReader {
    private volatile long read;
    private volatile long readAtNanos = clock.getAsLong();
    private CommittedLogReader ownGenerator;
    private volatile boolean closed;

    /**
     * Returns null, regardless of the timeout, while this reader is too far ahead. The size of a
     * run is decided by the reader that needs it first.
     */
    @Override
    public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
      readAtNanos = clock.getAsLong();
      if (closed || !generateUpTo(read + 1, maxBytes)) {
        return null;
      }
      Frame run = run(read + 1);
      if (run != null) {
        ownGenerator = null;
      } else {
        ownGenerator =
            ownGenerator == null ? new PayloadReader(key.payloads(), read) : ownGenerator;
        run = ownGenerator.read(maxBytes, timeout);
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
