package io.picsou.standby.rounds;

import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.testkit.TcpProxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** A cluster with its clients and its recorded history. */
final class Site implements AutoCloseable {
  final EtcdCluster cluster;
  final Clients clients;
  final History history = new History();
  private final Path backup;
  private final Access access;
  private final List<TcpProxy> delayedPaths = new ArrayList<>();
  private long compacted;
  private final AtomicInteger restores = new AtomicInteger();
  private long operatorMillis;

  Site(String name, Access access, Path directory, int members, Random random, String... flags) {
    this.access = access;
    cluster = access.start(members, flags);
    clients = new Clients(cluster, this::freeSpace, random, name + ":");
    backup = directory.resolve(name + ".backup");
  }

  /** Delays and reorders the traffic of all links that write to this site and start afterwards. */
  void delayReplication(long seed) {
    for (int member = 0; member < cluster.size(); member++) {
      delayedPaths.add(TcpProxy.to(cluster.port(member), seed).withDelay(1, 40));
    }
  }

  /** Returns the port through which links write to a member. */
  int replicationPort(int member) {
    return delayedPaths.isEmpty() ? cluster.port(member) : delayedPaths.get(member).port();
  }

  /** Holds back the requests of the links' existing connections. */
  void holdRequests(long millis) {
    delayedPaths.forEach(each -> each.holdRequests(millis));
  }

  /** The settings of a connection for a user of {@link Access}. */
  Map<String, String> settings(String user, String endpoints) {
    return access.settings(user, endpoints);
  }

  /** Restricts the users to the permissions that the link needs. */
  void limitUsers(Link link) {
    access.restrictUsers(cluster, link);
  }

  /** Replaces all certificate files, and restarts the members one by one. */
  void renewCertificates() {
    access.renew();
    for (int member = 0; member < cluster.size(); member++) {
      cluster.kill(member);
      cluster.restart(member);
    }
  }

  /** Records the revisions since the last call. */
  void recordHistory() {
    clients.call(client -> {
      history.read(client);
      return true;
    });
  }

  /** Compacts the history after recording it. */
  void compact() {
    recordHistory();
    long last = history.last();
    if (last > compacted) {
      compacted = last;
      clients.call(client -> {
        client.compact(last);
        return true;
      });
    }
  }

  void backUp() {
    recordHistory();
    delete();
    Etcdctl.save(cluster, backup);
  }

  private void delete() {
    if (!backup.toFile().delete() && backup.toFile().exists()) {
      throw new IllegalStateException("cannot delete " + backup);
    }
  }

  /**
   * Goes back to a backup, which may be that of another cluster.
   *
   * @param sameId whether the cluster keeps its id
   */
  void restore(Site from, boolean sameId) {
    recordHistory();
    clients.close();
    restores.incrementAndGet();
    cluster.restore(from.backup, sameId);
    compacted = 0;
    clients.call(client -> {
      history.restart(client);
      return true;
    });
  }

  /** Returns whether the cluster may have reused revision numbers. */
  boolean wasRestored() {
    return restores() > 0;
  }

  int restores() {
    return restores.get();
  }

  /** Pauses or resumes all members. */
  void pause(boolean wanted) {
    for (int member = 0; member < cluster.size(); member++) {
      if (wanted) {
        cluster.pause(member);
      } else {
        cluster.resume(member);
      }
    }
  }

  /** Whether it takes no writes because its quota is used up. */
  boolean isFull() {
    return Etcdctl.isFull(cluster);
  }

  /** How long a full cluster stays so. */
  void delayOperator(long millis) {
    operatorMillis = millis;
  }

  /** Frees space as an operator would. Returns false if the cluster is not full. */
  boolean freeSpace() {
    if (!isFull()) {
      return false;
    }
    Threads.sleep(operatorMillis);
    compact();
    Etcdctl.makeRoom(cluster);
    return true;
  }

  /** Deletes all keys with a prefix. */
  void deletePrefix(String prefix) {
    clients.call(client -> client.deletePrefix(prefix));
  }

  @Override
  public void close() {
    delayedPaths.forEach(TcpProxy::close);
    clients.close();
    cluster.close();
  }
}
