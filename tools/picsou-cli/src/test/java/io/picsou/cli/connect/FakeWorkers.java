package io.picsou.cli.connect;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.picsou.common.local.LocalPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The REST interface of one side's Connect workers, as far as the commands use it. What connectors
 * do is up to a {@link FakeLink}. One request at a time.
 */
final class FakeWorkers implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The phases of a worker's startup, whose responses {@code StartingWorkerIT} checks. */
  enum Phase {
    NO_RESOURCES,
    NO_CONNECTORS,
    READY
  }

  private final Map<String, Map<String, String>> connectors = new TreeMap<>();
  private final Set<String> running = new HashSet<>();
  private final Set<String> haveRun = new HashSet<>();
  private final Runnable changed;
  private final int port = LocalPorts.next();
  private HttpServer server;
  private volatile Consumer<String> listener = request -> {};
  private volatile List<?> offsets = List.of();
  private volatile String taskWorker = "";
  private final List<HttpServer> others = new ArrayList<>();

  /**
   * @param changed called after each request that has changed something
   */
  FakeWorkers(Runnable changed) throws IOException {
    this.changed = changed;
    start();
  }

  /** Starts responding, on the same port as before. */
  void start() throws IOException {
    server = listen(port, () -> Phase.READY);
  }

  /** Returns a further address of the cluster, which asks for its phase at each request. */
  String addWorker(Supplier<Phase> phase) throws IOException {
    int other = LocalPorts.next();
    others.add(listen(other, phase));
    return "localhost:" + other;
  }

  private HttpServer listen(int at, Supplier<Phase> phase) throws IOException {
    HttpServer worker =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), at), 0);
    worker.createContext("/", exchange -> answer(exchange, phase.get()));
    worker.start();
    return worker;
  }

  void reportTasksAt(String worker) {
    taskWorker = worker;
  }

  /** Returns the settings of all connectors, by name. */
  synchronized Map<String, Map<String, String>> settings() {
    return new TreeMap<>(connectors);
  }

  /** Stops responding, but keeps its connectors. */
  void kill() {
    server.stop(0);
  }

  /** Makes the side's source connectors report an offset. */
  void reportOffset(long sequence, long shift) {
    offsets =
        List.of(Map.of("partition", Map.of(), "offset", Map.of("seq", sequence, "shift", shift)));
  }

  synchronized void delete(String name) {
    connectors.remove(name);
  }

  /** Leaves what a command does that is killed while it registers a stopped connector again. */
  synchronized void keepOnlyBackup(String name) {
    connectors.put(name + "-backup", connectors.remove(name));
  }

  /**
   * Passes each later request to a listener before it is answered, as in {@code GET /connectors}.
   */
  void beforeEachRequest(Consumer<String> next) {
    listener = next;
  }

  String address() {
    return "localhost:" + port;
  }

  /** The settings of a connector that runs; null if it does not. */
  synchronized Map<String, String> running(String name) {
    return running.contains(name) ? connectors.get(name) : null;
  }

  private void answer(HttpExchange exchange, Phase phase) throws IOException {
    String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
    if (phase == Phase.NO_RESOURCES) {
      send(exchange, 404, Map.of("message", "Not Found", "url", "/", "status", "404"));
    } else if (phase == Phase.NO_CONNECTORS && request.equals("GET /connectors")) {
      send(exchange, 200, Map.of());
    } else if (phase == Phase.NO_CONNECTORS && request.endsWith("/resume")) {
      send(exchange, 404, Map.of("error_code", 404, "message", "Unknown connector"));
    } else {
      answer(exchange);
    }
  }

  private void answer(HttpExchange exchange) throws IOException {
    listener.accept(exchange.getRequestMethod() + " " + exchange.getRequestURI());
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    JsonNode body = JSON.readTree(exchange.getRequestBody());
    String name = path.length > 2 ? path[2] : body.path("name").asText();
    String action = exchange.getRequestMethod() + (path.length > 3 ? " " + path[3] : "");
    Object found = Map.of();
    if (action.equals("GET") && exchange.getRequestURI().getPath().equals("/connectors")) {
      found = list();
    } else if (action.equals("GET") && settings().containsKey(name)) {
      found = Map.of("config", settings().getOrDefault(name, Map.of()));
    } else if (action.equals("GET offsets") && !offsets.isEmpty()) {
      found = Map.of("offsets", offsets);
    } else if (action.equals("GET offsets") && haveRun.contains(name)) {
      found = Map.of("offsets", List.of(Map.of("partition", Map.of(), "offset", Map.of("seq", 1))));
    } else if (action.equals("GET offsets")) {
      found = Map.of("offsets", List.of());
    } else if (path[1].equals("connectors") && !action.startsWith("GET")) {
      change(action, name, body);
      changed.run();
    }
    send(exchange, 200, found);
  }

  private static void send(HttpExchange exchange, int status, Object body) throws IOException {
    byte[] text = JSON.writeValueAsBytes(body);
    exchange.sendResponseHeaders(status, text.length);
    exchange.getResponseBody().write(text);
    exchange.close();
  }

  private synchronized Object list() {
    Map<String, Object> all = new TreeMap<>();
    connectors.forEach((name, settings) -> {
      String state = running.contains(name) ? "RUNNING" : "STOPPED";
      List<?> tasks =
          running.contains(name)
              ? List.of(Map.of("id", 0, "state", state, "worker_id", taskWorker))
              : List.of();
      Map<String, Object> status = new TreeMap<>();
      status.put("name", name);
      status.put("connector", Map.of("state", state));
      status.put("tasks", tasks);
      all.put(name, Map.of("info", Map.of("config", settings), "status", status));
    });
    return all;
  }

  private synchronized void change(String action, String name, JsonNode body) {
    switch (action) {
      case "POST" -> connectors.put(name, settings(body.path("config")));
      case "PUT config" -> connectors.put(name, settings(body));
      case "PUT resume" -> {
        running.add(name);
        haveRun.add(name);
      }
      case "PUT stop" -> running.remove(name);
      case "DELETE" -> {
        running.remove(name);
        connectors.remove(name);
      }
      case "DELETE offsets" -> haveRun.remove(name);
      case "POST restart" -> {}
      default -> throw new IllegalArgumentException(action);
    }
  }

  private static Map<String, String> settings(JsonNode config) {
    return JSON.convertValue(config, new TypeReference<TreeMap<String, String>>() {});
  }

  @Override
  public void close() {
    server.stop(0);
    others.forEach(each -> each.stop(0));
  }
}
