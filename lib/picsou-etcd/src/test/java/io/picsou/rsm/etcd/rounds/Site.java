package io.picsou.rsm.etcd.rounds;

import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.Etcdctl;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;

/** A cluster with its clients, and all that it has been through. */
final class Site implements AutoCloseable {
  final EtcdCluster cluster;
  final Clients clients;
  final History history = new History();
  private final Path backup;
  private final Access access;
  private long compacted;
  private volatile boolean restored;
  private long operatorMillis;

  Site(String name, Access access, Path directory, int members, Random random, String... flags) {
    this.access = access;
    cluster = access.start(members, flags);
    clients = new Clients(cluster, this::makeRoom, random, name + ":");
    backup = directory.resolve(name + ".backup");
  }

  /** The settings of a connection for a user of {@link Access}. */
  Map<String, String> settings(String user, String endpoints) {
    return access.settings(user, endpoints);
  }

  /** From now on users may only do what they have to. */
  void limitUsers(Link link) {
    access.limit(cluster, link);
  }

  /** Replaces all certificates in their files, and starts one member after the other again. */
  void renewCertificates() {
    access.renew();
    for (int member = 0; member < cluster.size(); member++) {
      cluster.kill(member);
      cluster.restart(member);
    }
  }

  /** Takes note of what has happened. */
  void look() {
    clients.ask(
        client -> {
          history.read(client);
          return true;
        });
  }

  /** Forgets old revisions. */
  void compact() {
    look();
    long last = history.last();
    if (last > compacted) {
      compacted = last;
      clients.ask(
          client -> {
            client.compact(last);
            return true;
          });
    }
  }

  void backUp() {
    look();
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
    look();
    clients.close();
    restored = true;
    cluster.restore(from.backup, sameId);
    compacted = 0;
    clients.ask(
        client -> {
          history.restart(client);
          return true;
        });
  }

  /** Whether it may have used revisions twice. */
  boolean wasRestored() {
    return restored;
  }

  /** Has all members stand still, or go on. */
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

  /** Does what an operator does to a full cluster; false if it is not full. */
  boolean makeRoom() {
    if (!isFull()) {
      return false;
    }
    Threads.sleep(operatorMillis);
    compact();
    Etcdctl.makeRoom(cluster);
    return true;
  }

  /** Deletes all keys with a prefix. */
  void forget(String prefix) {
    clients.ask(client -> client.deletePrefix(prefix));
  }

  @Override
  public void close() {
    clients.close();
    cluster.close();
  }
}
