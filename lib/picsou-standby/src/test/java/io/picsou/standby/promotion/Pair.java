package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.LogCopy;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.mirror.Mirror;
import io.picsou.standby.mirror.MirrorOptions;
import io.picsou.standby.mirror.MirrorSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A primary and a standby, replicated by a mirror or by a log. */
final class Pair implements AutoCloseable {
  enum By {
    MIRROR,
    LOG
  }

  final EtcdCluster from;
  final EtcdCluster to;
  final EtcdClient source;
  final EtcdClient target;

  /** What the mirror and the promotion have printed. */
  final List<String> output = new CopyOnWriteArrayList<>();

  /** Further settings for the mirror's target. */
  final Map<String, String> targetSettings = new HashMap<>();

  private final By by;
  final MirrorOptions options;
  private LogCopy log;
  private AutoCloseable running;

  Pair(Path directory, By by, String... flags) {
    this(directory, by, flags, flags);
  }

  Pair(Path directory, By by, String[] sourceFlags, String[] targetFlags) {
    this.by = by;
    this.options = new MirrorOptions(directory, 0, false);
    this.from = EtcdCluster.start(directory.resolve("from"), 1, sourceFlags);
    this.to = EtcdCluster.start(directory.resolve("to"), 1, targetFlags);
    this.source = from.client(0);
    this.target = to.client(0);
  }

  /** Starts or resumes replication. */
  void start() {
    if (by == By.LOG) {
      log = log == null ? new LogCopy(from, 0, to, EtcdConfig.FOREIGN_KEYS, "replace") : log;
      running = log.start();
      return;
    }
    AtomicBoolean stop = new AtomicBoolean();
    targetSettings.put(EtcdConfig.ENDPOINTS, to.endpoints());
    ClusterAccess standby = new ClusterAccess(Map.copyOf(targetSettings), Map.of());
    MirrorSettings settings = new MirrorSettings(end(from), standby, "", "", true);
    FutureTask<Void> run =
        new FutureTask<>(() -> {
          try (Mirror mirror = new Mirror(settings, options, stop::get, output::add)) {
            mirror.run(false);
          }
          return null;
        });
    new Thread(run, "mirror").start();
    running =
        () -> {
          stop.set(true);
          run.get();
        };
  }

  static ClusterAccess end(EtcdCluster cluster) {
    return new ClusterAccess(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints()), Map.of());
  }

  /** Waits until the standby has all that was written so far, with the TTLs. */
  void sync() {
    // A log's TTLs are written before the first of these keys arrives, so the second follows them.
    for (int i = 0; i < 2; i++) {
      String value = UUID.randomUUID().toString();
      source.put("~sync", value);
      await()
          .atMost(Duration.ofMinutes(10))
          .pollInterval(Duration.ofMillis(20))
          .until(() -> target.get("~sync").getValue().toStringUtf8().equals(value));
    }
  }

  /** Waits until the standby has a number of keys under a prefix. Counting them is expensive. */
  void awaitKeys(String prefix, int count) {
    await()
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofMillis(100 + count / 500))
        .until(() -> target.count(prefix) == count);
  }

  void stop() throws Exception {
    if (running != null) {
      running.close();
      running = null;
    }
  }

  String checkpointKey() {
    return by == By.MIRROR ? "picsou/mirror/" : "picsou/applied/a";
  }

  /** The prefix of the standby's lease records. */
  String records() {
    return by == By.MIRROR ? "picsou/mirror/picsou/leases//" : "picsou/applied/!leases/a/";
  }

  /**
   * The standby as it is now.
   *
   * @param sourceRevision 0 for a lost source
   */
  Standby standby(long sourceRevision) {
    KeyValue checkpoint = target.get(checkpointKey());
    String number = checkpoint.getValue().toStringUtf8().replaceAll("v1 revision=(\\d+):.*", "$1");
    return new Standby(
        EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, to.endpoints())),
        ByteString.copyFromUtf8(checkpointKey()),
        KeyIntervals.ALL.without(ReservedKeys.of(EtcdConfig.DEFAULT_APPLIED_PREFIX).prefixes()),
        Long.parseLong(number),
        sourceRevision);
  }

  /** Returns what a dry run prints. */
  static List<String> readiness(Standby standby, Skip... skipped) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    new Promotion(Set.of(skipped)).report(standby, lines::add);
    return lines;
  }

  /** Prepares a standby for clients as the owner of its promotion. */
  static boolean prepareClients(Standby standby, Consumer<String> out, Skip... skipped)
      throws InterruptedException {
    return prepareClients(new Promotion(Set.of(skipped)), standby, out);
  }

  static boolean prepareClients(Promotion promotion, Standby standby, Consumer<String> out)
      throws InterruptedException {
    while (true) {
      try (Ownership owner =
          new Ownership(
              standby.config(), standby.checkpointKey(), Ownership.Timeouts.of(Duration.ZERO))) {
        if (owner.tryAcquire(List.of())) {
          boolean ready = promotion.prepareClients(standby, owner, out);
          owner.commit("ending the promotion", Promotion.cleanup(standby));
          return ready;
        }
        assertThat(owner.awaitVacancy(Duration.ofSeconds(30))).isTrue();
      } finally {
        promotion.stopRenewing();
      }
    }
  }

  /** A planned promotion. */
  boolean promote() throws Exception {
    sync();
    stop();
    return prepareClients(standby(source.revision()), output::add);
  }

  /** A promotion after the source has died. */
  boolean failOver(Skip... skipped) throws Exception {
    sync();
    from.kill(0);
    stop();
    return prepareClients(standby(0), output::add, skipped);
  }

  @Override
  public void close() throws Exception {
    try (from;
        to;
        source;
        target) {
      stop();
    }
  }
}
