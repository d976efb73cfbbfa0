package io.picsou.standby.mirror;

import io.etcd.jetcd.api.Event;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.watch.ClusterWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Writes new keys to a source, and measures how long each takes to reach the target. */
final class Arrivals {
  private static final Duration POLL = Duration.ofMillis(100);

  private final EtcdCluster from;
  private final EtcdCluster to;
  private final String prefix;
  private final Map<String, Long> written = new ConcurrentHashMap<>();

  Arrivals(EtcdCluster from, EtcdCluster to, String prefix) {
    this.from = from;
    this.to = to;
    this.prefix = prefix;
  }

  /** Returns the sorted latencies in nanoseconds of keys that concurrent writers put. */
  List<Long> measure(int writers, int keysEach) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(writers);
    try (EtcdClient client = new EtcdClient(to.endpoint(0));
        ClusterWatch watch =
            new ClusterWatch(EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, to.endpoint(0))), null)) {
      LastRevision last = LastRevision.stored(client.revision(), null);
      List<Future<?>> work = new ArrayList<>();
      for (int writer = 0; writer < writers; writer++) {
        String keys = prefix + writer + "/";
        work.add(threads.submit(() -> write(keys, keysEach)));
      }
      List<Long> delays = new ArrayList<>();
      long deadline = System.nanoTime() + TwoClusters.LIMIT.toNanos();
      while (delays.size() < writers * keysEach && System.nanoTime() - deadline < 0) {
        List<RevisionEvents> revisions = watch.next(last, POLL);
        long now = System.nanoTime();
        for (RevisionEvents revision : revisions == null ? List.<RevisionEvents>of() : revisions) {
          last = LastRevision.of(revision);
          for (Event event : revision.events()) {
            Long since = written.get(event.getKv().getKey().toStringUtf8());
            if (since != null) {
              delays.add(now - since);
            }
          }
        }
      }
      for (Future<?> each : work) {
        each.get(TwoClusters.LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
      delays.sort(null);
      return delays;
    } finally {
      threads.shutdownNow();
    }
  }

  private void write(String keys, int count) {
    try (EtcdClient client = new EtcdClient(from.endpoint(0))) {
      for (int i = 0; i < count; i++) {
        written.put(keys + i, System.nanoTime());
        client.put(keys + i, "v" + i);
      }
    }
  }
}
