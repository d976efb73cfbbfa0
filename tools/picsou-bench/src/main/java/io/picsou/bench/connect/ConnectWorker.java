package io.picsou.bench.connect;

import io.picsou.bench.net.Host;
import io.picsou.cli.rest.WorkerAddress;
import io.picsou.local.BoundProcess;
import io.picsou.local.LocalPorts;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

/** The process of one Connect worker in distributed mode. */
record ConnectWorker(Host host, WorkerAddress address, Path output, Process process)
    implements AutoCloseable {
  private static final long KILL_TIMEOUT_SECONDS = 60;
  private static final int OUTPUT_LINES = 20;

  /**
   * Starts a worker without waiting for it.
   *
   * @param settings the worker's configuration, apart from its REST listener
   * @param jvm the options of its JVM, including a class path with Kafka's jars
   * @param directory where its configuration and its log are written
   */
  static ConnectWorker start(
      Host host, Map<String, String> settings, List<String> jvm, Path directory)
      throws IOException {
    String listener = "http://" + host.address() + ":" + LocalPorts.next();
    Properties properties = new Properties();
    properties.putAll(settings);
    properties.put("listeners", listener);
    Path config = directory.resolve(host.name() + ".properties");
    try (Writer writer = Files.newBufferedWriter(config)) {
      properties.store(writer, null);
    }
    List<String> command = new ArrayList<>(host.commandPrefix());
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvm);
    command.addAll(List.of("org.apache.kafka.connect.cli.ConnectDistributed", config.toString()));
    Path output = directory.resolve(host.name() + ".log");
    return new ConnectWorker(
        host, WorkerAddress.parse(listener), output, BoundProcess.start(command, output));
  }

  /** Throws an exception with the end of the worker's log if its process has exited. */
  void checkAlive() throws IOException {
    if (!process.isAlive()) {
      throw new IOException("Connect worker " + host.name() + " has exited: " + lastOutput());
    }
  }

  String lastOutput() throws IOException {
    List<String> lines = Files.readAllLines(output);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - OUTPUT_LINES), lines.size()));
  }

  /** Kills the worker. Its data is no longer needed, so a clean shutdown would only cost time. */
  @Override
  public void close() {
    process.destroyForcibly();
    try {
      process.waitFor(KILL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
