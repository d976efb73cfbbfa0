package io.picsou.standby.pair.control;

import io.picsou.common.Time;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.rsm.RsmException;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.failover.Executor;
import io.picsou.standby.failover.LogSource;
import io.picsou.standby.failover.Operator;
import io.picsou.standby.failover.PromotionForecast;
import io.picsou.standby.failover.RepairStore;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.RescueFile;
import io.picsou.standby.failover.Site;
import io.picsou.standby.pair.check.Finding;
import io.picsou.standby.pair.check.StandbyCheck;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.EtcdConnection;
import io.picsou.standby.pair.model.FirstContact;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestSecurity;
import io.picsou.standby.planner.Request;
import io.picsou.standby.promotion.Promotion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigException;

/** The connections of one command to the etcd clusters and workers of a pair. Not thread-safe. */
public final class PairSession implements Operator, AutoCloseable {
  /** Only a command that is killed leaves the lease of {@link #requireTwoClusters} to expire. */
  private static final Duration LEASE_TTL = Duration.ofSeconds(15);

  private static final Duration SLOW_DRAIN = Duration.ofSeconds(15);

  private final Pair pair;
  private final PairWorkers workers;
  private final ProgressOutput out;
  private final Duration timeout;
  private final PairSide lost;
  private final Map<PairSide, EtcdConnection> clusters = new HashMap<>();
  private final Map<PairSide, String> outages = new HashMap<>();
  private final FirstContact etcdContact = new FirstContact();
  private final LogNames logNames = new LogNames(this);
  private final DrainRequests drainRequests = new DrainRequests(this, Time.SYSTEM);
  private Promotion promotion = new Promotion(Set.of());
  private Predicate<String> confirmation = question -> false;
  private boolean isInteractive;
  private boolean mayChange;

  /** The side that a failover moves the clients away from, or null. */
  private PairSide oldPrimary;

  /**
   * Creates a session without contacting any server.
   *
   * @param timeout the longest time to wait without progress
   * @param lost the side that is expected not to answer; null if both are needed
   */
  public PairSession(
      Pair pair, RestSecurity login, ProgressOutput out, Duration timeout, PairSide lost) {
    this(pair, side -> new ConnectCluster(side, login, out), out, timeout, lost);
  }

  PairSession(
      Pair pair,
      Function<PairSide, ConnectCluster> workersOf,
      ProgressOutput out,
      Duration timeout,
      PairSide lost) {
    this.pair = pair;
    this.out = out;
    this.timeout = timeout;
    this.lost = lost;
    Map<PairSide, ConnectCluster> connect = new HashMap<>();
    for (PairSide side : pair.sides()) {
      ConnectCluster cluster = workersOf.apply(side);
      cluster.retryFor(timeout, !isLost(side));
      cluster.limitTo(isLost(side) ? ConnectCluster.OPTIONAL_TIMEOUT : null);
      cluster.watch(connectorNames(side));
      connect.put(side, cluster);
    }
    this.workers = new PairWorkers(connect, this::etcd, out);
  }

  private List<String> connectorNames(PairSide side) {
    List<String> names = new ArrayList<>();
    for (PairSide from : pair.sides()) {
      PairLink direction = PairLink.withNewId(pair, from, pair.other(from), false);
      direction.rolesAt(side).forEach(role -> names.add(direction.name(role)));
    }
    return names;
  }

  /**
   * Contacts the workers and the etcd members of both sides at once, and does not wait for them.
   */
  public void contactAll() {
    FirstContact round = new FirstContact();
    pair.sides().forEach(side -> workers.at(side).contact(round));
    if (pair.kind() == PairKind.ETCD) {
      contactEtcd();
    }
  }

  /**
   * Waits for all workers only as long as for those of a lost side. Call it before {@link
   * #contactAll}.
   */
  public void makeWorkersOptional() {
    pair.sides().forEach(side -> workers.at(side).retryFor(timeout, /* needed= */ false));
    limitRequestsTo(ConnectCluster.OPTIONAL_TIMEOUT);
  }

  /**
   * Alerts the sink of a promotion without the primary, and offers an alternative if the drain is
   * slow.
   */
  public void beginDrain(PairLink link) throws InterruptedException {
    drainRequests.sendEarly(
        link,
        () ->
            out.adviseAfter(
                SLOW_DRAIN,
                activity ->
                    "The drain is still %s. To promote %s without the entries that are still in Kafka, interrupt this command, and repeat it with --skip drain."
                        .formatted(activity, link.to().name())));
  }

  /** Ends what {@link #beginDrain} has begun. */
  public void endDrain() {
    out.cancelAdvice();
    drainRequests.withdraw();
  }

