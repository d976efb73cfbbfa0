package io.picsou.it.connectors;

import io.picsou.common.local.LocalPorts;
import io.picsou.testkit.Host;
import io.picsou.testkit.InstalledProgram;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A PostgreSQL server on the loopback address, which trusts all users. */
final class PostgresProcess implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** PostgreSQL refuses to run as root. */
  private static final boolean ROOT = System.getProperty("user.name").equals("root");

  private final int port = LocalPorts.next();
  private final Path logs;
  private final ServerProcess server;

  /**
   * Starts the server, and waits until it accepts connections.
   *
   * @param data an empty directory whose parents all users may enter
   */
  PostgresProcess(Path data, Path logs) throws IOException, InterruptedException {
    this.logs = logs;
    if (ROOT) {
      Files.setOwner(
          data,
          data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    }
    server =
        new ServerProcess("PostgreSQL", Host.loopback("postgres"), logs.resolve("postgres.log"));
    server.run(
        unprivileged(
            "initdb", "--no-sync", "--no-locale", "-Atrust", "-Upostgres", "-EUTF8", "-D" + data),
        TIMEOUT);
    // The tests kill the server, which would leave POSIX shared memory behind.
    server.start(
        unprivileged(
            "postgres",
            "-F",
            "-h127.0.0.1",
            "-p" + port,
            "-D" + data,
            "-k" + data,
            "--dynamic_shared_memory_type=mmap"));
    server.await(
        TIMEOUT, () -> Files.readString(server.log()).contains("ready to accept connections"));
  }

  private static List<String> unprivileged(String name, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (ROOT) {
      command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"));
    }
    command.add(InstalledProgram.find("postgresql", name).toRealPath().toString());
    command.addAll(List.of(arguments));
    return command;
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  /** Runs a statement in the database with the user's name, and returns its rows. */
  List<String> query(String user, String statement) throws IOException, InterruptedException {
    Path output = Files.writeString(logs.resolve("psql.log"), "");
    String psql = InstalledProgram.find("postgresql", "psql").toString();
    try (ServerProcess client = new ServerProcess("psql", server.host(), output)) {
      client.run(
          List.of(psql, "-h127.0.0.1", "-p" + port, "-U" + user, "-XAtc", statement), TIMEOUT);
    }
    return Files.readAllLines(output);
  }

  @Override
  public void close() {
    server.close();
  }
}
