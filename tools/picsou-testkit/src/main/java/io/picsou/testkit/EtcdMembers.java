package io.picsou.testkit;

import io.picsou.common.local.LocalPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The members of a new etcd cluster. Each has the name of its host, its data in {@code
 * DIRECTORY/NAME}, and its log in {@code DIRECTORY/NAME.log}. Not thread-safe.
 */
public final class EtcdMembers extends Servers {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(120);

  /** The name, the addresses and the data directory of a member. */
  public record Member(String name, String clientUrl, String peerUrl, Path data) {}

  private final Path program;
  private final Path directory;
  private final String scheme;
  private final List<String> flags;
  private final String token = UUID.randomUUID().toString();
  private final List<Member> members = new ArrayList<>();

  /**
   * Describes a cluster without starting it.
   *
   * @param scheme of the client URLs: http or https
   * @param flags further flags of every member
   */
  public EtcdMembers(
      Path program, Path directory, List<Host> hosts, String scheme, List<String> flags) {
    this.program = program;
    this.directory = directory;
    this.scheme = scheme;
    this.flags = flags;
    hosts.forEach(this::add);
  }

  /** Returns the path of the installed etcd, or fails with installation instructions. */
  public static Path program() throws IOException {
    String missing =
        "there is no etcd: run scripts/install.sh etcd, or put etcd 3.4 or newer on PATH";
    return InstalledProgram.search("etcd", "etcd").orElseThrow(() -> new IOException(missing));
  }

  /** Describes one more member. The caller adds it to a running cluster, and starts it. */
  public void add(Host host) {
    String name = host.name();
    String address = "://" + host.address() + ":";
    String clientUrl = scheme + address + LocalPorts.next();
    String peerUrl = "http" + address + LocalPorts.next();
    members.add(new Member(name, clientUrl, peerUrl, directory.resolve(name)));
    processes.add(new ServerProcess("etcd member " + name, host, directory.resolve(name + ".log")));
  }

  /** Kills and forgets the last member. */
  public void removeLast() {
    members.remove(size() - 1);
    processes.remove(size() - 1).close();
  }

  public Member member(int member) {
    return members.get(member);
  }

  /** Returns the client URL of each member. */
  public List<String> endpoints() {
    return members.stream().map(Member::clientUrl).toList();
  }

  /** Returns the token from which etcd derives the cluster ID. */
  public String token() {
    return token;
  }

  /** Returns the flags that identify a member, both to etcd and to {@code snapshot restore}. */
  public List<String> identity(int member, String clusterToken) {
    return List.of(
        "--name=" + member(member).name(),
        "--initial-advertise-peer-urls=" + member(member).peerUrl(),
        "--initial-cluster-token=" + clusterToken,
        members.stream()
            .map(each -> each.name() + "=" + each.peerUrl())
            .collect(Collectors.joining(",", "--initial-cluster=", "")));
  }

  @Override
  public void start(int member) throws IOException {
    start(member, List.of());
  }

  /** Starts a member with more flags, which go before those of every member. */
  public void start(int member, List<String> more) throws IOException {
    List<String> command = new ArrayList<>(List.of("env"));
    // Variables that configure the user's own etcd would conflict with the flags, or add to them.
    System.getenv().keySet().stream()
        .filter(name -> name.startsWith("ETCD_") && !name.equals("ETCD_UNSUPPORTED_ARCH"))
        .forEach(name -> command.addAll(List.of("-u", name)));
    // etcd would send its Raft traffic to an HTTP proxy that the environment names.
    command.addAll(List.of("NO_PROXY=*", program.toString()));
    command.addAll(identity(member, token));
    command.add("--data-dir=" + member(member).data());
    command.add("--listen-client-urls=" + member(member).clientUrl());
    command.add("--advertise-client-urls=" + member(member).clientUrl());
    command.add("--listen-peer-urls=" + member(member).peerUrl());
    command.addAll(more);
    command.addAll(flags);
    process(member).start(command);
  }

  /** Waits until every member reports that it is healthy, which needs a quorum. Not for https. */
  public void awaitReady() throws IOException, InterruptedException {
    awaitHttp(START_TIMEOUT, member -> member(member).clientUrl() + "/health");
  }
}