  /** Contacts only the etcd members. */
  public void contactEtcd() {
    for (PairSide side : pair.sides()) {
      try {
        etcd(side);
      } catch (InvalidConfigurationException | ConfigException e) {
        // The first use of that cluster reports it.
      }
    }
  }

  /** Sets the limit of each request to the workers. Null restores the normal timeouts. */
  public void limitRequestsTo(Duration limit) {
    pair.sides().forEach(side -> workers.at(side).limitTo(limit));
  }

  public Reconciler reconciler(PairLink link) {
    return new Reconciler(workers, link, out, Time.SYSTEM);
  }

  public DrainRequests drainRequests() {
    return drainRequests;
  }

  /** Lets {@link #find} restore the connectors that an interrupted command has deleted. */
  public void allowChanges(boolean allowed) {
    mayChange = allowed;
  }

  /**
   * Makes the tuning of the connectors that replicate from a side binding, for a failover from that
   * side.
   */
  public void keepTuningFrom(PairSide side) {
    oldPrimary = side;
  }

  /** Sets who answers the questions before a promotion. Without it, the answer is no. */
  public void confirmWith(Predicate<String> operator, boolean hasTerminal) {
    confirmation = operator;
    isInteractive = hasTerminal;
  }

  @Override
  public boolean isInteractive() {
    return isInteractive;
  }

  /** Takes note of connectors that belong to the pair. */
  void onObserved(PairConnectors connectors) {
    if (connectors.direction().from().equals(oldPrimary)) {
      workers.keepTuningOf(connectors.direction(), connectors.found());
    }
  }

  /** Makes later executors promote with the operator's options. */
  public void use(Promotion chosen) {
    promotion = chosen;
  }

  @Override
  public Promotion promotion() {
    return promotion;
  }

  public PairWorkers workers() {
    return workers;
  }

  PairFiles files() {
    return new PairFiles(pair, this::say);
  }

  boolean mayChange() {
    return mayChange;
  }

  public LogNames logNames() {
    return logNames;
  }

  boolean isLost(PairSide side) {
    return side.equals(lost);
  }

  public Duration timeout() {
    return timeout;
  }

  /**
   * Returns whether an earlier command has begun a new copy, has not seen its deployment, and can
   * be continued. Repeating {@code start --replace} must then not ask for another deployment.
   */
  public boolean canContinueCopy(PairLink direction, Path rescueDirectory)
      throws InterruptedException {
    try {
      if (!pair.isDeclared()
          || !RepairStore.awaitsDeployment(standby(logNames.current(direction, false)))) {
        return false;
      }
      executor(logNames.forStart(direction, false), rescueDirectory, false)
          .check(new Request.Replicate(Request.Consent.NONE, Request.Trigger.START, 0));
      return true;
    } catch (RsmException e) {
      return false; // A new copy either removes the obstacle, or reports it.
    }
  }

  /** Returns an executor for failover requests in the given direction. */
  public Executor executor(PairLink direction, Path rescueDirectory, boolean allowIncomplete)
      throws InterruptedException {
    return new Executor(
        site(direction, direction.from()),
        site(direction, direction.to()),
        new ConnectorReplication(this, direction, allowIncomplete),
        this,
        new RescueFile(rescueDirectory),
        timeout);
  }

  /** The etcd cluster of a side, with the keys that a direction replicates. */
  public Site site(PairLink direction, PairSide side) throws InterruptedException {
    ClusterAccess end = side.etcd();
    Scope scope = direction.keys();
    return Site.ofSink(
        side.name(),
        etcd(side),
        etcd(side).config(),
        end.addresses(),
        scope,
        direction.pair().log(pair.other(side)));
  }

  /**
   * Returns what endangers the standby of a direction without stopping replication: an error if
   * strangers can read it, and a warning for each reason to refuse its promotion.
   *
   * @param scans see {@link PromotionForecast#of}
   */
  public List<Finding> checkStandby(PairLink direction, boolean scans) throws InterruptedException {
    List<Finding> findings = new ArrayList<>();
    try {
      new StandbyCheck(direction, this::etcd)
          .exposure()
          .ifPresent(text -> findings.add(new Finding(Finding.Level.ERROR, text)));
      PromotionForecast.of(standby(logNames.current(direction, /* sourceIsLost= */ true)), scans)
          .forEach(text -> findings.add(new Finding(Finding.Level.WARNING, text)));
    } catch (RsmException e) {
      findings.add(
          new Finding(
              Finding.Level.UNKNOWN,
              "Cannot tell whether %s is safe and ready for a promotion: %s"
                  .formatted(direction.to(), e.getMessage())));
    }
    return findings;
  }

  LogSource primary(PairLink link) throws InterruptedException {
    return new LogSource(site(link, link.from()).etcd(), standby(link).sinkKeys());
  }

  Site standby(PairLink link) throws InterruptedException {
    return site(link, link.to());
  }

