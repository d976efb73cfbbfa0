package io.picsou.etcd.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Clients that keep writing new keys to a cluster without a pause. */
public final class BusyClients implements AutoCloseable {
  public static final String VALUE = "kept";

  private static final int CLIENTS = 4;

  private final String prefix;
  private final AtomicInteger written = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<CompletableFuture<Void>> clients = new ArrayList<>();
  private volatile boolean closed;

  /** Starts the clients, and returns once they are writing. */
  public BusyClients(EtcdClient client, String prefix) {
    this.prefix = prefix;
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(CompletableFuture.runAsync(() -> write(client), threads));
    }
    Awaitility.await().until(() -> written.get() > 5 * CLIENTS);
  }

  private void write(EtcdClient client) {
    while (!closed) {
      client.put(prefix + written.incrementAndGet(), VALUE);
    }
  }

  /** Returns all keys that they have written. */
  public List<String> keys() {
    assertThat(closed).as("the clients have ended").isTrue();
    return IntStream.rangeClosed(1, written.get()).mapToObj(i -> prefix + i).toList();
  }

  @Override
  public void close() {
    closed = true;
    threads.shutdown();
    clients.forEach(each -> each.orTimeout(30, TimeUnit.SECONDS).join());
  }
}
