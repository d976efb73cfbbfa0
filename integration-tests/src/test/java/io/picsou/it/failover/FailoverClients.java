package io.picsou.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.testcontainers.EtcdContainers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that write to the current primary, and remember every acknowledged write. Each client has
 * its own keys, so the order of their writes does not matter.
 */
final class FailoverClients implements AutoCloseable {
  private static final int KEYS_PER_CLIENT = 300;

  /** With a shorter pause, the clients outrun the link when all servers share two CPUs. */
  private static final Duration PAUSE = Duration.ofMillis(150);

  /** The writes that the clients make while a link starts are still a backlog afterwards. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(3);

  private static final int MAX_ATTEMPTS = 8;
  private static final Duration BACKOFF = Duration.ofSeconds(1);

  private final Map<String, String> expected = new ConcurrentHashMap<>();
  private final List<CompletableFuture<Void>> writers = new ArrayList<>();
  private volatile boolean stopped = true;
  private int generation;

  /** Writes one key, which all clusters must have in the end. */
  void put(EtcdClient etcd, String key, String value) {
    retry(() -> etcd.put(key, value));
    expected.put(key, value);
  }

  /** Starts one client for each member of a cluster. */
  synchronized void writeTo(EtcdContainers cluster) {
    stopped = false;
    int seed = ++generation;
    String[] endpoints = cluster.endpoints();
    for (int i = 0; i < endpoints.length; i++) {
      int client = i;
      Runnable writer = () -> write(endpoints[client], client, seed);
      writers.add(CompletableFuture.runAsync(writer, task -> new Thread(task).start()));
    }
  }

  private void write(String endpoint, int client, int seed) {
    Random random = new Random(seed * 100L + client);
    try (EtcdClient etcd = new EtcdClient(endpoint)) {
      for (int i = 0; !stopped; i++) {
        String key = "client/" + client + "/" + random.nextInt(KEYS_PER_CLIENT);
        if (random.nextInt(5) == 0) {
          retry(() -> etcd.delete(key));
          expected.remove(key);
        } else {
          put(etcd, key, seed + "." + i);
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  /** Repeats a write that a leader election has interrupted, as etcd expects of its clients. */
  private static void retry(Runnable write) {
    for (int attempt = 1; ; attempt++) {
      try {
        write.run();
        return;
      } catch (StatusRuntimeException e) {
        if (attempt == MAX_ATTEMPTS || EtcdErrors.isPermanent(e.getStatus())) {
          throw e;
        }
        System.out.println("a client repeats a write: " + e.getMessage());
        LockSupport.parkNanos(BACKOFF.toNanos());
      }
    }
  }

  /** Stops the clients after their current writes. Fails if a client has given up a write. */
  synchronized void stop() {
    stopped = true;
    writers.forEach(writer -> writer.orTimeout(2, TimeUnit.MINUTES).join());
  }

  /** Stops the clients, and waits until each cluster has exactly the keys that they wrote. */
  void assertNothingIsLostOrStale(EtcdContainers... clusters) {
    stop();
    for (EtcdContainers cluster : clusters) {
      try (EtcdClient etcd = new EtcdClient(cluster.endpoint(0))) {
        await()
            .atMost(CATCH_UP_TIMEOUT)
            .untilAsserted(() -> assertThat(clientKeys(etcd)).isEqualTo(expected));
      }
    }
  }

  private static Map<String, String> clientKeys(EtcdClient etcd) {
    Map<String, String> content = etcd.content();
    content.keySet().removeIf(key -> key.startsWith("picsou/"));
    return content;
  }

  @Override
  public void close() {
    stopped = true;
  }
}
