package io.picsou.standby.pair.model;

import static io.picsou.standby.pair.rest.ConnectClient.connectorPath;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.picsou.common.Time;
import io.picsou.common.Timer;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Liveness;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestResponse;
import io.picsou.standby.pair.rest.RestResponse.Offset;
import io.picsou.standby.pair.rest.RestSecurity;
import io.picsou.standby.pair.rest.UnreachableException;
import io.picsou.standby.pair.rest.WorkerAddress;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The operations on connectors that the commands need, at the Connect cluster of one side.
 *
 * <p>A request is retried for two minutes, as during a rebalance, and for five if some workers are
 * unreachable. A longer {@code --give-up} extends both times.
 */
public final class ConnectCluster {
  /** Longer than the 30 s for which a worker's Kafka clients wait for a silent broker. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(35);

  /** The limit of a request that a promotion can do without, such as one to the lost side. */
  public static final Duration OPTIONAL_TIMEOUT = Duration.ofSeconds(10);

  /** How long a rebalance may take, as after the loss of a worker. */
  private static final Duration REBALANCE_TIMEOUT = Duration.ofMinutes(2);

  /**
   * A lost host may have had a broker too. The workers' own Kafka clients each wait for it in turn,
   * and by default an idle client keeps it in its metadata for five minutes ({@code
   * metadata.max.age.ms}).
   */
  private static final Duration LOST_HOST_TIMEOUT = Duration.ofMinutes(5);

  /** Validation does not wait for a rebalance, so an error that lasts is permanent. */
  private static final Duration VALIDATION_TIMEOUT = Duration.ofSeconds(5);

  /** Covers one request that is forwarded to a silent worker, and its repetition. */
  private static final Duration OWNER_TIMEOUT = REQUEST_TIMEOUT.plusSeconds(10);

  private static final Duration RETRY_BACKOFF = Duration.ofMillis(300);
  private static final Duration PING_INTERVAL = Duration.ofSeconds(1);

  /** How often an empty list of states is requested, so that it reaches more than one worker. */
  private static final int STATUS_ATTEMPTS = 4;

  private static final String LEADER_CHECK = "-leader-check-";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final PairSide side;
  private final RestSecurity defaults;
  private final ProgressOutput out;
  private final Map<WorkerAddress, ConnectClient> clients = new ConcurrentHashMap<>();
  private Transport transport;
  private Duration minRetryTimeout = Duration.ZERO;
  private boolean isNeeded = true;

  /** Whether a worker has shown that it knows all connectors. */
  private boolean started;

  /** The pair's connectors at this side, in both directions. */
  private Set<String> ownNames = Set.of();

  /** Those that a list may lack, because they are known not to exist. */
  private final Set<String> absentNames = new HashSet<>();

  /** The limit for each request with all its repetitions, or null. */
  private Duration deadline;

  /** Null until {@link #contact} is called. */
  private FirstContact.Answers<WorkerAddress> contact;

  /** The addresses at which first contact has met a starting worker, or an error of a gateway. */
  private final Set<WorkerAddress> notReady = ConcurrentHashMap.newKeySet();

  /** Null until the workers have answered or timed out. The map is replaced, and never changed. */
  private volatile Map<WorkerAddress, String> unreachable;

  /** The pending requests of {@link #contactAgain}. */
  private final Map<WorkerAddress, Background<String>> pings = new HashMap<>();

  /** The workers that have not answered a validation, and would delay each further one. */
  private final Set<WorkerAddress> notValidating = new HashSet<>();

  /** Delivers a request to the workers, and repeats it while they are not ready for it. */
  public interface Transport {
    RestResponse send(Request request, Duration limit)
        throws UnreachableException, InterruptedException;
  }

  /** Reaches the workers by other means than HTTP. */
  public ConnectCluster(PairSide side, Transport transport) {
    this(side, new RestSecurity(null, null, null, null), ProgressOutput.silent());
    this.unreachable = Map.of();
    this.transport = transport;
  }

  /**
   * @param defaults the credentials of the command line
   */
  public ConnectCluster(PairSide side, RestSecurity defaults, ProgressOutput out) {
    this.side = side;
    this.defaults = defaults;
    this.out = out;
  }

  /**
   * Repeats requests for at least this long.
   *
   * @param needed false if the operator has declared the side lost, so that it gets no extra time
   */
  public void retryFor(Duration timeout, boolean needed) {
    isNeeded = needed;
    minRetryTimeout = timeout;
  }

