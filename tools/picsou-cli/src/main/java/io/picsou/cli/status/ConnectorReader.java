package io.picsou.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import io.picsou.cli.rest.ConnectClient;
import io.picsou.cli.rest.ConnectClient.Request;
import io.picsou.cli.rest.RestResponse;
import io.picsou.cli.rest.UnreachableException;
import io.picsou.cli.status.ConnectorStatus.Flow;
import io.picsou.cli.status.ConnectorStatus.Task;
import io.picsou.transport.internal.handshake.LinkTls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Reads the status of Picsou's connectors from a Connect cluster. */
final class ConnectorReader {
  private static final int PARALLEL_REQUESTS = 16;

  private final ConnectClient client;

  ConnectorReader(ConnectClient client) {
    this.client = client;
  }

  /**
   * All Picsou connectors of the cluster.
   *
   * @param committed whether to fetch committed offsets, too
   */
  List<ConnectorStatus> connectors(boolean committed)
      throws IOException, InterruptedException, ExecutionException {
    RestResponse all = client.send(Request.get("/connectors?expand=status&expand=info"));
    if (!all.isSuccess() || !all.json().isObject()) {
      throw new IOException(all.isSuccess() ? "it is not a Connect worker" : all.error());
    }
    String kafka = client.send(Request.get("/")).json().path("kafka_cluster_id").asText();
    List<Callable<ConnectorStatus>> reads = new ArrayList<>();
    for (JsonNode each : all.json()) {
      if (kind(each) != null) {
        reads.add(
            () -> connector(each, kafka, committed ? offsets(each) : CommittedOffsets.UNKNOWN));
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

  /** Fetches a connector's offsets. They are unavailable during a rebalance. */
  private CommittedOffsets offsets(JsonNode connector)
      throws UnreachableException, InterruptedException {
    String path = ConnectClient.connectorPath(connector.path("status").path("name").asText());
    return new CommittedOffsets(client.send(Request.get(path + "/offsets")).json().path("offsets"));
  }

  /** Returns null for a connector that is not Picsou's. */
  private static String kind(JsonNode connector) {
    return ConnectorKinds.of(
        connector.path("info").path("config").path("connector.class").asText());
  }

  private static ConnectorStatus connector(
      JsonNode connector, String kafka, CommittedOffsets committed) {
    JsonNode config = connector.path("info").path("config");
    JsonNode status = connector.path("status");
    String kind = kind(connector);
    boolean receives = kind.equals(ConnectorStatus.RECEIVER);
    JsonNode replica = config.path("picsou.replica.id");
    return new ConnectorStatus(
        status.path("name").asText(),
        kind,
        status.path("connector").path("worker_id").asText(),
        status.path("connector").path("state").asText(),
        tasks(status),
        new Flow(
            text(config.path(receives ? "picsou.sending.cluster" : "rsm.id")),
            text(config.path("picsou.link.id")),
            replica.isMissingNode() ? null : (Integer) replica.asInt(),
            kafka,
            text(config.path(kind.endsWith("Sink") ? "topics" : "topic")),
            LinkTls.isOn(key -> text(config.path(key)))),
        kind.equals(ConnectorStatus.CAPTURE)
            ? committed.ofPrefixes(config.path("etcd.include.prefixes").asText())
            : committed);
  }

  private static List<Task> tasks(JsonNode status) {
    List<Task> tasks = new ArrayList<>();
    for (JsonNode task : status.path("tasks")) {
      tasks.add(
          new Task(
              task.path("id").asInt(),
              task.path("worker_id").asText(),
              task.path("state").asText(),
              task.has("trace") ? StackTraces.summary(task.path("trace").asText()) : null));
    }
    return tasks;
  }

  private static String text(JsonNode node) {
    return node.isTextual() ? node.asText() : null;
  }
}
