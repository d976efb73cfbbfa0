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
import org.testcontainers.lifecycle.Startables;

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

  private final List<Path> plugins;
  private final List<GenericContainer<?>> containers = new ArrayList<>();
  private String etcdImage = System.getenv().getOrDefault("ETCD_IMAGE", EtcdContainers.IMAGE);
  private String kafkaImage = System.getenv().getOrDefault("KAFKA_IMAGE", ConnectContainer.IMAGE);
  private Consumer<GenericContainer<?>> customizer = container -> {};
  private Network callersNetwork;
  private Network network;
  private LinkNetwork linkNetwork;
  private EtcdContainers a;
  private EtcdContainers b;
  private ConnectContainer workerA;
  private ConnectContainer workerB;

  EtcdSites(List<Path> plugins) {
    this.plugins = List.copyOf(plugins);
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
    kafkaImage = kafkaAndConnect;
    return self();
  }

  /** Runs the containers in the given network. The caller remains responsible for closing it. */
  public S withNetwork(Network network) {
    callersNetwork = network;
    return self();
  }

  /** Customizes each container before it starts, for example with labels or log consumers. */
  public S withChanges(Consumer<GenericContainer<?>> customizer) {
    this.customizer = customizer;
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
    return workerA;
  }

  /** Returns the Connect worker of side b. */
  public ConnectContainer workerB() {
    return workerB;
  }

  /** Starts the servers, unless they run already, and then starts replication from a to b. */
  @Override
  public void start() {
    if (containers.isEmpty()) {
      startServers();
    }
    startReplication();
  }

  /** Starts only the servers, so that a test can write keys before replication begins. */
  public void startServers() {
    network = callersNetwork == null ? Network.newNetwork() : callersNetwork;
    a = new EtcdContainers(etcdImage, network, "a", MEMBERS);
    b = new EtcdContainers(etcdImage, network, "b", MEMBERS);
    GenericContainer<?> kafka = ConnectContainer.broker(kafkaImage, network);
    workerA = new ConnectContainer(kafkaImage, network, "a", plugins).dependsOn(kafka);
    workerB = new ConnectContainer(kafkaImage, network, "b", plugins).dependsOn(kafka);
    containers.addAll(tools(kafkaImage, network));
    containers.addAll(List.of(workerA, workerB, kafka));
    containers.addAll(a.members());
    containers.addAll(b.members());
    containers.forEach(customizer);
    Startables.deepStart(containers).join();
    linkNetwork = new LinkNetwork(workerA, workerB);
    linkNetwork.connect();
  }

  /**
   * Cuts the network between the senders and the receivers, without closing their connections. Each
   * worker still reaches Kafka and etcd, and the test still reaches all servers.
   *
   * <p>The cut affects the host names {@code link-a} and {@code link-b}. Connectors that a test
   * registers itself must use these names for their receivers, and must listen on 0.0.0.0.
   */
  public void cutNetwork() {
    linkNetwork.disconnect();
  }

  /** Restores the network after {@link #cutNetwork}. Replication then resumes by itself. */
  public void healNetwork() {
    linkNetwork.connect();
  }

  /**
   * Waits until both clusters have the same keys and values, apart from Picsou's own keys. Stop
   * writing before you call it.
   *
   * @throws ConditionTimeoutException if they still differ after the timeout. The message names the
   *     keys.
   */
  public void awaitSameKeys(Duration timeout) {
    await("the keys that differ between a and b")
        .atMost(timeout)
        .pollDelay(Duration.ZERO)
        .pollInterval(POLL_INTERVAL)
        .pollInSameThread()
        .until(this::differingKeys, Set::isEmpty);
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
    containers.forEach(GenericContainer::stop);
    containers.clear();
    if (linkNetwork != null) {
      linkNetwork.close();
    }
    if (callersNetwork == null && network != null) {
      network.close();
    }
  }
}