  /**
   * Limits each request and each change, for work that the command can do without. Null ends that.
   */
  public void limitTo(Duration limit) {
    deadline = limit;
  }

  /** Returns how long the workers may take for a change. */
  public Duration retryTimeout() throws InterruptedException {
    if (deadline != null) {
      return deadline;
    }
    boolean mayRecover = isNeeded && !unreachable().isEmpty() && anyAnswers();
    return Collections.max(
        List.of(minRetryTimeout, mayRecover ? LOST_HOST_TIMEOUT : REBALANCE_TIMEOUT));
  }

  private boolean anyAnswers() throws InterruptedException {
    return !unreachable().keySet().containsAll(side.addresses());
  }

  /** Names the connectors that {@link #connectors} omits only if they do not exist. */
  public void watch(Collection<String> names) {
    ownNames = new TreeSet<>(names);
  }

  /**
   * All connectors by name, each with its info and status. Any request may reach another worker
   * than the last one, so the workers must confirm it once if the list lacks a connector of the
   * pair.
   */
  public Map<String, RegisteredConnector> connectors() throws InterruptedException {
    awaitStartup();
    Duration start = Time.SYSTEM.now();
    while (true) {
      Map<String, RegisteredConnector> all = list();
      Optional<String> omitted = findOmitted(all.keySet());
      if (omitted.isEmpty()) {
        return all;
      }
      backOff(start, omitted.get());
    }
  }

  /** Connect omits a connector that has no status yet from a list that expands the status. */
  private Map<String, RegisteredConnector> list() throws InterruptedException {
    RestResponse infos = get("/connectors?expand=info");
    RestResponse states = get("/connectors?expand=status");
    for (int i = 1; i < STATUS_ATTEMPTS && states.isEmpty() && !infos.isEmpty(); i++) {
      states = get("/connectors?expand=status");
    }
    return infos.connectors(states);
  }

  /** Returns a connector of the pair that exists, although it is not listed. */
  private Optional<String> findOmitted(Set<String> listed) throws InterruptedException {
    absentNames.removeAll(listed);
    for (String name : ownNames) {
      if (!listed.contains(name) && !absentNames.contains(name)) {
        if (exists(name)) {
          return Optional.of(name);
        }
        absentNames.add(name);
      }
    }
    return Optional.empty();
  }

  /** Unlike a list, this waits until the worker has read its config topic. */
  private boolean exists(String name) throws InterruptedException {
    return awaitReadiness(Request.get(connectorPath(name))).isConnector();
  }

  /** Precedes the repetition of a request whose worker did not know an existing connector. */
  private void backOff(Duration start, String name) throws InterruptedException {
    if (Time.SYSTEM.now().minus(start).compareTo(retryTimeout()) >= 0) {
      throw notReady("not all of them know the connector " + name);
    }
    Time.SYSTEM.sleep(RETRY_BACKOFF);
  }

  /**
   * Takes a worker that lists these connectors to have started. That saves {@link #awaitStartup},
   * which a rebalance or a silent broker can delay for minutes.
   */
  public void expect(Collection<String> names) throws InterruptedException {
    if (!started) {
      RestResponse list = send(Request.get("/connectors?expand=info"), retryTimeout());
      Set<String> listed = list.connectors(list).keySet();
      started = list.isSuccess() && listed.containsAll(names);
      if (started) {
        ownNames.stream().filter(name -> !listed.contains(name)).forEach(absentNames::add);
      }
    }
  }

  private void awaitStartup() throws InterruptedException {
    if (!started) {
      awaitReadiness(ConnectClient.STARTUP_CHECK);
      started = true;
    }
  }

  /**
   * The errors that the workers find in a connector's settings, by setting. Absent if a gateway
   * does not route validation requests.
   */
  public Optional<Map<String, String>> validate(String name, Map<String, String> settings)
      throws InterruptedException {
    Request request = validation(name, settings);
    RestResponse response = send(request, VALIDATION_TIMEOUT);
    if (response.status() == RestResponse.NOT_FOUND) {
      return Optional.empty();
    }
    Map<String, String> errors = checked(request, response).invalidSettings();
    errors.replaceAll((key, error) -> Secrets.redact(error, settings));
    return Optional.of(errors);
  }

