package io.picsou.lab.bench.compare;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.picsou.lab.bench.replica.HostPlan;
import io.picsou.lab.bench.replica.ReplicaHost;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.ServerProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The handle of a child process that runs a {@link io.picsou.lab.bench.replica.ReplicaHost}.
 * Commands and responses are lines on its standard streams. The child exits when this process does,
 * even after {@code kill -9}. Not thread-safe.
 */
final class HostProcess implements AutoCloseable {
  /** The timeout for a response, which includes the time to start the process. */
  private static final long RESPONSE_TIMEOUT_SECONDS = 120;

  /**
   * The process is killed if it has not exited after this time. Its results have been read by then.
   */
  private static final long STOP_TIMEOUT_SECONDS = 2;

  private static final String ENDED = "";
  private static final ObjectMapper JSON = JsonMapper.builder().build();

  private final String name;
  private final Path output;
  private final Process process;
  private final PrintStream commands;
  private final BlockingQueue<String> responses = new ArrayBlockingQueue<>(4);

  private HostProcess(String name, Path output, Process process) {
    this.name = name;
    this.output = output;
    this.process = process;
    this.commands = new PrintStream(process.getOutputStream(), false, StandardCharsets.UTF_8);
  }

  /**
   * Starts a process without any replicas.
   *
   * @param prefix is put before the command line, for example to enter a network namespace
   * @param java the JVM options
   * @param main {@code ReplicaHost} or the main class of the {@code picsou} command
   * @param directory for the file with its standard error
   */
  static HostProcess start(
      String name, List<String> prefix, List<String> java, Class<?> main, Path directory)
      throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(Jvm.withOwnClassPath(java).command(main.getName(), List.of("bench", "replica")));
    Path output = directory.resolve("output-" + name);
    Process process = new ProcessBuilder(command).redirectError(output.toFile()).start();
    HostProcess host = new HostProcess(name, output, process);
    Thread reader = new Thread(host::readResponses, "answers of " + name);
    reader.setDaemon(true);
    reader.start();
    return host;
  }

  /** Opens the replicas of a plan. The caller must read the response. */
  void open(HostPlan plan) throws IOException {
    send(ReplicaHost.OPEN + JSON.writeValueAsString(plan));
  }

  private void readResponses() {
    try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.startsWith(ReplicaHost.ANSWER)) {
          responses.put(line.substring(ReplicaHost.ANSWER.length()));
        }
      }
      responses.put(ENDED);
    } catch (IOException | InterruptedException e) {
      responses.offer(ENDED);
    }
  }

  /** Sends a command. The caller must read the response. */
  void send(String command) {
    commands.println(command);
    commands.flush();
  }

  /** Waits for the response to the oldest unanswered command. */
  <T> T answer(TypeReference<T> type) throws IOException, InterruptedException {
    String line = responses.poll(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (line == null) {
      throw new IOException(name + " did not respond within " + RESPONSE_TIMEOUT_SECONDS + " s");
    }
    if (line.equals(ENDED)) {
      String last = ServerProcess.lastLines(output);
      throw new IOException(name + " has exited" + (last.isEmpty() ? "" : ": " + last));
    }
    JsonNode json = JSON.readTree(line);
    if (json.hasNonNull("error")) {
      throw new IOException(name + ": " + json.get("error").asText());
    }
    return JSON.convertValue(json, type);
  }

  /** Asks the process to exit, without waiting for it. {@link #close} waits. */
  void requestStop() {
    commands.close();
  }

  @Override
  public void close() {
    requestStop();
    try {
      if (process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly().onExit().join();
  }
}
