package io.picsou.cli.status;

import io.picsou.cli.status.ConnectorStatus.Flow;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestResponse;
import io.picsou.standby.pair.rest.UnreachableException;
import io.picsou.transport.handshake.LinkTls;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Reads the status of Picsou's connectors from a Connect cluster. */
final class ConnectorReader {
  private static final int PARALLEL_REQUESTS = 16;

  private final ConnectClient client;

  private final Duration retryLimit;

  /**
   * @param retryLimit for how long a request is repeated that a proxy or a starting worker has
   *     failed
   */
  ConnectorReader(ConnectClient client, Duration retryLimit) {
    this.client = client;
    this.retryLimit = retryLimit;
  }

  private RestResponse send(Request request) throws UnreachableException, InterruptedException {
    return client.retry(request, retryLimit, response -> false, reason -> {});
  }

  /**
   * All Picsou connectors of the cluster.
   *
   * @param committed whether to fetch committed offsets, too
   */
  List<ConnectorStatus> connectors(boolean committed)
      throws IOException, InterruptedException, ExecutionException {
    RestResponse all = list();
    if (!all.isSuccess() || !all.isObject()) {
      throw new IOException(all.isSuccess() ? "it is not a Connect worker" : all.error());
    }
    String kafka = send(Request.get("/")).worker().kafkaCluster();
    List<Callable<ConnectorStatus>> reads = new ArrayList<>();
    for (RegisteredConnector each : all.connectors(all).values()) {
      if (kind(each) != null) {
        reads.add(() -> {
          ConnectorStatus status =
              connector(each, kafka, committed ? offsets(each) : CommittedOffsets.UNKNOWN);
          return status.isSink() ? status.withUnreadTopics(unreadTopics(each)) : status;
        });
      }
    }
    ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_REQUESTS);
    try {
      List<ConnectorStatus> connectors = new ArrayList<>();
      for (Future<ConnectorStatus> each : threads.invokeAll(reads)) {
        connectors.add(each.get());
      }
      return connectors;
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * A worker that is starting omits connectors, so a list without Picsou's needs a confirmation.
   */
  private RestResponse list() throws IOException, InterruptedException {
    Request list = Request.get("/connectors?expand=status&expand=info");
    RestResponse first = send(list);
    if (!first.isSuccess()
        || !first.isObject()
        || first.connectors(first).values().stream().anyMatch(each -> kind(each) != null)) {
      return first;
    }
    RestResponse startup = send(ConnectClient.STARTUP_CHECK);
    return startup.isServerError() ? startup : send(list);
  }

  /** Fetches a connector's offsets. They are unavailable during a rebalance. */
  private CommittedOffsets offsets(RegisteredConnector connector)
      throws UnreachableException, InterruptedException {
    Request request = Request.get(ConnectClient.connectorPath(connector.name()) + "/offsets");
    return send(request)
        .offsets()
        .map(all -> new CommittedOffsets(true, all))
        .orElse(CommittedOffsets.UNKNOWN);
  }

  /**
   * Compares a sink's setting with its active topics, to which Connect adds a topic at its first
   * record. Workers with {@code topic.tracking.enable=false} and some gateways refuse the request.
   */
  private List<String> unreadTopics(RegisteredConnector sink) throws InterruptedException {
    String setting = sink.setting("topics");
    // Only the worker can resolve the variable of a config provider.
    if (setting.isBlank() || setting.contains("${")) {
      return List.of();
    }
    Optional<List<String>> active;
    try {
      Request request = Request.get(ConnectClient.connectorPath(sink.name()) + "/topics");
      active = client.send(request).activeTopics(sink.name());
    } catch (UnreachableException e) {
      return List.of();
    }
    return Stream.of(setting.split(","))
        .map(String::strip)
        .filter(topic -> !topic.isEmpty() && active.isPresent() && !active.get().contains(topic))
        .toList();
  }

  /** Returns null for a connector that is not Picsou's. */
  static String kind(RegisteredConnector connector) {
    return ConnectorKinds.of(connector.setting("connector.class"));
  }

  static ConnectorStatus connector(
      RegisteredConnector connector, String kafka, CommittedOffsets committed) {
    Map<String, String> config = connector.settings();
    String kind = kind(connector);
    boolean receives = kind.equals(ConnectorStatus.RECEIVER);
    String replica = connector.setting("picsou.replica.id").strip();
    return new ConnectorStatus(
        connector.name(),
        kind,
        connector.instance().worker(),
        connector.instance().state(),
        connector.tasks(),
        new Flow(
            config.get(receives ? "picsou.sending.cluster" : "rsm.id"),
            config.get("picsou.link.id"),
            replica.matches("\\d{1,9}") ? Integer.valueOf(replica) : null,
            kafka,
            config.get(kind.endsWith("Sink") ? "topics" : "topic"),
            LinkTls.isOn(config::get)),
        kind.equals(ConnectorStatus.CAPTURE)
            ? committed.ofPrefixes(connector.setting("etcd.include.prefixes"))
            : committed,
        List.of());
  }
}
