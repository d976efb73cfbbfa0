package io.picsou.testcontainers;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;

/**
 * An etcd cluster, one container for each member. Within its network, member i is at {@code
 * http://NAMEi:2379}.
 */
public final class EtcdContainers implements Startable {
  /** The public image. */
  public static final String IMAGE = "quay.io/coreos/etcd:v3.5.16";

  private static final int PORT = 2379;
  private static final Duration START = Duration.ofMinutes(3);

  private final List<GenericContainer<?>> members = new ArrayList<>();

  /**
   * Describes a cluster; {@link #start} starts it.
   *
   * @param name names the members: a has a0, a1 and so on
   */
  public EtcdContainers(String image, Network network, String name, int size) {
    String peers =
        IntStream.range(0, size)
            .mapToObj(i -> name + i + "=http://" + name + i + ":2380")
            .collect(Collectors.joining(","));
    for (int i = 0; i < size; i++) {
      members.add(member(image, name + i, name, peers).withNetwork(network));
    }
  }

  private static GenericContainer<?> member(String image, String name, String token, String peers) {
    return new GenericContainer<>(image)
        .withNetworkAliases(name)
        .withEnv("ETCDCTL_API", "3")
        .withEnv("ETCD_NAME", name)
        .withEnv("ETCD_DATA_DIR", "/tmp/etcd")
        .withEnv("ETCD_INITIAL_CLUSTER", peers)
        .withEnv("ETCD_INITIAL_CLUSTER_TOKEN", token)
        .withEnv("ETCD_LISTEN_CLIENT_URLS", "http://0.0.0.0:" + PORT)
        .withEnv("ETCD_LISTEN_PEER_URLS", "http://0.0.0.0:2380")
        .withEnv("ETCD_ADVERTISE_CLIENT_URLS", "http://" + name + ":" + PORT)
        .withEnv("ETCD_INITIAL_ADVERTISE_PEER_URLS", "http://" + name + ":2380")
        .withCommand("/usr/local/bin/etcd")
        .withExposedPorts(PORT)
        .waitingFor(Wait.forHttp("/health").forPort(PORT).withStartupTimeout(START));
  }

  /** The containers, to be changed before the start or to be stopped one by one. */
  public List<GenericContainer<?>> members() {
    return List.copyOf(members);
  }

  /** Where a client outside of the containers reaches a member. */
  public String endpoint(int member) {
    GenericContainer<?> container = members.get(member);
    return "http://" + container.getHost() + ":" + container.getMappedPort(PORT);
  }

  /** Writes a key. */
  public void put(String key, String value) {
    etcdctl("put", "--", key, value);
  }

  /** Deletes a key. */
  public void delete(String key) {
    etcdctl("del", "--", key);
  }

  /** The value of a key, or an empty text if there is none. */
  public String get(String key) {
    return etcdctl("get", "--print-value-only", "--", key).stripTrailing();
  }

  /** The number of the last change. */
  public long revision() {
    try {
      String answer = etcdctl("get", "--write-out=json", "/");
      return new ObjectMapper().readTree(answer).path("header").path("revision").asLong();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs etcdctl in the first member that runs, and returns what it printed.
   *
   * @throws IllegalStateException if it failed
   */
  public String etcdctl(String... arguments) {
    String[] command = new String[arguments.length + 2];
    command[0] = "/usr/local/bin/etcdctl";
    command[1] = "--command-timeout=10s";
    System.arraycopy(arguments, 0, command, 2, arguments.length);
    GenericContainer<?> running =
        members.stream().filter(GenericContainer::isRunning).findFirst().orElseThrow();
    try {
      ExecResult result = running.execInContainer(command);
      if (result.getExitCode() != 0) {
        throw new IllegalStateException(String.join(" ", command) + ": " + result);
      }
      return result.getStdout();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void start() {
    Startables.deepStart(members).join();
  }

  @Override
  public void stop() {
    members.forEach(GenericContainer::stop);
  }
}
