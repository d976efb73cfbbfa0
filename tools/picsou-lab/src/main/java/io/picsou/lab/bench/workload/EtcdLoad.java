package io.picsou.lab.bench.workload;

import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;

/**
 * Writes updates to one etcd cluster, or the same updates to two. It writes at a fixed rate or as
 * fast as possible, and sends the requests to the members round-robin. Its methods are called by
 * one thread.
 */
public final class EtcdLoad implements AutoCloseable {
  /** The default limit of updates in flight for each cluster. */
  static final int OUTSTANDING = 256;

  private static final long STOP_TIMEOUT_SECONDS = 70;

  /** Creates update n for one cluster, immediately before it is sent. */
  interface Updates {
    TxnRequest of(int cluster, long n);
  }

  private final List<List<EtcdClient>> clusters;
  private final Updates updates;
  private final int maxInFlight;
  private final double perSecond;
  private final Semaphore permits;
  private final AtomicLongArray revisions;
  private final Thread thread = new Thread(this::run, "etcd-load");
  private long originNanos;
  private volatile long stopNanos;
  private volatile boolean stopped;
  private volatile Throwable failure;

  /**
   * Prepares the clients.
   *
   * @param endpoints the client URLs of each cluster's members
   * @param perSecond the updates per second, or 0 for as many as the clusters accept
   */
  public EtcdLoad(List<List<String>> endpoints, UpdateGenerator updates, double perSecond) {
    this(endpoints, EtcdClient::new, updates::of, perSecond, OUTSTANDING);
  }

  EtcdLoad(
      List<List<String>> endpoints,
      Function<String, EtcdClient> connect,
      Updates updates,
      double perSecond,
      int maxInFlight) {
    this.maxInFlight = maxInFlight;
    this.clusters = endpoints.stream().map(each -> each.stream().map(connect).toList()).toList();
    this.updates = updates;
    this.perSecond = perSecond;
    this.permits = new Semaphore(maxInFlight * clusters.size());
    this.revisions = new AtomicLongArray(clusters.size());
    thread.setDaemon(true);
  }

  /**
   * Starts writing.
   *
   * @param origin the start of the run as {@link System#nanoTime}, from which due times are
   *     computed
   */
  public void start(long origin) {
    originNanos = origin;
    thread.start();
  }

  private void run() {
    try {
      for (long n = 1; !stopped || wasDue(n); n++) {
        awaitTime(n);
        for (int cluster = 0; cluster < clusters.size(); cluster++) {
          permits.acquire();
          List<EtcdClient> members = clusters.get(cluster);
          members
              .get((int) (n % members.size()))
              .txn(updates.of(cluster, n), new ResponseObserver(cluster));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      failure = e;
    }
  }

  private void awaitTime(long n) throws InterruptedException {
    long early = perSecond > 0 ? dueNanos(n) - System.nanoTime() : 0;
    if (early > 0) {
      TimeUnit.NANOSECONDS.sleep(early);
    }
  }

  private long dueNanos(long n) {
    return originNanos + (long) (n / perSecond * 1e9);
  }

  /**
   * Updates that were due before the stop are still written, or their latency would not be counted.
   */
  private boolean wasDue(long n) {
    return perSecond > 0 && dueNanos(n) - stopNanos <= 0;
  }

  /** Records the revision in the response to one update. */
  private final class ResponseObserver implements StreamObserver<TxnResponse> {
    private final int cluster;

    ResponseObserver(int cluster) {
      this.cluster = cluster;
    }

    @Override
    public void onNext(TxnResponse response) {
      revisions.accumulateAndGet(cluster, response.getHeader().getRevision(), Math::max);
    }

    @Override
    public void onError(Throwable t) {
      failure = t;
      permits.release();
    }

    @Override
    public void onCompleted() {
      permits.release();
    }
  }

  /**
   * Returns the highest revision that a cluster has reported, or 0 before its first response.
   *
   * @throws IOException if an update has failed or timed out
   */
  public long revision(int cluster) throws IOException {
    checkFailure();
    return revisions.get(cluster);
  }

  private void checkFailure() throws IOException {
    if (failure != null) {
      throw new IOException("an update of etcd failed: " + failure.getMessage(), failure);
    }
  }

  /**
   * Writes the updates that are due by now, and waits for all responses.
   *
   * @throws IOException if that takes too long, or an update has failed
   */
  public void stop() throws IOException, InterruptedException {
    stopNanos = System.nanoTime();
    stopped = true;
    thread.join(TimeUnit.SECONDS.toMillis(STOP_TIMEOUT_SECONDS));
    if (thread.isAlive()) {
      throw new IOException(
          "etcd has not accepted all updates %s s after they were due"
              .formatted(STOP_TIMEOUT_SECONDS));
    }
    int all = maxInFlight * clusters.size();
    if (!permits.tryAcquire(all, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException(
          "etcd has not answered an update for %s s".formatted(STOP_TIMEOUT_SECONDS));
    }
    permits.release(all);
    checkFailure();
  }

  @Override
  public void close() {
    stopped = true;
    thread.interrupt();
    clusters.forEach(members -> members.forEach(EtcdClient::close));
  }
}
