package io.picsou.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that write to one cluster at a time, and track the expected contents. Each client has its
 * own keys and a fixed seed. Only one thread may call this class.
 */
public final class MovingClients implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final int KEYS = 300;
  private static final int STOP_SECONDS = 30;
  private static final Duration ARRIVAL = Duration.ofMinutes(1);

  private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
  private final Map<String, String> expected = new ConcurrentSkipListMap<>();
  private final List<Future<?>> working = new ArrayList<>();
  private volatile boolean stopped = true;
  private volatile Duration pause = Duration.ZERO;
  private int moves;

  /** Sets how long each client pauses after a write. By default, they write at full speed. */
  void pauseFor(Duration time) {
    pause = time;
  }

  /** What a cluster has after all writes. */
  public Map<String, String> expected() {
    return expected;
  }

  /** Has the clients write to a cluster. */
  public void writeTo(EtcdCluster cluster) {
    stopped = false;
    moves++;
    for (int i = 0; i < CLIENTS; i++) {
      int client = i;
      working.add(threads.submit(() -> write(cluster, client, new Random(moves * 100L + client))));
    }
  }

  private void write(EtcdCluster cluster, int client, Random random) {
    try (EtcdClient etcd = new EtcdClient(cluster.endpoint(client % cluster.size()))) {
      for (int i = 0; !stopped; i++) {
        String key = "client/" + client + "/" + random.nextInt(KEYS);
        if (random.nextInt(5) == 0) {
          etcd.delete(key);
          expected.remove(key);
        } else {
          String value = moves + "." + i;
          etcd.put(key, value);
          expected.put(key, value);
        }
        LockSupport.parkNanos(pause.toNanos());
      }
    }
  }

  /** Stops them. Every write that they have begun is finished. */
  public void stop() {
    stopped = true;
    try {
      for (Future<?> each : working) {
        each.get(STOP_SECONDS, TimeUnit.SECONDS);
      }
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      throw new IllegalStateException("a client could not write", e);
    }
    working.clear();
  }

  /** Stops the clients, and waits until each cluster has just what they wrote. */
  public void assertNothingIsLostOrOld(EtcdCluster... clusters) {
    stop();
    for (EtcdCluster cluster : clusters) {
      try (EtcdClient etcd = new EtcdClient(cluster.endpoint(0))) {
        await().atMost(ARRIVAL).untilAsserted(() -> assertThat(wrong(etcd)).isEmpty());
      }
    }
  }

  /** Returns the keys that are missing, stale or unexpected. */
  private Set<String> wrong(EtcdClient etcd) {
    Map<String, String> content = etcd.content();
    content.keySet().removeIf(key -> key.startsWith("picsou/"));
    Set<String> wrong = new TreeSet<>(content.keySet());
    wrong.addAll(expected.keySet());
    wrong.removeIf(key -> Objects.equals(content.get(key), expected.get(key)));
    return wrong;
  }

  @Override
  public void close() {
    stopped = true;
    threads.shutdownNow();
  }
}
