package io.picsou.it.connectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.common.local.LocalPorts;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Host;
import io.picsou.testkit.InstalledProgram;
import io.picsou.testkit.ServerProcess;
import io.picsou.testkit.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.StreamSupport;

/** A Prometheus server with the examples' configuration, but no alert delays. */
final class PrometheusProcess implements AutoCloseable {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  private final HttpClient http = HttpClient.newBuilder().connectTimeout(REQUEST_TIMEOUT).build();
  private final String address = "127.0.0.1:" + LocalPorts.next();
  private final ServerProcess process;

  /**
   * Starts the server, and waits until it answers.
   *
   * @param exporter the host and port of a JMX exporter
   */
  PrometheusProcess(Path directory, String exporter) throws IOException {
    Path examples = TestFiles.examples().resolve("prometheus");
    String config =
        Files.readString(examples.resolve("prometheus.yml"))
            .replaceFirst("targets: .*", "targets: [\"" + exporter + "\"]");
    String alerts = Files.readString(examples.resolve("alerts.yml"));
    Path home = Files.createDirectories(directory.resolve("prometheus"));
    Files.writeString(home.resolve("prometheus.yml"), config);
    Files.writeString(home.resolve("alerts.yml"), alerts.replaceAll("for: \\w+", "for: 0s"));
    Files.copy(examples.resolve("standby-alerts.yml"), home.resolve("standby-alerts.yml"));
    process =
        new ServerProcess(
            "Prometheus", Host.loopback("prometheus"), directory.resolve("prometheus.log"));
    process.start(
        List.of(
            InstalledProgram.find("prometheus", "prometheus").toString(),
            "--config.file=" + home.resolve("prometheus.yml"),
            "--storage.tsdb.path=" + home.resolve("data"),
            "--web.listen-address=" + address));
    Unchecked.run(() -> process.await(START_TIMEOUT, this::isReady));
  }

  private boolean isReady() {
    try {
      return !get("status/buildinfo").isEmpty();
    } catch (UncheckedIOException notYet) {
      return false;
    }
  }

  /** Returns the number of series that an expression currently yields. */
  int series(String expression) {
    String query = URLEncoder.encode(expression, StandardCharsets.UTF_8);
    return get("query?query=" + query).path("result").size();
  }

  /** Returns the summaries of the firing alerts. */
  List<String> alerts() {
    return StreamSupport.stream(get("alerts").path("alerts").spliterator(), false)
        .filter(alert -> alert.path("state").asText().equals("firing"))
        .map(alert -> alert.path("annotations").path("summary").asText())
        .toList();
  }

  private JsonNode get(String path) {
    URI uri = URI.create("http://" + address + "/api/v1/" + path);
    try {
      String answer =
          http.send(
                  HttpRequest.newBuilder(uri).timeout(REQUEST_TIMEOUT).build(),
                  BodyHandlers.ofString())
              .body();
      return new ObjectMapper().readTree(answer).path("data");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