  /**
   * Whether each listed worker that answers accepts the settings. A worker validates with its own
   * plugins, which differ during an upgrade.
   *
   * @param ifHidden what to assume of a worker whose gateway does not route validation requests
   */
  public boolean allAccept(String name, Map<String, String> settings, boolean ifHidden)
      throws InterruptedException {
    Request request = validation(name, settings);
    for (RestResponse response : askEach(request, VALIDATION_TIMEOUT)) {
      boolean accepts =
          response.status() == RestResponse.NOT_FOUND
              ? ifHidden
              : checked(request, response).invalidSettings().isEmpty();
      if (!accepts) {
        return false;
      }
    }
    return true;
  }

  private static Request validation(String name, Map<String, String> settings) {
    String path = "/connector-plugins/" + settings.get("connector.class") + "/config/validate";
    return new Request("PUT", path, JSON.<ObjectNode>valueToTree(settings).put("name", name));
  }

  /** Returns the validation of each listed worker that answers. It throws if none does. */
  private List<RestResponse> askEach(Request request, Duration limit) throws InterruptedException {
    List<RestResponse> responses = new ArrayList<>();
    if (side.addresses().size() > 1) {
      for (WorkerAddress worker : side.addresses()) {
        try {
          if (!unreachable().containsKey(worker) && !notValidating.contains(worker)) {
            responses.add(overHttp(clientOf(worker)).send(request, limit));
          }
        } catch (UnreachableException e) {
          notValidating.add(worker);
        }
      }
    }
    return responses.isEmpty() ? List.of(send(request, limit)) : responses;
  }

  /** The committed offsets of a connector. */
  public List<Offset> offsets(String name) throws InterruptedException {
    Request request = Request.get(connectorPath(name) + "/offsets");
    return get(request.path()).offsets().orElseThrow(() -> notConnect(request));
  }

  /** Whether the workers cannot read a source's offsets, as if its consumer cannot log in. */
  public boolean failsToReadOffsets(String name) throws InterruptedException {
    Request ofConnector = Request.get(connectorPath(name));
    // This waits for any rebalance, which would fail the next request too.
    send(ofConnector, retryTimeout());
    for (boolean isRepeated = false; ; isRepeated = true) {
      Timer attempt = Timer.start(REQUEST_TIMEOUT);
      try {
        return send(Request.get(connectorPath(name) + "/offsets"), VALIDATION_TIMEOUT)
            .isServerError();
      } catch (RsmException e) {
        // A consumer with the wrong protocol hangs. An earlier failure may be a worker's restart.
        boolean hasHung = attempt.isExpired();
        boolean workersAnswer = send(ofConnector, retryTimeout()).isSuccess();
        if (hasHung || isRepeated) {
          return workersAnswer;
        }
      }
    }
  }

  /**
   * Returns the values that the listed workers recommend for a setting, or nothing if none is known
   * to define it.
   */
  public Optional<List<String>> recommendedValues(
      String name, Map<String, String> settings, String key) throws InterruptedException {
    List<String> values = new ArrayList<>();
    boolean isDefined = false;
    for (RestResponse response : askEach(validation(name, settings), VALIDATION_TIMEOUT)) {
      isDefined |= response.definesSetting(key);
      values.addAll(response.recommendedValues(key));
    }
    return isDefined ? Optional.of(values) : Optional.empty();
  }

  /** Contacts all listed workers, and does not wait for them. */
  public void contact(FirstContact round) {
    if (contact == null) {
      contact =
          round.ask(
              side.addresses(),
              this::ping,
              isNeeded,
              isNeeded ? this::contactTimeout : lostContactTimeout());
    }
  }

  private Duration contactTimeout() {
    return Collections.max(List.of(FirstContact.LONG_TIMEOUT, minRetryTimeout));
  }

  /**
   * A slow worker of the lost side can still save writes, so only hosts that accept no connection
   * are given up early.
   */
  private Supplier<Duration> lostContactTimeout() {
    List<String> hosts = side.addresses().stream().map(WorkerAddress::hostAndPort).toList();
    CompletableFuture<Boolean> accepts = Liveness.probeConnections(hosts);
    return () -> accepts.getNow(true) ? OPTIONAL_TIMEOUT : FirstContact.LOST_TIMEOUT;
  }

