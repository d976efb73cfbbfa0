package io.picsou.lab.demo;

import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@code picsou run} process of one replica. It exits when this process does, for any reason.
 */
final class ReplicaProcess implements AutoCloseable {
  /** The file that receives its standard output and standard error. */
  static final String OUTPUT = "output";

  private final ServerProcess server;
  private final Process process;
  private volatile boolean killed;

  private ReplicaProcess(ServerProcess server, Process process) {
    this.server = server;
    this.process = process;
  }

  /**
   * Starts the process.
   *
   * @param main the {@code picsou} command
   * @param files of the replica; relative paths start at their directory
   */
  static ReplicaProcess start(String name, Class<?> main, ReplicaFiles files) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("run", "--until-eof", "--until-failure"));
    arguments.addAll(ReplicaFiles.arguments());
    List<String> command = Jvm.withOwnClassPath(Jvm.SMALL).command(main.getName(), arguments);
    Path output = files.directory().resolve(OUTPUT);
    ServerProcess server = new ServerProcess(name, Host.loopback(name), output);
    ProcessBuilder program =
        new ProcessBuilder(command)
            .directory(files.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    return new ReplicaProcess(server, server.startWithInput(program));
  }

  String name() {
    return server.name();
  }

  long pid() {
    return process.pid();
  }

  boolean killed() {
    return killed;
  }

  /** Kills the process with SIGKILL. */
  void kill() {
    killed = true;
    server.close();
  }

  /** Throws a {@link DemoFailure} if the process has exited without being killed. */
  void check() {
    if (!killed && !process.isAlive()) {
      throw new DemoFailure(
          "%s exited unexpectedly with exit code %s: %s"
              .formatted(name(), process.exitValue(), ServerProcess.lastLines(server.log())));
    }
  }

  /** Sends SIGTERM without waiting. Call {@link #close} next. */
  void requestStop() {
    server.requestStop();
  }

  /** Waits for the shutdown that {@link #requestStop} began, and kills the process if it hangs. */
  @Override
  public void close() {
    server.awaitStop();
  }
}
