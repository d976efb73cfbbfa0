package io.picsou.etcd.replication.readiness;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a job against an etcd cluster at the start of each second, on a thread and a connection of
 * its own. It thus continues while replication is blocked, and its failures never stop replication.
 * Thread-safe.
 */
public final class PeriodicRequest implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicRequest.class);
  private static final long PERIOD_MILLIS = 1_000;

  /** The period after {@link #speedUpFor}. */
  public static final Duration FAST_PERIOD = Duration.ofMillis(100);

  /** The pause after a refusal, so that a missing permission does not flood etcd's log. */
  private static final long REFUSED_MILLIS = 30_000;

  /** Sends the requests of one period. */
  public interface Job {
    void run(KvClient etcd) throws InterruptedException;
  }

  private final KvClient etcd;
  private final String consequence;
  private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);
  private volatile boolean closed;
  private volatile long fastUntilNanos = System.nanoTime();
  private boolean refused;

  private PeriodicRequest(EtcdConfig config, String consequence) {
    this.etcd = new KvClient(config, config.getDuration(EtcdConfig.REQUEST_TIMEOUT));
    this.consequence = consequence;
  }

  /**
   * Starts the thread, which runs the job for the first time at once.
   *
   * @param consequence completes the warning that is logged when etcd begins to refuse the job
   */
  public static PeriodicRequest start(
      EtcdConfig config, String threadName, String consequence, Job job) {
    PeriodicRequest request = new PeriodicRequest(config, consequence);
    Thread thread = new Thread(() -> request.repeat(job), threadName);
    thread.setDaemon(true);
    thread.start();
    return request;
  }

  /** Runs the job once more, without waiting for the next second. */
  public void runSoon() {
    wakeUps.offer(true);
  }

  /** Shortens the period for a while. */
  public void speedUpFor(Duration time) {
    fastUntilNanos = System.nanoTime() + time.toNanos();
  }

  public boolean isFast() {
    return System.nanoTime() - fastUntilNanos < 0;
  }

  private void repeat(Job job) {
    try {
      while (!closed) {
        attempt(job);
        long pauseMillis =
            (refused ? REFUSED_MILLIS : PERIOD_MILLIS) - System.currentTimeMillis() % PERIOD_MILLIS;
        wakeUps.poll(
            isFast() && !refused ? FAST_PERIOD.toMillis() : pauseMillis, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void attempt(Job job) throws InterruptedException {
    boolean wasRefused = refused;
    try {
      job.run(etcd);
      refused = false;
    } catch (RuntimeException e) {
      // Replication itself reports an outage.
      refused = !(e instanceof RsmException failure && failure.retriable());
      if (refused && !wasRefused && !closed) {
        LOG.warn("{}. {}", e.getMessage(), consequence);
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    runSoon();
    etcd.close();
  }
}
