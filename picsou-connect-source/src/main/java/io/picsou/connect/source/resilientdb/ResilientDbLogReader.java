package io.picsou.connect.source.resilientdb;

import io.picsou.common.Backoff;
import io.picsou.common.Timer;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
 *
 * <p>Read-only batches are entries too. A payload must match the hash in the commits or in the
 * response to a query, but releases up to 1.7 respond without a hash.
 */
final class ResilientDbLogReader implements CommittedLogReader {
  private static final Logger LOG = LoggerFactory.getLogger(ResilientDbLogReader.class);

  private final BatchSource source;

  /** Null unless the source is a log. */
  private final PeerLogs peers;

  private final Backoff backoff;
  private final Timer resume;
  private final Duration stallTimeout;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Deque<Accepted> ready = new ArrayDeque<>();

  /** The batches of the frame that was returned last. */
  private List<Accepted> returned = List.of();

  private History history;
  private final Timer stall;

  /** The time between two checks of a replica that has not reached the anchor. */
  private final Timer nextOriginCheck = Timer.expired(Duration.ofSeconds(1));

  /** The batch that the source lacks although it has a later one, or 0. */
  private long gap;

  /** Batches commit out of order, so the peers' logs are opened only for a gap that lasts. */
  private final Timer peerDelay = Timer.start(Duration.ofSeconds(1));

  private boolean readingPeers;

  /**
   * Whether the current stall was logged. One warning is enough, because the cluster may just be
   * idle.
   */
  private boolean warned;

  private String outage;

  /** A batch, and the history that ends with it. */
  private record Accepted(CommittedBatch batch, History history) {}