  /** Returns why a worker does not answer, or an empty string if it does. */
  private String ping(WorkerAddress worker) throws InterruptedException {
    ConnectClient client = clientOf(worker);
    Duration start = Time.SYSTEM.now();
    while (true) {
      Timer attempt = Timer.start(REQUEST_TIMEOUT);
      try {
        client.retry(
            ConnectClient.PING,
            FirstContact.SHORT_TIMEOUT.minusSeconds(1),
            response -> false,
            reason -> {});
        return "";
      } catch (UnreachableException e) {
        boolean hasTimedOut = attempt.isExpired();
        if (e.isTemporary() && !hasTimedOut) {
          notReady.add(worker);
        }
        if (!hasTimedOut || Time.SYSTEM.now().minus(start).compareTo(contactTimeout()) >= 0) {
          return e.getMessage();
        }
      }
    }
  }

  /** Returns the listed workers that have not answered yet, with the reasons. */
  public Map<WorkerAddress, String> unreachable() throws InterruptedException {
    if (unreachable == null) {
      contact(new FirstContact());

      try (ProgressOutput.Waiting wait = out.beginWait()) {
        wait.set("the workers of %s to answer".formatted(side.name()));
        unreachable = contact.failures();
      }
    }
    return unreachable;
  }

  /**
   * Asks the unreachable workers again, and does not wait for them. One that has answered since an
   * earlier call no longer counts as unreachable, because it may get tasks.
   */
  public void contactAgain() throws InterruptedException {
    for (WorkerAddress worker : unreachable().keySet()) {
      Optional<String> failure =
          pings
              .computeIfAbsent(worker, each -> new Background<>(() -> pingLater(each)))
              .poll(Duration.ZERO);
      if (failure.isPresent()) {
        pings.remove(worker);
        if (failure.get().isEmpty()) {
          recordReturn(Set.of(worker));
        }
      }
    }
  }

  /** Asks the workers again that have not answered, for a command that observes them for long. */
  public void forgetOutages() throws InterruptedException {
    notValidating.clear();
    contactAgain();
  }

  private String pingLater(WorkerAddress worker) throws InterruptedException {
    Time.SYSTEM.sleep(PING_INTERVAL);
    return ping(worker);
  }

  private void recordReturn(Set<WorkerAddress> workers) {
    Map<WorkerAddress, String> others = new LinkedHashMap<>(unreachable);
    others.keySet().removeAll(workers);
    unreachable = others;
  }

  /**
   * Whether a connector's instance has no worker. Its status cannot show that, so this asks for a
   * restart of the instance, which leaves its tasks running.
   */
  public boolean isOrphaned(String name) throws InterruptedException {
    Request request = new Request("POST", connectorPath(name) + "/restart", null);
    return hasNoOwner(request, send(request, OWNER_TIMEOUT));
  }

  /** Connect words it like this if the leader knows no worker to forward the restart to. */
  private static boolean hasNoOwner(Request request, RestResponse response) {
    return request.path().endsWith("/restart")
        && response.status() == RestResponse.CONFLICT
        && response.body().contains("no known leader URL");
  }

  /**
   * Whether the login may not change a connector, which must not exist. A worker answers a request
   * to resume it without its leader, and with 404 if the request is allowed.
   */
  public boolean forbidsChangesOf(String absent) throws InterruptedException {
    RestResponse response =
        send(new Request("PUT", connectorPath(absent) + "/resume", null), VALIDATION_TIMEOUT);
    return response.isForbidden() || response.status() == HttpURLConnection.HTTP_BAD_METHOD;
  }

  /** Creates a connector in the state STOPPED. */
  public void create(String name, Map<String, String> settings) throws InterruptedException {
    awaitLeader(name);
    Object body = Map.of("name", name, "config", settings, "initial_state", "STOPPED");
    Request request = new Request("POST", "/connectors", JSON.valueToTree(body));
    RestResponse response = send(request, retryTimeout());
    if (!existsAlready(response)) {
      requireSuccess(request, response);
      return;
    }
    // An existing connector counts as success only if this same request was delivered twice.
    RegisteredConnector existing = connectors().get(name);
    if (existing == null || !existing.settings().equals(settings)) {
      throw RsmException.fatal(
          "connector %s already exists at %s with other settings. Run this command again"
              .formatted(name, side.name()));
    }
  }

  public void change(String name, Map<String, String> settings) throws InterruptedException {
    awaitLeader(name);
    apply(new Request("PUT", connectorPath(name) + "/config", JSON.valueToTree(settings)));
  }

