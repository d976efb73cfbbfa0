package io.picsou.testkit;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;

/** The processes of one cluster, numbered from 0. A restarted server keeps its ports and data. */
public abstract class Servers implements AutoCloseable {
  static final int PROBE_TIMEOUT_MILLIS = 10_000;

  final List<ServerProcess> processes = new CopyOnWriteArrayList<>();

  Servers() {}

  /** Starts one server without waiting until it is ready. */
  public abstract void start(int server) throws IOException;

  /**
   * Starts all servers without waiting until they are ready. If that fails, none is left running.
   */
  public void start() throws IOException {
    try {
      for (int i = 0; i < size(); i++) {
        start(i);
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  public int size() {
    return processes.size();
  }

  public ServerProcess process(int server) {
    return processes.get(server);
  }

  /** Returns the process IDs of the running servers. */
  public List<Long> pids() {
    return processes.stream().filter(ServerProcess::isAlive).map(ServerProcess::pid).toList();
  }

  /** Fails with the end of a server's log if that server has exited. */
  public void requireAlive() throws IOException {
    for (ServerProcess process : processes) {
      process.requireAlive();
    }
  }

  /** Waits until one server is ready. Fails as soon as any server exits. */
  public void await(int server, Duration timeout, ServerProcess.Probe probe)
      throws IOException, InterruptedException {
    ServerProcess.Probe whileAllRun =
        () -> {
          requireAlive();
          return probe.isReady();
        };
    process(server).await(timeout, whileAllRun);
  }

  /** Waits until every server answers a GET request with status 200. */
  void awaitHttp(Duration timeout, IntFunction<String> urlOfServer)
      throws IOException, InterruptedException {
    for (int i = 0; i < size(); i++) {
      URI url = URI.create(urlOfServer.apply(i));
      await(i, timeout, () -> answers(url));
    }
  }

  private static boolean answers(URI url) throws IOException {
    HttpURLConnection request = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    request.setConnectTimeout(PROBE_TIMEOUT_MILLIS);
    request.setReadTimeout(PROBE_TIMEOUT_MILLIS);
    request.setRequestProperty("Accept", "application/json");
    try {
      return request.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException notYet) {
      return false;
    } finally {
      request.disconnect();
    }
  }

  static void write(Path file, Map<?, ?> settings) throws IOException {
    Properties properties = new Properties();
    properties.putAll(settings);
    Files.createDirectories(file.getParent());
    // Kafka reads ISO 8859-1. Unlike a writer, a stream gets escapes for all other characters.
    try (OutputStream out = Files.newOutputStream(file)) {
      properties.store(out, null);
    }
  }

  /** Shuts all servers down cleanly, and waits until they are gone. Their files stay. */
  public void stop() {
    processes.forEach(ServerProcess::requestStop);
    processes.forEach(ServerProcess::awaitStop);
  }

  /** Kills all servers at once, and waits until they are gone. Their files stay. */
  @Override
  public void close() {
    processes.forEach(ServerProcess::kill);
    processes.forEach(ServerProcess::close);
  }
}
