package io.picsou.lab.compare;

import io.picsou.lab.bench.replica.ProcessMeter;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The processes of one side in one round. Not thread-safe. */
final class Replicas implements AutoCloseable {
  private static final Pattern CLOSING_LINE =
      Pattern.compile("(?m)^Transferred .* (\\d+) bytes crossed$");

  private static final long IDLE_WINDOW_MILLIS = 200;
  private static final long IDLE_CPU_NANOS = 30_000_000;
  private static final int MAX_IDLE_WINDOWS = 150;

  private final List<ServerProcess> processes = new ArrayList<>();
  private final List<List<String>> commands = new ArrayList<>();

  /** Describes the processes, which the launcher gives the same JVM options as for a user. */
  Replicas(String role, Path launcher, List<List<String>> arguments, Path directory) {
    for (List<String> each : arguments) {
      String name = role + " " + processes.size();
      processes.add(new ServerProcess(name, Host.loopback(name), directory.resolve(name + ".out")));
      List<String> command = new ArrayList<>(List.of(launcher.toString()));
      command.addAll(each);
      commands.add(command);
    }
  }

  void start() throws IOException {
    for (int i = 0; i < processes.size(); i++) {
      processes.get(i).start(commands.get(i));
    }
  }

  /** Waits until the JVMs have started, so that they do not compete with the measurement. */
  void awaitIdle() throws IOException, InterruptedException {
    for (int i = 0; i < MAX_IDLE_WINDOWS; i++) {
      long before = cpuNanos();
      Thread.sleep(IDLE_WINDOW_MILLIS);
      requireAlive();
      // The launcher first runs other programs, while its own process is idle.
      if (before > IDLE_WINDOW_MILLIS * 1_000_000 && cpuNanos() - before < IDLE_CPU_NANOS) {
        return;
      }
    }
  }

  long cpuNanos() {
    return processes.stream().mapToLong(each -> ProcessMeter.cpuNanos(each.pid())).sum();
  }

  void requireAlive() throws IOException {
    for (ServerProcess process : processes) {
      process.requireAlive();
    }
  }

  /** Returns the end of each process's output. */
  String output() {
    return processes.stream()
        .map(each -> each.name() + ": " + ServerProcess.lastLines(each.log()) + "\n")
        .collect(Collectors.joining());
  }

  /** Kills the first replica with SIGKILL, and starts it again at once, as a supervisor would. */
  void crashFirst() throws IOException {
    processes.get(0).close();
    processes.get(0).start(commands.get(0));
  }

  /** Stops the processes with SIGTERM, and returns the bytes that their closing lines report. */
  long stop() throws IOException {
    processes.forEach(ServerProcess::requestStop);
    long bytes = 0;
    for (ServerProcess process : processes) {
      process.awaitStop();
      Matcher line = CLOSING_LINE.matcher(ServerProcess.lastLines(process.log()));
      if (!line.find()) {
        throw process.failure("has not reported its transfer");
      }
      bytes += Long.parseLong(line.group(1));
    }
    return bytes;
  }

  /** Waits even after Ctrl-C, because a running producer could create its topic again. */
  @Override
  public void close() {
    boolean interrupted = Thread.interrupted();
    processes.forEach(ServerProcess::close);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
