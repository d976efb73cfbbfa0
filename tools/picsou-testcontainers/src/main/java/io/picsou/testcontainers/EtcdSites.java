package io.picsou.testcontainers;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.awaitility.core.ConditionTimeoutException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;

/**
 * The servers of two sides, a and b. Each side has an etcd cluster of three members and a Connect
 * worker, and both share one Kafka broker. {@link EtcdPair} and {@link EtcdLink} add replication.
 * Not thread-safe.
 *
 * <p>The environment variables {@code ETCD_IMAGE} and {@code KAFKA_IMAGE} replace the default
 * images.
 */
public abstract sealed class EtcdSites<S extends EtcdSites<S>> implements Startable
    permits EtcdLink, EtcdPair {
  static final int MEMBERS = 3;
  static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** Picsou keeps its checkpoints and role records under this prefix. They differ by cluster. */
  private static final String OWN_PREFIX = "picsou/";

  private final ConnectSites sites;
  private String etcdImage = System.getenv().getOrDefault("ETCD_IMAGE", EtcdContainers.IMAGE);
  private EtcdContainers a;
  private EtcdContainers b;

  EtcdSites(List<Path> plugins) {
    sites = new ConnectSites(plugins);
  }

  abstract S self();

  /** Registers the connectors, and returns when they run. */
  abstract void startReplication();

  /** Returns the containers to start in addition to the servers. */
  List<GenericContainer<?>> tools(String javaImage, Network serversNetwork) {
    return List.of();
  }

  /** Replaces the default images. */
  public S withImages(String etcd, String kafkaAndConnect) {
    etcdImage = etcd;
    sites.setImage(kafkaAndConnect);
    return self();
  }

  /** Runs the containers in the given network. The caller remains responsible for closing it. */
  public S withNetwork(Network network) {
    sites.setNetwork(network);
    return self();
  }

  /** Customizes each container before it starts, for example with labels or log consumers. */
  public S withChanges(Consumer<GenericContainer<?>> customizer) {
    sites.setCustomizer(customizer);
    return self();
  }

  /** Returns the etcd cluster of side a, which is the source at the start. */
  public EtcdContainers a() {
    return a;
  }

  /** Returns the etcd cluster of side b, which is the target at the start. */
  public EtcdContainers b() {
    return b;
  }

  /** Returns the Connect worker of side a. */
  public ConnectContainer workerA() {
    return sites.workerA();
  }

  /** Returns the Connect worker of side b. */
  public ConnectContainer workerB() {
    return sites.workerB();
  }

  /** Returns the value of {@code bootstrap.servers} for the test's own Kafka clients. */
  public String getBootstrapServers() {
    return sites.broker().getBootstrapServers();
  }

  /**
   * Starts the servers, unless they run already, and then starts replication from a to b. If that
   * fails, the exception has the states of the tasks and the last errors of the workers.
   */
  @Override
  public void start() {
    startServers();
    Diagnosis.run(this::startReplication, this::describe);
  }

  /**
   * Starts only the servers, unless they run already, so that a test can write keys before
   * replication begins.
   */
  public void startServers() {
    if (sites.isStarted()) {
      return;
    }
    a = new EtcdContainers(etcdImage, sites.network(), "a", MEMBERS);
    b = new EtcdContainers(etcdImage, sites.network(), "b", MEMBERS);
    List<GenericContainer<?>> others = new ArrayList<>(tools(sites.image(), sites.network()));
    others.addAll(a.members());
    others.addAll(b.members());
    sites.start(others, worker -> {});
  }

  void requireStarted() {
    sites.requireStarted();
  }

  /** Returns the states of all tasks, and the last errors of both workers. */
  String describe() {
    return sites.describe();
  }

  /**
   * Cuts the network between the senders and the receivers, without closing their connections. Each
   * worker still reaches Kafka and etcd, and the test still reaches all servers.
   *
   * <p>The cut affects the host names {@code link-a} and {@code link-b}. Connectors that a test
   * registers itself must use these names for their receivers, and must listen on 0.0.0.0.
   */
  public void cutNetwork() {
    sites.linkNetwork().disconnect();
  }

  /** Restores the network after {@link #cutNetwork}. Replication then resumes by itself. */
  public void healNetwork() {
    sites.linkNetwork().connect();
  }

  /**
   * Waits until both clusters have the same keys and values, apart from Picsou's own keys. Stop
   * writing before you call it.
   *
   * @throws ConditionTimeoutException if they still differ after the timeout. The message names the
   *     keys, and has the states of the tasks and the last errors of the workers.
   */
  public void awaitSameKeys(Duration timeout) {
    requireStarted();
    Diagnosis.run(
        () ->
            await("the keys that differ between a and b")
                .atMost(timeout)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .pollInSameThread()
                .until(this::differingKeys, Set::isEmpty),
        this::describe);
  }

  private Set<String> differingKeys() {
    Map<String, String> inA = a.content();
    Map<String, String> inB = b.content();
    Set<String> keys = new TreeSet<>(inA.keySet());
    keys.addAll(inB.keySet());
    keys.removeIf(key -> key.startsWith(OWN_PREFIX) || Objects.equals(inA.get(key), inB.get(key)));
    return keys;
  }

  /** Removes all containers with their data. */
  @Override
  public void stop() {
    sites.stop();
  }
}
