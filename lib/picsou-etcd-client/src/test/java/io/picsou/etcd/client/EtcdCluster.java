package io.picsou.etcd.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.testkit.EtcdMembers;
import io.picsou.testkit.Host;
import io.picsou.testkit.InstalledProgram;
import io.picsou.testkit.ServerProcess;
import io.picsou.testkit.Unchecked;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * The {@link EtcdMembers} of a test, with clients and the faults that tests inject. {@code
 * scripts/install.sh etcd} installs etcd. The output of member I is in {@code DIRECTORY/mI.log}.
 * The processes exit with this JVM at the latest. Not thread-safe.
 */
public final class EtcdCluster implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  /**
   * A single member waits for up to an election timeout at each start, and cannot lose its
   * leadership. A test that adds members sets a longer timeout.
   */
  private static final List<String> QUICK_ELECTION =
      List.of("--heartbeat-interval=40", "--election-timeout=200");

  // Real servers on a busy machine need more than Awaitility's default timeout of ten seconds.
  static {
    Awaitility.setDefaultTimeout(START_TIMEOUT);
  }

  private final Path directory;
  private final Map<String, String> clientSettings;
  private final EtcdMembers servers;
  private final List<ServerProcess> proxies = new ArrayList<>();

  /** The duration of an fsync, or null if the members use the machine's own disk. */
  private final Duration fsync;

  private final Map<Integer, SlowDisk> disks = new ConcurrentHashMap<>();

  private EtcdCluster(
      Path directory,
      int members,
      Duration fsync,
      Map<String, String> clientSettings,
      List<String> flags) {
    this.fsync = fsync;
    this.directory = directory;
    this.clientSettings = clientSettings;
    List<Host> hosts = IntStream.range(0, members).mapToObj(EtcdCluster::host).toList();
    String scheme = clientSettings.containsKey(EtcdConfig.SSL_CA) ? "https" : "http";
    this.servers = new EtcdMembers(program("etcd"), directory, hosts, scheme, flags);
  }

  private static Host host(int member) {
    return Host.loopback("m" + member);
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
    return create(directory, members, null, clientSettings, flags);
  }

  /**
   * Starts a cluster in which each member has a {@link SlowDisk} with this duration of an fsync.
   */
  public static EtcdCluster startOnSlowDisks(
      Path directory,
      int members,
      Duration fsync,
      Map<String, String> clientSettings,
      String... flags) {
    return create(directory, members, fsync, clientSettings, flags);
  }

  private static EtcdCluster create(
      Path directory,
      int members,
      Duration fsync,
      Map<String, String> clientSettings,
      String... flags) {
    // etcd takes the last value of a repeated flag.
    List<String> all = new ArrayList<>(members == 1 ? QUICK_ELECTION : List.of());
    all.addAll(List.of(flags));
    EtcdCluster cluster = new EtcdCluster(directory, members, fsync, clientSettings, all);
    try {
      cluster.restartAll(cluster.all());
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
    if (folder == null) {
      return InstalledProgram.find("etcd", name);
    }
    if (!Files.isExecutable(Path.of(folder, "etcd"))
        || Files.isDirectory(Path.of(folder, "etcd"))) {
      throw new IllegalArgumentException(
          "-Dpicsou.etcd or PICSOU_ETCD names '" + folder + "', which is not a folder with etcd");
    }
    // A folder may have only the server, which works with the tools of other releases.
    Path chosen = Path.of(folder, name);
    return Files.isExecutable(chosen) ? chosen : InstalledProgram.find("etcd", name);
  }

  public int size() {
    return servers.size();
  }

  private int[] all() {
    return IntStream.range(0, size()).toArray();
  }

  /** The client URL of a member. */
  public String endpoint(int member) {
    return servers.member(member).clientUrl();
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
    return String.join(",", servers.endpoints());
  }

  /**
   * Starts {@code etcd grpc-proxy} in front of all members, and returns its URL when it serves. It
   * runs until the cluster is closed.
   */
  public String startProxy() {
    String address = "127.0.0.1:" + LocalPorts.next();
    String name = "proxy" + proxies.size();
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
    ServerProcess proxy =
        new ServerProcess(name, Host.loopback(name), directory.resolve(name + ".log"));
    proxies.add(proxy);
    Unchecked.run(() -> proxy.start(command));
    awaitReady("http://" + address, proxy);
    return "http://" + address;
  }

  /** Adds a member to the running cluster, and waits until it serves. */
  public void addMember() {
    int member = size();
    servers.add(host(member));
    changeMembers(
        member,
        true,
        () -> Etcdctl.ctl(this, "member", "add", "m" + member, "--peer-urls=" + peerUrl(member)));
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
    servers.removeLast();
  }

  /** etcd refuses a change until its members have been connected for some seconds. */
  private void changeMembers(int member, boolean listed, Runnable change) {
    Awaitility.await("a change of member " + member)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptions()
        .until(() -> {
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

  /** Makes a member the leader. */
  public void moveLeaderTo(int member) {
    String line = memberLine(member);
    String id = line.substring(0, line.indexOf(','));
    Awaitility.await("the leader moves")
        .ignoreExceptions()
        .untilAsserted(() -> Etcdctl.ctl(this, "--endpoints=" + endpoints(), "move-leader", id));
  }

  /** Returns the client port of a member. */
  public int port(int member) {
    return URI.create(endpoint(member)).getPort();
  }

  /** Returns the disk of a member, in a cluster that was started on slow disks. */
  public SlowDisk disk(int member) {
    Objects.requireNonNull(fsync, "the cluster has no slow disks");
    return disks.computeIfAbsent(member, each -> new SlowDisk(fsync));
  }

  private void runOnDisk(int member, Unchecked.Action action) {
    if (fsync == null) {
      Unchecked.run(action);
    } else {
      disk(member).run(action);
    }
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
    String pid = Long.toString(servers.process(member).pid());
    Etcdctl.run(List.of("kill", "-" + signal, pid));
  }

  /**
   * Restores all members from a backup.
   *
   * @param sameId whether the cluster keeps its ID, as one that is restored in place does
   * @param more further flags of {@code snapshot restore}
   */
  public void restore(Path backup, boolean sameId, String... more) {
    servers.close();
    String token = sameId ? servers.token() : UUID.randomUUID().toString();
    // Members have their own machines in production, so they are restored at the same time.
    List<CompletableFuture<Void>> restores = new ArrayList<>();
    for (int member : all()) {
      List<String> options = new ArrayList<>(List.of(more));
      options.addAll(servers.identity(member, token));
      Runnable restore =
          () -> runOnDisk(member, () -> Etcdctl.restore(backup, data(member), options));
      restores.add(CompletableFuture.runAsync(restore, work -> new Thread(work).start()));
    }
    restores.forEach(CompletableFuture::join);
    restartAll(all());
  }

  /** Returns the flags with which an operator restores a member, without a cluster token. */
  public List<String> restoreFlags(int member) {
    List<String> flags = new ArrayList<>(servers.identity(member, ""));
    flags.remove("--initial-cluster-token=");
    flags.add("--data-dir=" + data(member));
    return flags;
  }

  /** Deletes the data of all members, and starts an empty cluster at the same addresses. */
  public void wipe() {
    servers.close();
    for (int member : all()) {
      Etcdctl.delete(data(member));
    }
    restartAll(all());
  }

  /** Starts a killed member as a cluster of its own, which keeps the data and the cluster ID. */
  public void forceNewCluster(int member) {
    // The other members would shut down if they could reach it, and learned of their removal.
    launch(
        member, "--force-new-cluster", "--listen-peer-urls=http://127.0.0.1:" + LocalPorts.next());
    awaitReady(member);
  }

  /** Kills a member's process with SIGKILL and waits until it is gone. */
  public void kill(int member) {
    servers.process(member).close();
  }

  /** Starts a killed member again on its data, and waits until it serves. */
  public void restart(int member) {
    restartAll(member);
  }

  /** Restarts killed members together, because none of them becomes ready without a quorum. */
  public void restartAll(int... members) {
    for (int member : members) {
      launch(member);
    }
    for (int member : members) {
      awaitReady(member);
    }
  }

  /** Starts a member's process, with flags that go before the cluster's own. */
  public void launch(int member, String... more) {
    runOnDisk(member, () -> servers.start(member, List.of(more)));
  }

  private Path data(int member) {
    return servers.member(member).data();
  }

  public String peerUrl(int member) {
    return servers.member(member).peerUrl();
  }

  private void awaitReady(int member) {
    awaitReady(endpoint(member), servers.process(member));
  }

  /** Waits for a linearizable read with an operator's settings. Other members may be down. */
  private void awaitReady(String endpoint, ServerProcess process) {
    try (EtcdMember connection = connect(endpoint, clientSettings)) {
      Unchecked.run(() -> process.await(START_TIMEOUT, () -> serves(connection)));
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

  @Override
  public void close() {
    proxies.forEach(ServerProcess::close);
    servers.close();
    disks.values().forEach(SlowDisk::close);
    disks.clear();
  }
}
