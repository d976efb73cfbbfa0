package io.picsou.lab.bench.compare;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.picsou.lab.bench.replica.HostPlan;
import io.picsou.lab.bench.replica.ReplicaHost;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.LineProcess;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The handle of a child process that runs a {@link io.picsou.lab.bench.replica.ReplicaHost}.
 * Commands and responses are lines on its standard streams. The child exits when this process does,
 * even after {@code kill -9}. Not thread-safe.
 */
final class HostProcess implements AutoCloseable {
  /** The timeout for a response, which includes the time to start the process. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(120);

  private static final ObjectMapper JSON = JsonMapper.builder().build();

  private final LineProcess process;

  private HostProcess(LineProcess process) {
    this.process = process;
  }

  /**
   * Starts a process without any replicas.
   *
   * @param java the JVM options
   * @param main {@code ReplicaHost} or the main class of the {@code picsou} command
   * @param directory for the file with its standard error
   */
  static HostProcess start(String name, Host host, List<String> java, Class<?> main, Path directory)
      throws IOException {
    List<String> command =
        Jvm.withOwnClassPath(java).command(main.getName(), List.of("bench", "replica"));
    ServerProcess server = new ServerProcess(name, host, directory.resolve("output-" + name));
    return new HostProcess(
        LineProcess.start(server, new ProcessBuilder(command), ReplicaHost.ANSWER));
  }

  /** Opens the replicas of a plan. The caller must read the response. */
  void open(HostPlan plan) throws IOException {
    send(ReplicaHost.OPEN + JSON.writeValueAsString(plan));
  }

  /** Sends a command. The caller must read the response. */
  void send(String command) throws IOException {
    process.send(command);
  }

  /** Waits for the response to the oldest unanswered command. */
  <T> T answer(TypeReference<T> type) throws IOException, InterruptedException {
    JsonNode json = JSON.readTree(process.receive(RESPONSE_TIMEOUT));
    if (json.hasNonNull("error")) {
      throw new IOException(process.server().name() + ": " + json.get("error").asText());
    }
    return JSON.convertValue(json, type);
  }

  /** Asks the process to exit, without waiting for it. {@link #close} waits. */
  void requestStop() {
    process.requestStop();
  }

  @Override
  public void close() {
    process.close();
  }
}
