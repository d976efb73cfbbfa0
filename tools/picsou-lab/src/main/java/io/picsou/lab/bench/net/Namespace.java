package io.picsou.lab.bench.net;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A network namespace that a benchmark has created, and the commands that can be run in it. */
final class Namespace {
  /** The number of attempts to kill the namespace's processes before giving up. */
  private static final int KILL_TRIES = 100;

  private static final long KILL_PAUSE_MILLIS = 50;

  private final NetworkTools tools;
  private final String name;

  private Namespace(NetworkTools tools, String name) {
    this.tools = tools;
    this.name = name;
  }

  static Namespace create(NetworkTools tools, NamespaceName name) throws IOException {
    Namespace namespace = new Namespace(tools, name.toString());
    NetworkTools.run(List.of(tools.ip(), "netns", "add", namespace.name), "");
    return namespace;
  }

  static Namespace existing(NetworkTools tools, String name) {
    return new Namespace(tools, name);
  }

  /** Returns the namespaces whose owning process no longer exists. */
  static List<Namespace> orphans(NetworkTools tools) throws IOException {
    List<Namespace> orphans = new ArrayList<>();
    for (String name : names(tools)) {
      var parsed = NamespaceName.parse(name);
      if (parsed.isPresent() && !parsed.get().ownerIsAlive()) {
        orphans.add(new Namespace(tools, name));
      }
    }
    return orphans;
  }

  private static List<String> names(NetworkTools tools) throws IOException {
    String list = NetworkTools.run(List.of(tools.ip(), "netns", "list"), "");
    return list.lines().map(line -> line.split(" ")[0]).toList();
  }

  String name() {
    return name;
  }

  List<String> commandPrefix() {
    return List.of(tools.ip(), "netns", "exec", name);
  }

  /** Runs a batch of {@code ip} commands in the namespace. */
  void ip(List<String> lines) throws IOException {
    NetworkTools.run(List.of(tools.ip(), "-n", name, "-batch", "-"), String.join("\n", lines));
  }

  /** Runs a batch of {@code tc} commands in the namespace. */
  void tc(List<String> lines) throws IOException {
    if (!lines.isEmpty()) {
      NetworkTools.run(List.of(tools.tc(), "-n", name, "-batch", "-"), String.join("\n", lines));
    }
  }

  /** Returns the bytes that the root queue of a device has sent. */
  long sentBytes(String device) throws IOException {
    List<String> command =
        List.of(tools.tc(), "-n", name, "-stats", "-json", "qdisc", "show", "dev", device, "root");
    return new ObjectMapper()
        .readTree(NetworkTools.run(command, ""))
        .requiredAt("/0/bytes")
        .asLong();
  }

  /** Runs a shell script in the namespace, and returns its output. */
  String shell(String script) throws IOException {
    List<String> command = new ArrayList<>(commandPrefix());
    command.addAll(List.of("sh", "-e", "-c", script));
    return NetworkTools.run(command, "");
  }

  /**
   * Kills the namespace's processes, and deletes it with all its devices. It is not an error if
   * another process removes it at the same time.
   */
  void remove() throws IOException {
    try {
      killProcesses();
      NetworkTools.run(List.of(tools.ip(), "netns", "delete", name), "");
    } catch (IOException e) {
      if (names(tools).contains(name)) {
        throw e;
      }
    }
  }

  private void killProcesses() throws IOException {
    List<Long> pids = pids();
    for (int i = 0; !pids.isEmpty(); i++) {
      if (i == KILL_TRIES) {
        throw new IOException(
            "processes %s did not exit, so namespace %s was not removed".formatted(pids, name));
      }
      pids.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
      pause();
      pids = pids();
    }
  }

  private List<Long> pids() throws IOException {
    String pids = NetworkTools.run(List.of(tools.ip(), "netns", "pids", name), "");
    return pids.lines().map(Long::valueOf).toList();
  }

  private static void pause() throws IOException {
    try {
      TimeUnit.MILLISECONDS.sleep(KILL_PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for killed processes");
    }
  }
}
