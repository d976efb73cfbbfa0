package io.picsou.lab.bench.net;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Finds and runs the commands {@code ip} and {@code tc} of the package iproute2. */
final class NetworkTools {
  private static final long TIMEOUT_SECONDS = 30;

  /** Debian installs {@code tc} in a directory that is only on root's PATH. */
  private static final List<String> SBIN_DIRECTORIES = List.of("/usr/sbin", "/sbin");

  private final String ip;
  private final String tc;

  private NetworkTools(String ip, String tc) {
    this.ip = ip;
    this.tc = tc;
  }

  /**
   * Finds the commands.
   *
   * @throws IOException with instructions if this process cannot shape networks
   */
  static NetworkTools find() throws IOException {
    if (!System.getProperty("os.name").equals("Linux")) {
      throw new IOException("a shaped network needs Linux: it is made of network namespaces");
    }
    if (!Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"))) {
      throw new IOException("a shaped network needs root: run the command with sudo");
    }
    return new NetworkTools(find("ip"), find("tc"));
  }

  private static String find(String command) throws IOException {
    List<String> directories =
        new ArrayList<>(
            List.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)));
    directories.addAll(SBIN_DIRECTORIES);
    for (String directory : directories) {
      Path path = Path.of(directory, command);
      if (path.isAbsolute() && Files.isExecutable(path)) {
        return path.toString();
      }
    }
    throw new IOException(
        "a shaped network needs '%s', which is not here: apt-get install iproute2"
            .formatted(command));
  }

  String ip() {
    return ip;
  }

  String tc() {
    return tc;
  }

  /**
   * Runs a command and returns its standard output.
   *
   * @param input for its standard input
   * @throws IOException with its standard error, if it failed or took longer than 30 s
   */
  static String run(List<String> command, String input) throws IOException {
    Process process = new ProcessBuilder(command).start();
    try {
      CompletableFuture<String> out = readAll(process.inputReader(StandardCharsets.UTF_8));
      CompletableFuture<String> err = readAll(process.errorReader(StandardCharsets.UTF_8));
      try (var stdin = process.outputWriter(StandardCharsets.UTF_8)) {
        stdin.write(input);
      }
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException(
            "'%s' took longer than %s s".formatted(String.join(" ", command), TIMEOUT_SECONDS));
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            "'%s' failed: %s%s"
                .formatted(
                    String.join(" ", command),
                    err.join().strip().replace('\n', ' '),
                    input.isEmpty() ? "" : " (in: " + input.strip().replace("\n", "; ") + ")"));
      }
      return out.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted at '" + String.join(" ", command) + "'");
    } finally {
      process.destroyForcibly();
    }
  }

  private static CompletableFuture<String> readAll(BufferedReader reader) {
    return CompletableFuture.supplyAsync(
        () -> reader.lines().map(line -> line + "\n").collect(Collectors.joining()));
  }
}
