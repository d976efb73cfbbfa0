package io.picsou.rsm.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.local.BoundProcess;
import io.picsou.local.LocalPorts;
import io.picsou.rsm.InstalledProgram;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * A real etcd cluster of local processes, with free ports and its own directory. {@code
 * scripts/install-etcd.sh} installs etcd. The output of member I is in {@code DIRECTORY/mI.log}.
 * The processes exit with this JVM at the latest. Not thread-safe.
 */
public final class EtcdCluster implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  // Real servers on a busy machine need more than Awaitility's default timeout of ten seconds.
  static {
    Awaitility.setDefaultTimeout(START_TIMEOUT);
  }

  private final Path directory;
  private final List<String> flags;
  private final Map<String, String> clientSettings;
  private final String token = UUID.randomUUID().toString();
  private final List<Integer> clientPorts;
  private final List<Integer> peerPorts;
  private Process[] processes;
  private final List<Process> proxies = new ArrayList<>();

  private EtcdCluster(
      Path directory, int members, Map<String, String> clientSettings, List<String> flags) {
    this.directory = directory;
    this.flags = flags;
    this.clientSettings = clientSettings;
    List<Integer> ports = LocalPorts.next(2 * members);
    this.clientPorts = new ArrayList<>(ports.subList(0, members));
    this.peerPorts = new ArrayList<>(ports.subList(members, 2 * members));
    this.processes = new Process[members];
  }

  /**
   * Starts a cluster and waits until it serves.
   *
   * @param directory for data and output; created if missing
   * @param flags further flags of etcd
   */
  public static EtcdCluster start(Path directory, int members, String... flags) {
    return start(directory, members, Map.of(), flags);
  }

  /**
   * Starts a cluster that authenticates its clients.
   *
   * @param clientSettings the {@link EtcdConfig} settings with which an operator connects
   */
  public static EtcdCluster start(
      Path directory, int members, Map<String, String> clientSettings, String... flags) {
    return start(new EtcdCluster(directory, members, clientSettings, List.of(flags)));
  }

  private static EtcdCluster start(EtcdCluster cluster) {
    int members = cluster.size();
    try {
      for (int i = 0; i < members; i++) {
        cluster.launch(i);
      }
      for (int i = 0; i < members; i++) {
        cluster.awaitReady(i);
      }
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  /**
   * Finds one of etcd's programs: in the folder that {@code -Dpicsou.etcd} or {@code PICSOU_ETCD}
   * names, on PATH, or where the install script of this checkout puts it.
   */
  public static Path program(String name) {
    String folder = System.getProperty("picsou.etcd", System.getenv("PICSOU_ETCD"));
    Path chosen = folder == null ? null : Path.of(folder, name);
    return chosen != null && Files.isExecutable(chosen)
        ? chosen
        : InstalledProgram.find("etcd", name);
  }

  public int size() {
    return processes.length;
  }

  /** The client URL of a member. */
  public String endpoint(int member) {
    String scheme = clientSettings.containsKey(EtcdConfig.SSL_CA) ? "https" : "http";
    return scheme + "://127.0.0.1:" + clientPorts.get(member);
  }

  /** A client of a member, with an operator's rights. */
  public EtcdClient client(int member) {
    return new EtcdClient(endpoint(member), clientSettings);
  }

  /** Returns the settings that an operator needs in addition to the endpoint. */
  Map<String, String> clientSettings() {
    return clientSettings;
  }

  /** The client URLs of all members, separated by commas. */
  public String endpoints() {
    return IntStream.range(0, size()).mapToObj(this::endpoint).collect(Collectors.joining(","));
  }

  /**
   * Starts {@code etcd grpc-proxy} in front of all members, and returns its URL when it serves. It
   * runs until the cluster is closed.
   */
  public String startProxy() {
    String address = "127.0.0.1:" + LocalPorts.next(1).get(0);
    Path output = directory.resolve("proxy" + proxies.size() + ".log");
    List<String> command =
        List.of(
            program("etcd").toString(),
            "grpc-proxy",
            "start",
            "--endpoints=" + endpoints(),
            "--listen-addr=" + address,
            // Newer proxies connect to this address themselves, and exit if they cannot.
            "--advertise-client-url=" + address,
            "--data-dir=" + directory.resolve("proxy"));
    try {
      Process proxy = BoundProcess.start(command, output);
      proxies.add(proxy);
      awaitReady("http://" + address, proxy, output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "http://" + address;
  }

  /** Adds a member to the running cluster, and waits until it serves. */
  public void addMember() {
    int member = size();
    clientPorts.add(LocalPorts.next());
    peerPorts.add(LocalPorts.next());
    changeMembers(
        member,
        true,
        () -> Etcdctl.ctl(this, "member", "add", "m" + member, "--peer-urls=" + peerUrl(member)));
    processes = Arrays.copyOf(processes, member + 1);
    Etcdctl.delete(data(member));
    launch(member, "--initial-cluster-state", "existing");
    awaitReady(member);
  }

  /** Removes the last member from the running cluster, and ends its process. */
  public void removeMember() {
    int member = size() - 1;
    String line = memberLine(member);
    changeMembers(
        member,
        false,
        () -> Etcdctl.ctl(this, "member", "remove", line.substring(0, line.indexOf(','))));
    kill(member);
    processes = Arrays.copyOf(processes, member);
    clientPorts.remove(member);
    peerPorts.remove(member);
  }

  /** etcd refuses a change until its members have been connected for some seconds. */
  private void changeMembers(int member, boolean listed, Runnable change) {
    Awaitility.await("a change of member " + member)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptions()
        .until(
            () -> {
              if (memberLine(member).isEmpty() == listed) {
                change.run();
              }
              return true;
            });
  }

  /** Returns a member's line in etcd's list, or an empty string. */
  private String memberLine(int member) {
    return Etcdctl.ctl(this, "member", "list")
        .lines()
        .filter(line -> line.contains(peerUrl(member) + ","))
        .findFirst()
        .orElse("");
  }

  /** Returns the client port of a member. */
  public int port(int member) {
    return clientPorts.get(member);
  }

  /** Suspends a member's process. Its connections stay open. */
  public void pause(int member) {
    signal(member, "STOP");
  }

  /** Resumes a suspended member. */
  public void resume(int member) {
    signal(member, "CONT");
  }

  private void signal(int member, String signal) {
    String pid = Long.toString(processes[member].pid());
    Etcdctl.run(List.of("kill", "-" + signal, pid));
  }

  /**
   * Restores all members from a backup.
   *
   * @param sameId whether the cluster keeps its ID, as one that is restored in place does
   * @param more further flags of {@code snapshot restore}
   */
  public void restore(Path backup, boolean sameId, String... more) {
    killAll();
    String newToken = sameId ? token : UUID.randomUUID().toString();
    int[] members = IntStream.range(0, size()).toArray();
    for (int member : members) {
      kill(member);
      List<String> options = new ArrayList<>(List.of(more));
      options.add("--name=m" + member);
      options.add("--initial-cluster=" + initialCluster());
      options.add("--initial-cluster-token=" + newToken);
      options.add("--initial-advertise-peer-urls=" + peerUrl(member));
      Etcdctl.restore(backup, data(member), options);
    }
    restartAll(members);
  }

  /** Deletes the data of all members, and starts an empty cluster at the same addresses. */
  public void wipe() {
    killAll();
    int[] members = IntStream.range(0, size()).toArray();
    for (int member : members) {
      kill(member);
      Etcdctl.delete(data(member));
    }
    restartAll(members);
  }

  /** Kills a member's process with SIGKILL and waits until it is gone. */
  public void kill(int member) {
    processes[member].destroyForcibly();
    try {
      if (!processes[member].waitFor(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("member " + member + " does not die");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while killing member " + member, e);
    }
  }

  /** Starts a killed member again on its data, and waits until it serves. */
  public void restart(int member) {
    restartAll(member);
  }

  /** Restarts killed members together, because none of them becomes ready without a quorum. */
  public void restartAll(int... members) {
    for (int member : members) {
      if (processes[member].isAlive()) {
        throw new IllegalStateException("member " + member + " is running");
      }
      launch(member);
    }
    for (int member : members) {
      awaitReady(member);
    }
  }

  /** Starts a member's process, with flags that go before the cluster's own. */
  void launch(int member, String... more) {
    List<String> command = new ArrayList<>(List.of(program("etcd").toString()));
    Map<String, String> settings =
        Map.of(
            "--name", "m" + member,
            "--data-dir", data(member).toString(),
            "--listen-client-urls", endpoint(member),
            "--advertise-client-urls", endpoint(member),
            "--listen-peer-urls", peerUrl(member),
            "--initial-advertise-peer-urls", peerUrl(member),
            "--initial-cluster", initialCluster(),
            "--initial-cluster-token", token);
    settings.forEach((flag, value) -> command.addAll(List.of(flag, value)));
    command.addAll(List.of(more));
    command.addAll(flags);
    try {
      Files.createDirectories(directory);
      processes[member] = BoundProcess.start(command, output(member));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path data(int member) {
    return directory.resolve("m" + member);
  }

  private Path output(int member) {
    return directory.resolve("m" + member + ".log");
  }

  String peerUrl(int member) {
    return "http://127.0.0.1:" + peerPorts.get(member);
  }

  private String initialCluster() {
    return IntStream.range(0, size())
        .mapToObj(i -> "m" + i + "=" + peerUrl(i))
        .collect(Collectors.joining(","));
  }

  /** Waits until the member's own process is alive and answers a linearizable read. */
  private void awaitReady(int member) {
    awaitReady(endpoint(member), processes[member], output(member));
  }

  private void awaitReady(String endpoint, Process process, Path output) {
    try (EtcdMember connection = connect(endpoint, clientSettings)) {
      Awaitility.await("etcd at " + endpoint + ", see " + output)
          .atMost(START_TIMEOUT)
          .pollInterval(Duration.ofMillis(20))
          .failFast("died, see " + output, () -> !process.isAlive())
          .until(() -> serves(connection));
    }
  }

  private static boolean serves(EtcdMember connection) {
    try {
      connection.kv().range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("?")).build());
      return true;
    } catch (StatusRuntimeException e) {
      connection.reconnect(e.getStatus());
      // With authentication enabled, a complaint about the missing user also shows that it is
      // ready.
      return e.getStatus().getCode() == Status.Code.INVALID_ARGUMENT;
    }
  }

  static EtcdMember connect(String endpoint, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put(EtcdConfig.ENDPOINTS, endpoint);
    EtcdConfig config = EtcdConfig.of(settings);
    return new EtcdMember(config, config.endpoints().get(0));
  }

  private void killAll() {
    for (Process process : processes) {
      if (process != null) {
        process.destroyForcibly();
      }
    }
  }

  @Override
  public void close() {
    proxies.forEach(Process::destroyForcibly);
    killAll();
    for (int i = 0; i < size(); i++) {
      if (processes[i] != null) {
        kill(i);
      }
    }
  }
}
