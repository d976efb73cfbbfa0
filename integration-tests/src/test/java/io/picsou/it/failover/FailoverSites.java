package io.picsou.it.failover;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.Etcdctl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** The etcd clusters of a {@link FailoverRound}, their clients, and what can happen to them. */
final class FailoverSites implements AutoCloseable {
  private static final int BUMP = 100;

  /** The ways in which a cluster loses its newest history. */
  enum Restore {
    /** From a backup, with a new cluster ID. */
    NEW_ID,
    /** From a backup, with the same cluster ID. */
    IN_PLACE,
    /** In place. Other writes then take it past its earlier revision, and it is compacted. */
    OVERTAKEN,
    /**
     * In place with {@code --bump-revision --mark-compacted}. A release of etcd without these flags
     * reaches the same revision as {@link #OVERTAKEN} does.
     */
    BUMPED,
    /** It starts again without data. */
    WIPED
  }

  private final List<EtcdCluster> clusters;
  private final EtcdClient[] clients;
  private final boolean[] down;

  FailoverSites(List<EtcdCluster> clusters) {
    this.clusters = clusters;
    this.clients = clusters.stream().map(each -> each.client(0)).toArray(EtcdClient[]::new);
    this.down = new boolean[clients.length];
  }

  List<Integer> all() {
    return IntStream.range(0, clients.length).boxed().toList();
  }

  boolean isDown(int site) {
    return down[site];
  }

  /** Kills all members of a cluster, or starts them again. */
  void toggle(int site) {
    EtcdCluster cluster = clusters.get(site);
    if (down[site]) {
      cluster.restartAll(IntStream.range(0, cluster.size()).toArray());
      reconnect(site);
    } else {
      IntStream.range(0, cluster.size()).forEach(cluster::kill);
    }
    down[site] = !down[site];
  }

  void backUp(int site, Path file) {
    Etcdctl.save(clusters.get(site), file);
  }

  /** Replaces the data of a running cluster. */
  void restore(int site, Restore kind, Path backup) {
    EtcdCluster cluster = clusters.get(site);
    long revision = revision(site);
    if (kind == Restore.WIPED) {
      cluster.wipe();
    } else if (kind == Restore.BUMPED && Etcdctl.canBumpRevision()) {
      cluster.restore(backup, true, "--bump-revision=" + BUMP, "--mark-compacted");
    } else {
      cluster.restore(backup, kind != Restore.NEW_ID);
    }
    reconnect(site);
    if ((kind == Restore.BUMPED || kind == Restore.OVERTAKEN) && revision(site) <= revision) {
      for (long now = revision(site); now <= revision; ) {
        now = retried(() -> clients[site].put("filler", ""));
      }
      compact(site);
    }
  }

  /** Compacts the whole history of a cluster. */
  void compact(int site) {
    retried(() -> {
      clients[site].compact(clients[site].put("filler", ""));
      return true;
    });
  }

  private long revision(int site) {
    return retried(clients[site]::revision);
  }

  void put(int site, String key, String value) {
    retried(() -> clients[site].put(key, value));
  }

  /** Writes a key with a lease that outlives every round. */
  void putLeased(int site, String key, String value) {
    retried(() -> {
      clients[site].put(key, value, clients[site].grant(Duration.ofDays(1).toSeconds()));
      return true;
    });
  }

  void delete(int site, String key) {
    retried(() -> clients[site].delete(key));
  }

  Map<String, String> content(int site, String prefix) {
    return retried(() -> clients[site].content(prefix));
  }

  private void reconnect(int site) {
    clients[site].close();
    clients[site] = clusters.get(site).client(0);
  }

  /** A request fails while a cluster elects a leader. */
  private static <T> T retried(Callable<T> request) {
    return Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(request, answer -> true);
  }

  @Override
  public void close() {
    for (EtcdClient client : clients) {
      client.close();
    }
  }
}
