package io.picsou.bench.etcd;

import io.picsou.bench.net.Host;
import io.picsou.local.BoundProcess;
import io.picsou.local.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A new etcd cluster on this machine, with one process for each member. The members exit when the
 * cluster is closed, and also when this process exits in any way. Not thread-safe.
 */
public final class LocalEtcd implements AutoCloseable {
  private static final long START_TIMEOUT_SECONDS = 120;
  private static final long KILL_TIMEOUT_SECONDS = 10;
  private static final long POLL_MILLIS = 50;
  private static final int OUTPUT_LINES = 5;

  /**
   * The timeouts are long so that a member that waits for a CPU does not cause an election. The
   * quota is large because the history is never compacted.
   */
  private static final Map<String, String> FLAGS =
      Map.of(
          "--heartbeat-interval", "500",
          "--election-timeout", "5000",
          "--quota-backend-bytes", String.valueOf(8L << 30),
          "--logger", "zap",
          "--log-level", "error");

  private record Member(Host host, String clientUrl, String peerUrl) {
    String name() {
      return host.name();
    }
  }

  private final Path directory;
  private final List<Member> members;
  private final List<Process> processes = new ArrayList<>();

  private LocalEtcd(Path directory, List<Host> hosts) {
    this.directory = directory;
    this.members =
        hosts.stream().map(host -> new Member(host, newUrl(host), newUrl(host))).toList();
  }

  private static String newUrl(Host host) {
    return "http://" + host.address() + ":" + LocalPorts.next();
  }

  /**
   * Starts the processes; {@link #awaitReady} waits for them.
   *
   * @param hosts one for each member, which is named after it
   * @param directory for the members' data and output; made if it is not there
   * @throws IOException if etcd is not installed or cannot be started; no process is left running
   *     then
   */
  public static LocalEtcd start(Path directory, List<Host> hosts) throws IOException {
    Path program = EtcdBinary.find();
    Files.createDirectories(directory);
    LocalEtcd etcd = new LocalEtcd(directory, hosts);
    try {
      String token = UUID.randomUUID().toString();
      for (Member member : etcd.members) {
        etcd.processes.add(
            BoundProcess.start(etcd.command(program, member, token), etcd.output(member)));
      }
      return etcd;
    } catch (IOException | RuntimeException e) {
      etcd.close();
      throw e;
    }
  }

  private List<String> command(Path program, Member member, String token) {
    Map<String, String> flags = new TreeMap<>(FLAGS);
    flags.put("--name", member.name());
    flags.put("--data-dir", directory.resolve(member.name()).toString());
    flags.put("--listen-client-urls", member.clientUrl());
    flags.put("--advertise-client-urls", member.clientUrl());
    flags.put("--listen-peer-urls", member.peerUrl());
    flags.put("--initial-advertise-peer-urls", member.peerUrl());
    flags.put("--initial-cluster-token", token);
    flags.put(
        "--initial-cluster",
        members.stream()
            .map(each -> each.name() + "=" + each.peerUrl())
            .collect(Collectors.joining(",")));
    List<String> command = new ArrayList<>(member.host().commandPrefix());
    // etcd would send its Raft traffic to an HTTP proxy that the environment names.
    command.addAll(List.of("env", "NO_PROXY=*", program.toString()));
    flags.forEach((flag, value) -> command.addAll(List.of(flag, value)));
    return command;
  }

  private Path output(Member member) {
    return directory.resolve(member.name() + ".output");
  }

  /**
   * Waits until every member serves.
   *
   * @throws IOException if a member has exited, or the timeout has expired
   */
  public void awaitReady() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
    for (Member member : members) {
      try (EtcdClient client = new EtcdClient(member.clientUrl())) {
        while (!client.serves()) {
          requireAlive();
          if (System.nanoTime() > deadline) {
            throw new IOException(
                "etcd member %s is not ready after %d s: %s"
                    .formatted(member.name(), START_TIMEOUT_SECONDS, lastOutput(member)));
          }
          Thread.sleep(POLL_MILLIS);
        }
      }
    }
  }

  /** Throws an exception with the end of a member's log if that member has exited. */
  public void requireAlive() throws IOException {
    for (int i = 0; i < processes.size(); i++) {
      if (!processes.get(i).isAlive()) {
        Member member = members.get(i);
        throw new IOException(
            "etcd member %s has exited: %s".formatted(member.name(), lastOutput(member)));
      }
    }
  }

  private String lastOutput(Member member) throws IOException {
    List<String> lines = Files.readAllLines(output(member));
    return String.join(
        " | ", lines.subList(Math.max(0, lines.size() - OUTPUT_LINES), lines.size()));
  }

  /** Returns the client URL of each member. */
  public List<String> endpoints() {
    return members.stream().map(Member::clientUrl).toList();
  }

  /** Returns the process IDs of the members, for measuring their CPU time and memory. */
  public List<Long> pids() {
    return processes.stream().map(Process::pid).toList();
  }

  /** Kills the members, because their data is no longer needed. */
  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
    try {
      for (Process process : processes) {
        process.waitFor(KILL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