  /** Stops the connector's tasks. It keeps its offsets. */
  public void stop(String name) throws InterruptedException {
    awaitLeader(name);
    apply("PUT", name, "/stop");
  }

  public void pause(String name) throws InterruptedException {
    apply("PUT", name, "/pause");
  }

  /** A worker does not forward this, and rejects it until it has read its config topic. */
  public void resume(String name) throws InterruptedException {
    Request request = new Request("PUT", connectorPath(name) + "/resume", null);
    Duration start = Time.SYSTEM.now();
    RestResponse response = send(request, retryTimeout());
    while (response.status() == RestResponse.NOT_FOUND && !response.isUnrouted() && exists(name)) {
      backOff(start, name);
      response = send(request, retryTimeout());
    }
    requireSuccess(request, response);
  }

  /** Restarts the instance and the tasks of a connector that have failed. */
  public void restartFailed(String name) throws InterruptedException {
    apply("POST", name, "/restart?includeTasks=true&onlyFailed=true");
  }

  /** Restarts a connector and its tasks. Returns false if the login may not do that. */
  public boolean restartIfAllowed(String name) throws InterruptedException {
    Request request = new Request("POST", connectorPath(name) + "/restart?includeTasks=true", null);
    RestResponse response = send(request, retryTimeout());
    if (!response.isForbidden()) {
      requireSuccess(request, response);
    }
    return response.isSuccess();
  }

  /** Resets the offsets of a stopped connector. */
  public void resetOffsets(String name) throws InterruptedException {
    awaitLeader(name);
    delete(connectorPath(name) + "/offsets", () -> offsets(name).isEmpty());
  }

  /** Changes offsets of a stopped source connector. A null offset deletes that of its partition. */
  public void alterOffsets(String name, List<Offset> offsets) throws InterruptedException {
    awaitLeader(name);
    JsonNode body = JSON.valueToTree(Map.of("offsets", offsets));
    apply(new Request("PATCH", connectorPath(name) + "/offsets", body));
  }

  public void remove(String name) throws InterruptedException {
    awaitLeader(name);
    delete(connectorPath(name), () -> !connectors().containsKey(name));
    absentNames.add(name);
  }

  private ConnectClient clientOf(WorkerAddress worker) {
    return clients.computeIfAbsent(worker, each -> clientOf(List.of(each)));
  }

  /** A client for some of the side's workers. */
  public ConnectClient clientOf(List<WorkerAddress> addresses) {
    return new ConnectClient(addresses, side.restSecurity().orElse(defaults), REQUEST_TIMEOUT);
  }

  /**
   * Precedes a change that workers forward to their leader, and that would do harm if it came late.
   * A frozen worker remains the leader until its session expires, and carries out the requests of
   * that time when it wakes up. So if a worker is unreachable, this waits until a leader answers a
   * request without effect: the deletion of a random name. Workers do not forward reads. A gateway
   * may refuse the deletion, which is no error.
   */
  private void awaitLeader(String name) throws InterruptedException {
    if (unreachable().isEmpty()) {
      return;
    }
    String absent = name + LEADER_CHECK + UUID.randomUUID();
    awaitReadiness(new Request("DELETE", connectorPath(absent), null));
  }

  private RestResponse awaitReadiness(Request probe) throws InterruptedException {
    RestResponse response = send(probe, retryTimeout());
    if (isTemporary(response)) {
      throw notReady(response.error());
    }
    return response;
  }

  private RsmException notReady(String reason) {
    return new RsmException(
        "the workers of %s are not ready: %s".formatted(side.name(), reason), true, null);
  }

  private void apply(String method, String name, String action) throws InterruptedException {
    apply(new Request(method, connectorPath(name) + action, null));
  }

  private void apply(Request request) throws InterruptedException {
    requireSuccess(request, send(request, retryTimeout()));
  }

  /**
   * A request is repeated if its response was lost, so it may find nothing to delete. A gateway's
   * 404 does not show that.
   */
  private void delete(String path, Background.Job<Boolean> isGone) throws InterruptedException {
    Request request = new Request("DELETE", path, null);
    RestResponse response = send(request, retryTimeout());
    if (response.status() != RestResponse.NOT_FOUND || (response.isUnrouted() && !isGone.run())) {
      requireSuccess(request, response);
    }
  }

  private RestResponse get(String path) throws InterruptedException {
    Request request = Request.get(path);
    return checked(request, send(request, retryTimeout()));
  }

