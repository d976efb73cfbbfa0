package io.picsou.bench.connect;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.local.BoundProcess;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

/** A Connect cluster of one worker, in a process of its own. Not thread-safe. */
final class ConnectWorker implements AutoCloseable {
  /** A busy worker answers late. It gives a request up by itself after 90 s, and says so. */
  private static final Duration CALL = Duration.ofSeconds(100);

  private static final long START_NANOS = Duration.ofMinutes(3).toNanos();
  private static final long PAUSE_MILLIS = 500;
  private static final int CONFLICT = 409;

  private final HttpClient http = HttpClient.newBuilder().connectTimeout(CALL).build();
  private final String address;
  private final Path output;
  private final Process process;

  private ConnectWorker(String address, Path output, Process process) {
    this.address = address;
    this.output = output;
    this.process = process;
  }

  /**
   * Starts a worker, and waits until it takes connectors.
   *
   * @param libs the directory with Kafka's jars
   * @param plugins the worker's plugin path
   * @param address for its REST interface
   */
  static ConnectWorker start(
      String name, Path directory, String bootstrap, Path libs, Path plugins, String address)
      throws IOException, InterruptedException {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("group.id", name);
    for (String topic : List.of("config", "offset", "status")) {
      settings.put(topic + ".storage.topic", name + "-" + topic);
      settings.put(topic + ".storage.replication.factor", "1");
    }
    settings.put("offset.storage.partitions", "1");
    settings.put("status.storage.partitions", "1");
    settings.put("listeners", "http://" + address);
    settings.put("plugin.path", plugins.toString());
    settings.put("plugin.discovery", "service_load");
    settings.put("key.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    settings.put("value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    Path config = directory.resolve(name + ".properties");
    try (Writer writer = Files.newBufferedWriter(config)) {
      settings.store(writer, null);
    }
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx1g",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            "-cp",
            libs + File.separator + "*",
            "org.apache.kafka.connect.cli.ConnectDistributed",
            config.toString());
    Path output = directory.resolve(name + ".log");
    ConnectWorker worker = new ConnectWorker(address, output, BoundProcess.start(command, output));
    try {
      worker.awaitReady();
      return worker;
    } catch (IOException | InterruptedException e) {
      worker.close();
      throw e;
    }
  }

  private void awaitReady() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_NANOS;
    while (!isReady()) {
      checkAlive();
      if (System.nanoTime() > deadline) {
        throw new IOException("a Connect worker did not start in time: " + lastOutput());
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private boolean isReady() throws InterruptedException {
    try {
      return send(request("/connectors").GET()).statusCode() == 200;
    } catch (IOException notYet) {
      return false;
    }
  }

  long pid() {
    return process.pid();
  }

  /** Throws an exception if the worker has ended. */
  void checkAlive() throws IOException {
    if (!process.isAlive()) {
      throw new IOException("a Connect worker has ended: " + lastOutput());
    }
  }

  /** Starts a connector. */
  void put(String connector, Map<String, String> settings)
      throws IOException, InterruptedException {
    String body = new ObjectMapper().writeValueAsString(settings);
    change(
        connector,
        request("/connectors/" + connector + "/config")
            .header("Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString(body)));
  }

  /** Removes a connector. */
  void delete(String connector) throws IOException, InterruptedException {
    change(connector, request("/connectors/" + connector).DELETE());
  }

  /** Why a task of a connector has failed; null if none has. */
  String failure(String connector) throws IOException, InterruptedException {
    String status = send(request("/connectors/" + connector + "/status").GET()).body();
    return status.contains("\"FAILED\"") ? status : null;
  }

  /** A worker refuses changes while its group rebalances. */
  private void change(String connector, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_NANOS;
    HttpResponse<String> answer = send(request);
    while (answer.statusCode() == CONFLICT && System.nanoTime() < deadline) {
      Thread.sleep(PAUSE_MILLIS);
      answer = send(request);
    }
    if (answer.statusCode() >= 300) {
      throw new IOException("the worker refuses connector " + connector + ": " + answer.body());
    }
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + address + path)).timeout(CALL);
  }

  private HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private String lastOutput() throws IOException {
    List<String> lines = Files.readAllLines(output);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
  }

  /** Nobody needs its data any more, so it need not shut down in order. */
  @Override
  public void close() {
    process.destroyForcibly();
    try {
      process.waitFor(CALL.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
