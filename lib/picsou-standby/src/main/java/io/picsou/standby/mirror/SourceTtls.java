package io.picsou.standby.mirror;

import com.google.common.collect.Iterables;
import io.picsou.common.Backoff;
import io.picsou.common.Timer;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.ClusterAccess;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;

/**
 * Queries the source for the granted TTLs of leases, which neither events nor keys contain. One
 * thread uses it, but any thread may call {@link #close}.
 */
final class SourceTtls implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(500);

  /** Spaces the attempts after refusals, because each refused login costs etcd a password hash. */
  private final Backoff backoff =
      new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ZERO);

  private final LeaseClient leases;
  private final MirrorContext context;
  private boolean refused;
  private final Timer retry = Timer.start(Duration.ZERO);
  private volatile boolean closed;

  SourceTtls(ClusterAccess source, MirrorContext context) {
    this.leases = new LeaseClient(source.config(), POLL);
    this.context = context;
  }

  /**
   * Returns the TTLs in seconds, with 0 for an expired lease. It waits until the source responds,
   * and leaves out the leases that the source refuses to report.
   */
  Map<Long, Long> of(Collection<Long> ids) throws InterruptedException {
    Map<Long, Long> ttls = new HashMap<>();
    for (List<Long> window : Iterables.partition(ids, KvClient.MAX_IN_FLIGHT)) {
      ttls.putAll(await(window));
    }
    return ttls;
  }

  private Map<Long, Long> await(List<Long> ids) throws InterruptedException {
    if (!retry.isExpired()) {
      return Map.of();
    }
    while (!closed && !context.stopped()) {
      try {
        Map<Long, Long> ttls = leases.grantedTtls(ids);
        backoff.succeeded();
        return ttls;
      } catch (RsmException e) {
        if (!e.retriable()) {
          if (!refused) {
            context.log("source: " + e.getMessage() + ". Promotion will have to estimate TTLs");
          }
          refused = true;
          retry.reset(Duration.ofNanos(backoff.failed(System.nanoTime())));
          return Map.of();
        }
      }
    }
    throw new CancellationException("the TTLs are no longer needed");
  }

  @Override
  public void close() {
    closed = true;
    leases.close();
  }
}