  private RestResponse checked(Request request, RestResponse response) {
    requireSuccess(request, response);
    if (!response.isObject()) {
      throw notConnect(request);
    }
    return response;
  }

  private RsmException notConnect(Request request) {
    return RsmException.fatal(
        "the response to %s is not Kafka Connect's. Check %s.workers"
            .formatted(request, side.name()));
  }

  private void requireSuccess(Request request, RestResponse response) {
    if (!response.isSuccess()) {
      throw RsmException.fatal(
          "the workers of %s refuse %s: %s"
              .formatted(side.name(), request, redact(response.error(), request)));
    }
  }

  /** Workers quote settings in their errors. */
  private static String redact(String error, Request request) {
    if (request.body() == null || request.body().has("offsets")) {
      return error;
    }
    JsonNode config = request.body().has("config") ? request.body().get("config") : request.body();
    return Secrets.redact(
        error, JSON.convertValue(config, new TypeReference<Map<String, String>>() {}));
  }

  private RestResponse send(Request request, Duration limit) throws InterruptedException {
    if (transport == null) {
      transport = chooseWorkers();
    }
    RestResponse response =
        deadline == null ? deliver(request, limit) : deliverWithinDeadline(request);
    if (!anyAnswers()) {
      // Only these addresses were asked, so they have become ready.
      recordReturn(notReady);
    }
    return response;
  }

  private Transport chooseWorkers() throws InterruptedException {
    List<WorkerAddress> addresses = new ArrayList<>(side.addresses());
    if (anyAnswers()) {
      Transport all = overHttp(clientOf(addresses));
      return addresses.removeAll(unreachable.keySet())
          ? preferring(overHttp(clientOf(addresses)), all)
          : all;
    }
    // A worker may still finish its startup, and a gateway may still find one.
    addresses.retainAll(notReady);
    if (addresses.isEmpty() || !isNeeded) {
      throw noAnswer(String.join("; ", unreachable.values()));
    }
    return overHttp(clientOf(addresses));
  }

  /** Workers whose Kafka cluster is lost accept requests, but do not answer them. */
  private RestResponse deliverWithinDeadline(Request request) throws InterruptedException {
    Duration limit = deadline;
    Background<RestResponse> pending = new Background<>(() -> deliver(request, limit));
    try {
      return pending
          .await(limit)
          .orElseThrow(() ->
              noAnswer("%s has not succeeded within %s s".formatted(request, limit.toSeconds())));
    } finally {
      pending.cancel();
    }
  }

  private RestResponse deliver(Request request, Duration limit) throws InterruptedException {
    try {
      return transport.send(request, limit);
    } catch (UnreachableException e) {
      throw noAnswer(e.getMessage());
    }
  }

  private RsmException noAnswer(String reason) {
    return new RsmException(
        "no worker of %s answers (%s)".formatted(side.name(), reason), true, null);
  }

  /** Asks silent workers only if the others are gone, because each attempt would wait for them. */
  private static Transport preferring(Transport answering, Transport all) {
    return (request, limit) -> {
      try {
        return answering.send(request, limit);
      } catch (UnreachableException e) {
        if (e.isTemporary()) {
          throw e;
        }
        return all.send(request, limit);
      }
    };
  }

  private Transport overHttp(ConnectClient client) {
    return (request, limit) -> {
      String subject =
          request.path().contains(LEADER_CHECK)
              ? "the leader of the workers of " + side.name()
              : "the workers of %s: %s".formatted(side.name(), request);
      try (ProgressOutput.Waiting wait = out.beginWait()) {
        // These are polled during longer waits, whose own subject says more.
        if (!request.path().startsWith("/connectors?") && !request.path().endsWith("/validate")) {
          wait.set(subject);
        }
        return client.retry(
            request,
            limit,
            response -> isTemporary(response) && !hasNoOwner(request, response),
            reason -> wait.set(subject + ": " + redact(reason, request)));
      }
    };
  }

  /** Whether the cluster is rebalancing, or the tasks of a stopped connector still run. */
  public static boolean isTemporary(RestResponse response) {
    return !response.isSuccess()
        && ((response.status() == RestResponse.CONFLICT && !existsAlready(response))
            || response.isServerError()
            || response.body().contains("STOPPED state"));
  }

  private static boolean existsAlready(RestResponse response) {
    return response.status() == RestResponse.CONFLICT && response.body().contains("already exists");
  }
}