  /** Returns the standby of the sink among some registered connectors. */
  StandbyAccess standby(
      PairLink link, Replication.Position applied, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    return StandbyAccess.of(standby(link), link.id(), applied, drainRequests.of(link, found));
  }

  RepairStore repairs(PairLink link) throws InterruptedException {
    return new RepairStore(
        site(link, link.from()),
        site(link, link.to()),
        this,
        new LinkId(link.id(), link.baseRevision()));
  }

  public EtcdConnection etcd(PairSide side) {
    return clusters.computeIfAbsent(
        side, each -> new EtcdConnection(each, isLost(each), timeout, etcdContact, out));
  }

  /**
   * Fails if both sides are the same cluster, by looking for a lease of one in the other. Cluster
   * IDs cannot show this, because they are derived from the configuration.
   */
  void requireTwoClusters() throws InterruptedException {
    LeaseClient first = new LeaseClient(etcd(pair.sides().get(0)).client());
    long lease = first.grant(LEASE_TTL);
    boolean same = new LeaseClient(etcd(pair.sides().get(1)).client()).lives(lease);
    first.revoke(lease);
    if (same) {
      throw RsmException.fatal(
          "Both sides of %s name the same etcd cluster.".formatted(pair.file()));
    }
  }

  /**
   * Returns the names of other sinks that may write the same keys in a direction's target. Only a
   * role record shows which keys a sink gets.
   */
  List<String> rivalSinks(PairLink direction) throws InterruptedException {
    List<String> names = new ArrayList<>();
    for (RegisteredConnector sink : workers.otherEtcdSinks(direction, direction.to())) {
      Site target =
          site(direction.withLog(direction.from(), sink.setting("rsm.id")), direction.to());
      boolean hasOtherKeys =
          roleRecord(target)
              .filter(record -> !record.scope().overlaps(direction.keys()))
              .isPresent();
      if (!hasOtherKeys || sink.setting("rsm.id").equals(direction.log())) {
        names.add(sink.name());
      }
    }
    return names;
  }

  private static Optional<RoleRecord> roleRecord(Site site) throws InterruptedException {
    String stored =
        site.etcd().get("reading the role record", site.keys().role(), 0).getValue().toStringUtf8();
    return stored.isEmpty() ? Optional.empty() : Optional.of(RoleRecord.parse(stored));
  }

  /** The link in the role record of a direction's target. Empty if that cannot be read. */
  public Set<String> recordedLinks(PairLink direction) throws InterruptedException {
    try {
      Site site = site(logNames.current(direction, true), direction.to());
      return roleRecord(site).map(record -> Set.of(record.upstream().link())).orElse(Set.of());
    } catch (RsmException | InvalidConfigurationException | IllegalArgumentException e) {
      say("Cannot read the role record of %s: %s".formatted(direction.to().name(), e.getMessage()));
      return Set.of();
    }
  }

  /** The connectors of a direction at a side; null if its workers do not answer. */
  public PairConnectors find(PairLink direction, PairSide side) throws InterruptedException {
    if (outages.containsKey(side)) {
      return null;
    }
    try {
      if (lost != null) {
        workers.at(side).expect(direction.rolesAt(side).stream().map(direction::name).toList());
      }
      if (lost != null && !mayChange && !pair.isDeclared() && !isLost(side)) {
        // A dry run must not refuse for a connector that the promotion would restore.
        return new PairConnectors(direction, side, workers.findOrBackups(direction, side));
      }
      PairConnectors connectors = PairConnectors.find(workers, direction, side);
      boolean restored =
          mayChange
              && !pair.isDeclared()
              && !isLost(side)
              && connectors.found().size() < 2
              && reconciler(direction).require(new Goal.Restored(direction.rolesAt(side)));
      return restored ? PairConnectors.find(workers, direction, side) : connectors;
    } catch (RsmException e) {
      if (!e.retriable() && lost == null) {
        throw e;
      }
      recordOutage(side, e);
      return null;
    }
  }

  /** Treats the workers of a side as unreachable for the rest of the session. */
  void recordOutage(PairSide side, RsmException cause) {
    outages.put(side, cause.getMessage());
  }

  /** Why {@link #find} has returned null for a side. */
  public String outage(PairSide side) {
    return outages.get(side);
  }

  @Override
  public void say(String line) {
    out.say(line);
  }

  @Override
  public void beginStep(String step) {
    out.beginStep(step);
  }

  @Override
  public void onProgress(String activity, long done, long total) {
    out.onProgress(activity, done, total);
  }

  @Override
  public boolean confirm(String question) {
    out.cancelAdvice();
    return out.whileMuted(() -> confirmation.test(question));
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
    drainRequests.withdraw();
    clusters.values().forEach(EtcdConnection::close);
  }
}
