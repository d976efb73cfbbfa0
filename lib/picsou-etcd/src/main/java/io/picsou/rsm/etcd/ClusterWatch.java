package io.picsou.rsm.etcd;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.etcd.internal.watch.MemberWatch;
import io.picsou.rsm.internal.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the revisions of a cluster by any of its members: by the same one while it answers, by the
 * next one after a failure. One thread uses it; {@link #close} may come from any thread.
 */
public final class ClusterWatch implements RevisionWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);

  /**
   * Behind so many revisions, a reader does better to compare all keys. For a watch that is far
   * behind, etcd loads all events from there to now, again and again, while writes wait.
   */
  public static final long LONG_WAY = 50_000;

  private final List<MemberWatch> members;
  private final Backoff retry;
  private final CountDownLatch closed = new CountDownLatch(1);
  private int current;
  private volatile String outage;

  /**
   * Prepares watches of all members that the settings name. {@code etcd.unreachable.timeout.ms} is
   * the time that one member gets before the next one is tried.
   *
   * @param clusterId the id of the cluster in hexadecimal; null if any will do
   */
  public ClusterWatch(EtcdConfig config, String clusterId) {
    this.members =
        config.endpoints().stream()
            .map(each -> new MemberWatch(config, new EtcdMember(config, each, true), clusterId))
            .toList();
    this.retry = config.backoff();
  }

  /** The next complete revisions, of the whole key space. */
  @Override
  public List<RevisionEvents> next(LastRevision last, Duration timeout)
      throws InterruptedException {
    try {
      List<RevisionEvents> revisions = members.get(current).next(last, timeout);
      if (revisions != null || members.get(current).outage() == null) {
        outage = null;
        retry.succeeded();
      }
      return revisions;
    } catch (RsmException e) {
      if (!e.retriable()) {
        throw e;
      }
      LOG.info("{}; trying the next member", e.getMessage());
      outage = e.getMessage();
      current = (current + 1) % members.size();
      closed.await(retry.failed(System.nanoTime()), TimeUnit.NANOSECONDS);
      return null;
    }
  }

  /** Why no member answers at present; null if one does. */
  public String outage() {
    return outage;
  }

  @Override
  public LastRevision joinedAt() {
    return members.get(current).joinedAt();
  }

  @Override
  public void close() {
    closed.countDown();
    members.forEach(MemberWatch::close);
  }
}