  ResilientDbLogReader(ResilientDbConfig config, LogPosition after) {
    this.history = History.at(after);
    this.source = config.open();
    this.peers = config.openPeers();
    this.backoff = config.backoff();
    this.resume = Timer.expired(config.pollInterval());
    this.stallTimeout = config.stallTimeout();
    this.stall = Timer.start(stallTimeout);
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    Timer deadline = Timer.start(timeout);
    while (ready.isEmpty() && closed.getCount() > 0) {
      long pause = resume.remainingNanos();
      if (pause > 0) {
        long left = deadline.remainingNanos();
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
      List<CommittedBatch> run = source.from(history.start(), history.next());
      long missing = history.start() + run.size();
      verifyHistory(run, missing);
      List<CommittedBatch> unread = history.unread(run);
      if (unread.isEmpty()) {
        unread = closeGap(missing);
      } else {
        releasePeers();
      }
      backoff.succeeded();
      if (unread.isEmpty()) {
        awaitBatch(missing);
      } else {
        accept(unread);
      }
    } catch (IOException e) {
      gap = 0;
      failed(e);
    }
  }

  /**
   * Fails if the source has another history. The anchor decides that. Without it, a replica that is
   * recovering and one of a new cluster differ only in their oldest batches.
   */
  private void verifyHistory(List<CommittedBatch> run, long missing) throws IOException {
    CommittedBatch conflict = history.firstConflict(run);
    if (conflict != null) {
      throw otherHistory(conflict.sequence());
    }
    boolean due = missing > history.next() || nextOriginCheck.isExpired();
    if (!due || history.last() == 0) {
      return;
    }
    BatchId origin = history.origin();
    if (origin == null && missing >= history.next()) {
      nextOriginCheck.reset();
      BatchId oldest = source.oldestFrom(1);
      if (oldest != null && oldest.sequence() <= history.last()) {
        history = history.withOrigin(oldest);
      }
    } else if (origin != null && (run.isEmpty() || !history.hasUniqueAnchor())) {
      nextOriginCheck.reset();
      BatchId found = source.oldestFrom(origin.sequence());
      if (found != null && found.sequence() == origin.sequence() && !found.equals(origin)) {
        throw otherHistory(origin.sequence());
      }
    }
  }

  private RsmException otherHistory(long sequence) {
    return RsmException.fatal(
        ("%s has a different batch %s than this log: the cluster was recreated, has lost its"
                + " batches in a restart, or is another cluster. Read a replica of the old"
                + " cluster, or start a new log with another rsm.id.")
            .formatted(source, sequence));
  }

  /**
   * Returns the batches that the peers' logs have for a gap in the source, if there is one.
   *
   * @throws RsmException if the gap has lasted for the stall timeout
   */
  private List<CommittedBatch> closeGap(long missing) throws IOException {
    long later = source.laterThan(missing);
    if (later == 0) {
      gap = 0;
      releasePeers();
      return List.of();
    }
    if (gap != missing) {
      gap = missing;
      peerDelay.reset();
    }
    boolean isStalled = peerDelay.elapsed().compareTo(stallTimeout) >= 0;
    if (peers != null && (readingPeers || isStalled || peerDelay.isExpired())) {
      List<CommittedBatch> found = peers.after(history);
      if (!found.isEmpty()) {
        LOG.info(
            "{} has a gap; reading batches {} to {} from the logs of its peers",
            source,
            history.next(),
            history.last() + found.size());
        readingPeers = true;
        return found;
      }
    }
    if (isStalled && closed.getCount() > 0) {
      throw RsmException.fatal(
          "%s lacks batch %s, but has a later one. %s"
              .formatted(
                  source,
                  missing,
                  peers == null
                      ? "Restart the replica, so that it recovers its batches, and then the task."
                      : peers.remedy(history.start(), Math.max(later, history.next()))));
    }
    return List.of();
  }

  private void releasePeers() {
    readingPeers = false;
    if (peers != null) {
      peers.release();
    }
  }

  /**
   * Queues intact batches. A damaged batch is reported only after those before it have been
   * returned.
   */
  private void accept(List<CommittedBatch> batches) {
    for (CommittedBatch batch : batches) {
      if (!batch.isIntact()) {
        break;
      }
      history = history.append(batch.id());
      ready.add(new Accepted(batch, history));
    }
    if (ready.isEmpty()) {
      throw RsmException.fatal(
          "%s returned a wrong batch %s: its content does not match its hash. Repair the replica."
              .formatted(source, history.next()));
    }
    stall.reset();
    gap = 0;
    warned = false;
    outage = null;
  }

  /** A stall is not an error, because the cluster may be idle, or the replica may be recovering. */
  private void awaitBatch(long missing) {
    resume.reset();
    if (missing < history.next()) {
      outage =
          ("%s lacks batch %s, which was read before. The source waits for the replica to recover"
                  + " it. If the cluster was recreated, start a new log with another rsm.id")
              .formatted(source, missing);
    } else if (gap != 0 && peerDelay.isExpired()) {
      outage = "%s lacks batch %s, but has a later one".formatted(source, missing);
    } else {
      outage = null;
    }
    if (warned || !stall.isExpired()) {
      return;
    }
    warned = true;
    if (outage != null) {
      LOG.warn("{}", outage);
    } else {
      LOG.warn(
          "{} has not returned batch {} for {} ms. That is normal on an idle cluster. Otherwise"
              + " check that the replica executes batches, and the resilientdb.* settings",
          source,
          missing,
          stallTimeout.toMillis());
    }
  }

  private void failed(IOException e) {
    if (closed.getCount() == 0) {
      return;
    }
    outage = source + " cannot be read: " + e;
    long now = System.nanoTime();
    resume.reset(Duration.ofNanos(backoff.failed(now)));
    LOG.info("{}; retrying", outage);
    if (backoff.exhausted(now)) {
      backoff.succeeded();
      throw new RsmException(
          ("%s could not be read for %s ms, last error: %s. Check the resilientdb.* settings"
                  + " and that the replica is running.")
              .formatted(source, backoff.limit().toMillis(), e),
          true,
          e);
    }
  }

  private Frame take(int maxBytes) {
    List<Accepted> run = new ArrayList<>();
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    while (!ready.isEmpty() && (run.isEmpty() || bytes < maxBytes)) {
      Accepted next = ready.removeFirst();
      bytes += next.batch().data().length;
      run.add(next);
      entries.add(Entry.of(next.batch().sequence(), next.batch().data()));
    }
    returned = run;
    return Frame.of(entries);
  }

  @Override
  public String outage() {
    return outage;
  }

  @Override
  public Map<String, String> marks(long sequence) {
    return returned.get((int) (sequence - returned.get(0).batch().sequence())).history().marks();
  }

  @Override
  public void close() {
    closed.countDown();
    source.close();
    if (peers != null) {
      peers.close();
    }
  }
}
