package io.picsou.standby.mirror;

import io.picsou.common.Timer;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.history.RaftProbe;
import io.picsou.etcd.replication.history.RaftSample;
import io.picsou.rsm.RsmException;
import java.time.Duration;

/** Samples the source's Raft log while a mirror follows it. It never waits. Not thread-safe. */
final class RaftMonitor implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration REFUSED_PAUSE = Duration.ofMinutes(10);

  private final KvClient requests;
  private final RaftProbe probe;
  private final Timer nextSample = Timer.start(INTERVAL);

  RaftMonitor(MirrorSettings settings) {
    this.requests = new KvClient(settings.source().config(), Duration.ZERO);
    this.probe = new RaftProbe(requests, ClusterClient.readableKey(settings.range().prefix()));
  }

  /** Returns a new sample, or null if there is none yet. Frequent calls are cheap. */
  RaftSample poll() throws InterruptedException {
    if (!nextSample.isExpired()) {
      return null;
    }
    try {
      RaftSample sample = probe.sample();
      nextSample.reset(sample == null ? REFUSED_PAUSE : INTERVAL);
      return sample;
    } catch (RsmException e) {
      // The mirror's other requests report the same failure.
      if (!e.retriable()) {
        nextSample.reset(REFUSED_PAUSE);
      }
      return null;
    }
  }

  @Override
  public void close() {
    requests.close();
  }
}
