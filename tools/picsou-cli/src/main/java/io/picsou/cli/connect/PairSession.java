package io.picsou.cli.connect;

import io.picsou.cli.connect.check.MemberCheck;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.Pair;
import io.picsou.cli.connect.pair.Side;
import io.picsou.cli.failover.Confirmation;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.client.LeaseClient;
import io.picsou.rsm.etcd.internal.failover.Executor;
import io.picsou.rsm.etcd.internal.failover.Operator;
import io.picsou.rsm.etcd.internal.failover.RescueFile;
import io.picsou.rsm.etcd.internal.failover.Site;
import io.picsou.rsm.etcd.internal.promotion.Promotion;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.Scope;
import io.picsou.rsm.etcd.mirror.MirrorEnd;
import io.picsou.runner.InvalidConfigurationException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The connections of one command to the etcd clusters and workers of a pair. Not thread-safe. */
final class PairSession implements Operator, AutoCloseable {
  private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(15);

  /** A side that the operator has declared lost must not delay the promotion for long. */
  private static final Duration LOST_TIMEOUT = Duration.ofSeconds(5);

  private final Pair pair;
  private final PairWorkers workers;
  private final Consumer<String> out;
  private final Duration timeout;
  private final Side lost;
  private final Map<Side, KvClient> clusters = new HashMap<>();
  private final Map<Side, EtcdConfig> configs = new HashMap<>();
  private final Map<Side, String> outages = new HashMap<>();
  private final LogNames logNames = new LogNames(this);
  private Promotion promotion = new Promotion(Set.of());
  private boolean mayChange;

  /**
   * @param timeout the longest time to wait without progress
   * @param lost the side that is expected not to answer; null if both are needed
   */
  PairSession(Pair pair, PairWorkers workers, Consumer<String> out, Duration timeout, Side lost) {
    this.pair = pair;
    this.workers = workers;
    this.out = out;
    this.timeout = timeout;
    this.lost = lost;
  }

  /** Lets {@link #find} restore the connectors that an interrupted command has deleted. */
  void allowChanges(boolean allowed) {
    mayChange = allowed;
  }

  /** Makes later executors promote with the operator's options. */
  void use(Promotion chosen) {
    promotion = chosen;
  }

  @Override
  public Promotion promotion() {
    return promotion;
  }

  PairWorkers workers() {
    return workers;
  }

  LogNames logNames() {
    return logNames;
  }

  boolean isLost(Side side) {
    return side.equals(lost);
  }

  Duration timeout() {
    return timeout;
  }

  /** Returns an executor for failover requests in the given direction. */
  Executor executor(ConnectMirror direction, Path rescueDirectory, boolean allowIncomplete) {
    return new Executor(
        site(direction, direction.from()),
        site(direction, direction.to()),
        new ConnectorReplication(this, direction, allowIncomplete),
        this,
        new RescueFile(rescueDirectory),
        timeout);
  }

  /** The etcd cluster of a side, with the keys that a direction replicates. */
  Site site(ConnectMirror direction, Side side) {
    MirrorEnd end = side.etcd();
    Scope scope = direction.keys();
    return Site.ofSink(
        side.name(),
        etcd(side),
        config(side),
        end.addresses(),
        scope,
        direction.pair().log(pair.other(side)));
  }

  private EtcdConfig config(Side side) {
    return configs.computeIfAbsent(
        side, each -> isLost(each) ? each.etcd().config() : MemberCheck.answeringFirst(each));
  }

  private KvClient etcd(Side side) {
    Duration limit = side.equals(lost) ? LOST_TIMEOUT : ETCD_TIMEOUT;
    return clusters.computeIfAbsent(side, each -> new KvClient(config(each), limit));
  }

  /**
   * Fails if both sides are the same cluster, by looking for a lease of one in the other. Cluster
   * IDs cannot show this, because they are derived from the configuration.
   */
  void requireTwoClusters() throws InterruptedException {
    LeaseClient first = new LeaseClient(etcd(pair.sides().get(0)));
    long lease = first.grant(ETCD_TIMEOUT);
    boolean same = new LeaseClient(etcd(pair.sides().get(1))).lives(lease);
    first.revoke(lease);
    if (same) {
      throw RsmException.fatal(
          "Both sides of %s name the same etcd cluster.".formatted(pair.file()));
    }
  }

  /** The link in the role record of a direction's target. Empty if that cannot be read. */
  Set<String> recordedLinks(ConnectMirror direction) throws InterruptedException {
    try {
      Site site = site(logNames.current(direction, true), direction.to());
      String stored =
          site.etcd().get("reading the role record", site.recordKey(), 0).getValue().toStringUtf8();
      return stored.isEmpty() ? Set.of() : Set.of(RoleRecord.parse(stored).upstream().link());
    } catch (RsmException | InvalidConfigurationException | IllegalArgumentException e) {
      say("Cannot read the role record of %s: %s".formatted(direction.to().name(), e.getMessage()));
      return Set.of();
    }
  }

  /** The connectors of a direction at a side; null if its workers do not answer. */
  PairConnectors find(ConnectMirror direction, Side side) throws InterruptedException {
    if (outages.containsKey(side)) {
      return null;
    }
    try {
      if (mayChange && !isLost(side)) {
        workers.restoreBackups(direction, side);
      }
      return side.equals(lost)
          ? askLostSide(side, () -> PairConnectors.find(workers, direction, side))
          : PairConnectors.find(workers, direction, side);
    } catch (RsmException e) {
      if (!e.retriable() && !side.equals(lost)) {
        throw e;
      }
      outages.put(side, e.getMessage());
      return null;
    }
  }

  /** Workers whose Kafka cluster is lost accept requests, but do not answer them. */
  static <T> T askLostSide(Side side, Callable<T> request) throws InterruptedException {
    FutureTask<T> task = new FutureTask<>(request);
    Thread thread = new Thread(task, "workers-of-" + side.name());
    thread.setDaemon(true);
    thread.start();
    try {
      return task.get(2 * LOST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new RsmException("no worker of %s answers".formatted(side.name()), true, null);
    } catch (ExecutionException e) {
      throw new RsmException(e.getCause().getMessage(), true, e.getCause());
    } finally {
      task.cancel(true);
    }
  }

  /** Why {@link #find} has returned null for a side. */
  String outage(Side side) {
    return outages.get(side);
  }

  @Override
  public void say(String line) {
    out.accept(line);
  }

  @Override
  public boolean confirm(String question) {
    return Confirmation.ask(question);
  }

  @Override
  public String replicateCommand(Site from, Site to) {
    return "picsou connect start %s %s %s".formatted(pair.argument(), from.name(), to.name());
  }

  @Override
  public String switchCommand(Site from, Site to) {
    return "picsou connect failover %s %s".formatted(pair.argument(), to.name());
  }

  @Override
  public String promoteLostCommand(Site site) {
    return "picsou connect failover %s %s --lost".formatted(pair.argument(), site.name());
  }

  @Override
  public void close() {
    clusters.values().forEach(KvClient::close);
  }
}
