package io.picsou.testcontainers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startables;

/**
 * What every fixture has: a Connect worker for each of the sides a and b, one broker for both, and
 * the network between their senders and receivers. Not thread-safe.
 */
final class ConnectSites {
  private final List<Path> plugins;
  private final List<GenericContainer<?>> containers = new ArrayList<>();
  private String image = System.getenv().getOrDefault("KAFKA_IMAGE", ConnectContainer.IMAGE);
  private Consumer<GenericContainer<?>> customizer = container -> {};
  private Network callersNetwork;
  private Network ownNetwork;
  private LinkNetwork linkNetwork;
  private BrokerContainer broker;
  private ConnectContainer workerA;
  private ConnectContainer workerB;

  ConnectSites(List<Path> plugins) {
    this.plugins = List.copyOf(plugins);
  }

  void setImage(String image) {
    this.image = image;
  }

  void setNetwork(Network network) {
    callersNetwork = network;
  }

  void setCustomizer(Consumer<GenericContainer<?>> customizer) {
    this.customizer = customizer;
  }

  String image() {
    return image;
  }

  Network network() {
    if (callersNetwork == null && ownNetwork == null) {
      ownNetwork = Network.newNetwork();
    }
    return callersNetwork == null ? ownNetwork : callersNetwork;
  }

  boolean isStarted() {
    return linkNetwork != null;
  }

  /**
   * Starts the broker and the workers, together with a fixture's own containers.
   *
   * @param workerSetup prepares each worker before the user's customizer does
   */
  void start(List<GenericContainer<?>> others, Consumer<ConnectContainer> workerSetup) {
    if (!containers.isEmpty()) {
      throw new IllegalStateException("An earlier start has failed. Call stop() before a retry.");
    }
    broker = new BrokerContainer(image, network());
    workerA = new ConnectContainer(image, network(), "a", plugins).dependsOn(broker);
    workerB = new ConnectContainer(image, network(), "b", plugins).dependsOn(broker);
    List.of(workerA, workerB).forEach(workerSetup);
    containers.addAll(List.of(workerA, workerB, broker));
    containers.addAll(others);
    containers.forEach(customizer);
    Startables.deepStart(containers).join();
    linkNetwork = new LinkNetwork(workerA, workerB);
    linkNetwork.connect();
  }

  void requireStarted() {
    if (!isStarted()) {
      throw new IllegalStateException("The servers are not running. Call start() first.");
    }
  }

  BrokerContainer broker() {
    requireStarted();
    return broker;
  }

  ConnectContainer workerA() {
    return workerA;
  }

  ConnectContainer workerB() {
    return workerB;
  }

  LinkNetwork linkNetwork() {
    requireStarted();
    return linkNetwork;
  }

  /**
   * Returns the states of all tasks, the last errors of both workers, and whether the broker has
   * exited.
   */
  String describe() {
    boolean isCut = linkNetwork != null && !linkNetwork.isConnected();
    return (isCut ? "The network between a and b is cut.\n" : "")
        + broker.describe()
        + workerA.describe()
        + workerB.describe();
  }

  /** Removes all containers with their data. */
  void stop() {
    containers.forEach(GenericContainer::stop);
    containers.clear();
    if (linkNetwork != null) {
      linkNetwork.close();
      linkNetwork = null;
    }
    if (ownNetwork != null) {
      ownNetwork.close();
      ownNetwork = null;
    }
  }
}
