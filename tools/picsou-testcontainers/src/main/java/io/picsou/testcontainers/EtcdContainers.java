package io.picsou.testcontainers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;

/**
 * An etcd cluster with one container for each member. Other containers in the network reach member
 * i at {@code http://NAMEi:2379}.
 */
public final class EtcdContainers implements Startable {
  /** The default image. */
  public static final String IMAGE = "quay.io/coreos/etcd:v3.5.16";

  private static final int PORT = 2379;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  private final List<RestartableContainer<?>> members = new ArrayList<>();

  /**
   * Describes a cluster; {@link #start} starts it.
   *
   * @param name the prefix of the members' host names: cluster a has a0, a1 and so on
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

  /** If its start fails, the exception has the end of its log. */
  private static final class Member extends RestartableContainer<Member> {
    private final String name;
    private final ContainerLogTail log = new ContainerLogTail();

    Member(String image, String name) {
      super(image);
      this.name = name;
      withLogConsumer(log);
    }

    @Override
    public void start() {
      Diagnosis.run(super::start, () -> Diagnosis.stopped("etcd member " + name, log));
    }
  }

  private static Member member(String image, String name, String token, String peers) {
    return new Member(image, name)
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
        .waitingFor(Wait.forHttp("/health").forPort(PORT).withStartupTimeout(START_TIMEOUT));
  }

  /** Returns the members' containers, for example to customize them before the start. */
  public List<GenericContainer<?>> members() {
    return List.copyOf(members);
  }

  /** Returns the URL at which the test reaches a running member. A restart changes it. */
  public String endpoint(int member) {
    GenericContainer<?> container = members.get(member);
    return "http://" + container.getHost() + ":" + container.getMappedPort(PORT);
  }

  /** Returns the {@link #endpoint} of each running member. */
  public String[] endpoints() {
    return IntStream.range(0, members.size())
        .filter(member -> members.get(member).isRunning())
        .mapToObj(this::endpoint)
        .toArray(String[]::new);
  }

  /** Kills members with SIGKILL. They keep their data. */
  public void kill(int... memberIndexes) {
    for (int member : memberIndexes) {
      members.get(member).kill();
    }
  }

  /**
   * Restarts killed members. If a majority of the cluster is then running, waits until the
   * restarted members serve requests.
   *
   * <p>Docker may give a member the IP address of another killed container. Restart the members of
   * one cluster before you kill members of another, or clients may connect to the wrong cluster.
   */
  public void restart(int... memberIndexes) {
    for (int member : memberIndexes) {
      members.get(member).restart();
    }
    if (endpoints().length > members.size() / 2) {
      for (int member : memberIndexes) {
        await("the restarted etcd member " + member + " is healthy")
            .atMost(START_TIMEOUT)
            .ignoreException(IllegalStateException.class)
            .untilAsserted(() -> etcdctl(members.get(member), "endpoint", "health"));
      }
    }
  }

  /** Writes a key. */
  public void put(String key, String value) {
    etcdctl("put", "--", key, value);
  }

  /** Deletes a key. */
  public void delete(String key) {
    etcdctl("del", "--", key);
  }

  /** Returns the value of a key, or an empty string if the key does not exist. */
  public String get(String key) {
    return etcdctl("get", "--print-value-only", "--", key).stripTrailing();
  }

  /** Returns the current revision of the cluster. */
  public long revision() {
    return range("/").path("header").path("revision").asLong();
  }

  /** Returns all keys and values, with one character for each byte. */
  Map<String, String> content() {
    Map<String, String> content = new HashMap<>();
    for (JsonNode pair : range("", "--prefix").path("kvs")) {
      content.put(decode(pair.path("key")), decode(pair.path("value")));
    }
    return content;
  }

  private static String decode(JsonNode base64) {
    return new String(Base64.getDecoder().decode(base64.asText()), ISO_8859_1);
  }

  private JsonNode range(String... arguments) {
    try {
      return new ObjectMapper().readTree(etcdctl(concat("get", "--write-out=json", arguments)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String[] concat(String first, String second, String[] rest) {
    return Stream.concat(Stream.of(first, second), Stream.of(rest)).toArray(String[]::new);
  }

  /**
   * Runs etcdctl in the first running member, and returns its output.
   *
   * @throws IllegalStateException if the command fails
   */
  public String etcdctl(String... arguments) {
    GenericContainer<?> running =
        members.stream().filter(GenericContainer::isRunning).findFirst().orElseThrow();
    return etcdctl(running, arguments);
  }

  private static String etcdctl(GenericContainer<?> member, String... arguments) {
    String[] command = concat("/usr/local/bin/etcdctl", "--command-timeout=10s", arguments);
    try {
      ExecResult result = member.execInContainer(command);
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
