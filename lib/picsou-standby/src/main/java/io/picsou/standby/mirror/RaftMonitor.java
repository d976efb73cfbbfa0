package io.picsou.standby.mirror;

import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.history.RaftProbe;
import io.picsou.etcd.replication.history.RaftSample;
import io.picsou.rsm.RsmException;
import java.time.Duration;

/** Samples the source's Raft log while a mirror follows it. It never waits. Not thread-safe. */
final class RaftMonitor implements AutoCloseable {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long REFUSED_NANOS = Duration.ofMinutes(10).toNanos();

  private final KvClient requests;
  private final RaftProbe probe;
  private long dueNanos = System.nanoTime() + INTERVAL_NANOS;

  RaftMonitor(MirrorSettings settings) {
    this.requests = new KvClient(settings.source().config(), Duration.ZERO);
    this.probe = new RaftProbe(requests, ClusterClient.readableKey(settings.range().prefix()));
  }

  /** Returns a new sample, or null if there is none yet. Frequent calls are cheap. */
  RaftSample poll() throws InterruptedException {
    long now = System.nanoTime();
    if (now - dueNanos < 0) {
      return null;
    }
    try {
      RaftSample sample = probe.sample();
      dueNanos = now + (sample == null ? REFUSED_NANOS : INTERVAL_NANOS);
      return sample;
    } catch (RsmException e) {
      // The mirror's other requests report the same failure.
      if (!e.retriable()) {
        dueNanos = now + REFUSED_NANOS;
      }
      return null;
    }
  }

  @Override
  public void close() {
    requests.close();
  }
}
