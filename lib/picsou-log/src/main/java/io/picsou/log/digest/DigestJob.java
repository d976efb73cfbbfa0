package io.picsou.log.digest;

import io.picsou.common.Time;
import io.picsou.common.Timer;
import io.picsou.log.digest.LogIndex.Extent;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;

/**
 * Reads one replica's files for one comparison, and then answers its questions. It runs in a thread
 * of its own, so that no REST request lasts long. Thread-safe.
 */
final class DigestJob implements Runnable {
  /** Without a question for this long, it releases its files, because the command has gone. */
  static final Duration LEASE = Duration.ofMinutes(2);

  private static final long MARK_BYTES = 256 << 10;

  private final int replica;
  private final DigestService.Files files;
  private final long written;
  private final PrefixHash hashing;
  private final Time time;

  private Timer lease;
  private boolean isClosed;

  /** The size of the snapshot, or -1 until that has been taken. */
  private long bytes = -1;

  private long bytesRead;
  private Extent extent;
  private SortedSet<Long> asked = new TreeSet<>();
  private SortedSet<Long> answered = asked;
  private Map<Long, Long> hashes = Map.of();
  private String error = "";

  DigestJob(int replica, DigestService.Files files, long written, PrefixHash hashing, Time time) {
    this.replica = replica;
    this.files = files;
    this.written = written;
    this.hashing = hashing;
    this.time = time;
    this.lease = time.timer(LEASE);
  }

  @Override
  public void run() {
    try (LogSnapshot log = files.snapshot();
        LogIndex index = new LogIndex(log, hashing, MARK_BYTES, this::onRead)) {
      update(() -> bytes = log.parts().stream().mapToLong(LogSnapshot.Part::bytes).sum());
      Extent found = index.read();
      update(() -> extent = found);
      while (true) {
        SortedSet<Long> entries = awaitQuestion();
        Map<Long, Long> answer = index.hashesAfter(entries);
        update(() -> {
          answered = entries;
          hashes = answer;
        });
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      update(() -> error = Objects.toString(e.getMessage(), e.toString()));
    }
  }

  private synchronized void update(Runnable change) {
    change.run();
    notifyAll();
  }

  private synchronized void onRead(int count) {
    requireOpen();
    bytesRead += count;
  }

  private void requireOpen() {
    if (hasEnded()) {
      throw new CancellationException("the comparison has ended");
    }
  }

  private synchronized SortedSet<Long> awaitQuestion() throws InterruptedException {
    while (asked.equals(answered)) {
      requireOpen();
      TimeUnit.NANOSECONDS.timedWait(this, lease.remaining().toNanos());
    }
    return asked;
  }

  /** Renews the lease, and asks for the hashes after some entries. */
  synchronized void ask(SortedSet<Long> entries) {
    lease = time.timer(LEASE);
    asked = entries;
    notifyAll();
  }

  /**
   * Waits for the answer until a deadline. Returns nothing before the snapshot has been taken, so
   * any report shows that later entries are not part of it.
   */
  synchronized Optional<DigestReport> report(Timer deadline) throws InterruptedException {
    while (error.isEmpty()
        && (extent == null || !asked.equals(answered))
        && !deadline.isExpired()) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline.remaining().toNanos());
    }
    return bytes < 0 && error.isEmpty()
        ? Optional.empty()
        : Optional.of(new DigestReport(replica, bytesRead, bytes, written, extent, hashes, error));
  }

  synchronized boolean hasEnded() {
    return isClosed || lease.isExpired();
  }

  void close() {
    update(() -> isClosed = true);
  }
}
