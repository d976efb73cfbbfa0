package io.picsou.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A process whose commands and responses are lines on its standard streams. The program must exit
 * at the end of its standard input. Not thread-safe.
 */
public final class LineProcess implements AutoCloseable {
  /** The responses that matter have been read when the process is stopped. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private final ServerProcess server;
  private final PrintStream commands;

  /** The last element is empty. */
  private final BlockingQueue<Optional<String>> responses = new ArrayBlockingQueue<>(4);

  private LineProcess(ServerProcess server, Process process) {
    this.server = server;
    this.commands = new PrintStream(process.getOutputStream(), true, UTF_8);
  }

  /**
   * Starts the program.
   *
   * @param prefix what each response begins with. Other lines are ignored
   */
  public static LineProcess start(ServerProcess server, ProcessBuilder program, String prefix)
      throws IOException {
    Process process = server.startWithInput(program);
    LineProcess started = new LineProcess(server, process);
    Thread reader =
        new Thread(() -> started.read(process, prefix), "responses of " + server.name());
    reader.setDaemon(true);
    reader.start();
    return started;
  }

  private void read(Process process, String prefix) {
    try (BufferedReader in = process.inputReader(UTF_8)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.startsWith(prefix)) {
          responses.put(Optional.of(line.substring(prefix.length())));
        }
      }
      responses.put(Optional.empty());
    } catch (IOException | InterruptedException e) {
      responses.offer(Optional.empty());
    }
  }

  public ServerProcess server() {
    return server;
  }

  /** Sends a command, and fails if the process has exited. */
  public void send(String command) throws IOException {
    commands.println(command);
    if (commands.checkError()) {
      throw server.failure("has exited");
    }
  }

  /** Waits for the next response, and returns it without its prefix. */
  public String receive(Duration timeout) throws IOException, InterruptedException {
    return Optional.ofNullable(responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS))
        .orElseThrow(() -> server.failure("did not respond within " + timeout.toSeconds() + " s"))
        .orElseThrow(() -> server.failure("has exited"));
  }

  /** Asks the process to exit, without waiting for it. {@link #close} waits. */
  public void requestStop() {
    commands.close();
  }

  @Override
  public void close() {
    requestStop();
    server.awaitStop(STOP_TIMEOUT);
  }
}
