package io.picsou.rsm.resilientdb;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.internal.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the batches that a ResilientDB cluster has committed: entry k is the batch that the cluster
 * gave the number k, its payload the batch as a proxy signed it.
 */
final class ResilientDbLogReader implements CommittedLogReader {
  private static final Logger LOG = LoggerFactory.getLogger(ResilientDbLogReader.class);

  private final BatchSource source;
  private final Backoff backoff;
  private final long pollNanos;
  private final long stallNanos;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Deque<Batch> ready = new ArrayDeque<>();

  /** The batches of the frame that was returned last. */
  private List<Batch> returned = List.of();

  /** The next batch to fetch. */
  private long next;

  /**
   * After a restart, the last batch is fetched again and must have this hash. It is null once that
   * is verified, or if no hash was stored.
   */
  private byte[] expectedHash;

  private long resumeNanos = System.nanoTime();
  private long progressNanos = resumeNanos;

  /**
   * Whether the current stall was logged. One warning is enough, because the cluster may just be
   * idle.
   */
  private boolean warned;

  private String outage;

  ResilientDbLogReader(ResilientDbConfig config, LogPosition after) {
    this.source = config.open();
    this.backoff = config.backoff();
    this.pollNanos = config.pollInterval().toNanos();
    this.stallNanos = config.stallTimeout().toNanos();
    String hash = after.marks().get(ResilientDbLog.HASH);
    boolean verifyLast = hash != null && after.sequence() > 0;
    this.expectedHash = verifyLast ? Base64.getDecoder().decode(hash) : null;
    this.next = verifyLast ? after.sequence() : after.sequence() + 1;
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (ready.isEmpty() && closed.getCount() > 0) {
      long now = System.nanoTime();
      long pause = resumeNanos - now;
      if (pause > 0) {
        long left = Math.max(0, deadline - now);
        closed.await(Math.min(pause, left), TimeUnit.NANOSECONDS);
        if (pause >= left) {
          return null;
        }
      } else {
        fetch();
      }
    }
    return ready.isEmpty() ? null : take(maxBytes);
  }

  private void fetch() {
    try {
      List<Batch> batches = source.from(next);
      outage = null;
      backoff.succeeded();
      acceptAll(batches);
      if (batches.isEmpty()) {
        checkForGap();
        resumeNanos = System.nanoTime() + pollNanos;
      } else {
        progressNanos = System.nanoTime();
        warned = false;
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  /**
   * Queues valid batches. An invalid batch is reported only after those before it have been
   * returned.
   */
  private void acceptAll(List<Batch> batches) {
    try {
      batches.forEach(this::accept);
    } catch (RsmException e) {
      if (ready.isEmpty()) {
        throw e;
      }
    }
  }

  private void accept(Batch batch) {
    if (batch.sequence() != next || !batch.isIntact()) {
      throw RsmException.fatal(
          "%s returned a wrong batch %d: %s. Read another replica."
              .formatted(
                  source,
                  next,
                  batch.sequence() == next
                      ? "its content does not match its hash"
                      : "it has the number " + batch.sequence()));
    }
    if (expectedHash != null && !Arrays.equals(expectedHash, batch.hash())) {
      throw RsmException.fatal(
          ("%s has a different batch %d than this log: the cluster was recreated, or it is"
                  + " another cluster. Read a replica of the old cluster, or start a new log with"
                  + " another rsm.id.")
              .formatted(source, batch.sequence()));
    }
    next++;
    if (expectedHash == null) {
      ready.add(batch);
    }
    expectedHash = null;
  }

  /**
   * After a stall, fails if the replica has skipped the next batch, and otherwise warns. A stall
   * alone is not an error, because a restarted replica has no batches until it has recovered them.
   */
  private void checkForGap() throws IOException {
    long now = System.nanoTime();
    if (now - progressNanos < stallNanos) {
      return;
    }
    progressNanos = now;
    if (source.skips(next)) {
      throw RsmException.fatal(
          "%s lacks batch %d, but has a later one. Read another replica.".formatted(source, next));
    }
    if (warned) {
      return;
    }
    warned = true;
    LOG.warn(
        "{} has not returned batch {} for {} ms. That is normal on an idle cluster. A"
            + " restarted replica needs recovery_enabled or enable_viewchange to recover its"
            + " batches",
        source,
        next,
        TimeUnit.NANOSECONDS.toMillis(stallNanos));
  }

  private void failed(IOException e) {
    if (closed.getCount() == 0) {
      return;
    }
    outage = source + " cannot be read: " + e;
    long now = System.nanoTime();
    resumeNanos = now + backoff.failed(now);
    LOG.info("{}; retrying", outage);
    if (backoff.exhausted(now)) {
      backoff.succeeded();
      throw new RsmException(
          ("%s could not be read for %d ms, last error: %s. Check the resilientdb.* settings"
                  + " and that the replica is running.")
              .formatted(source, backoff.limit().toMillis(), e),
          true,
          e);
    }
  }

  private Frame take(int maxBytes) {
    List<Batch> run = new ArrayList<>();
    long bytes = 0;
    while (!ready.isEmpty() && (run.isEmpty() || bytes < maxBytes)) {
      Batch batch = ready.removeFirst();
      bytes += batch.data().length;
      run.add(batch);
    }
    returned = run;
    return Frame.of(run.stream().map(each -> Entry.of(each.sequence(), each.data())).toList());
  }

  @Override
  public String outage() {
    return outage;
  }

  @Override
  public Map<String, String> marks(long sequence) {
    Batch batch = returned.get((int) (sequence - returned.get(0).sequence()));
    return Map.of(ResilientDbLog.HASH, Base64.getEncoder().encodeToString(batch.hash()));
  }

  @Override
  public void close() {
    closed.countDown();
    source.close();
  }
}
