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
    return !containers.isEmpty();
  }

  /**
   * Starts the broker and the workers, together with a fixture's own containers.
   *
   * @param workerSetup prepares each worker before the user's customizer does
   */
  void start(List<GenericContainer<?>> others, Consumer<ConnectContainer> workerSetup) {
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

  BrokerContainer broker() {
    return broker;
  }

  ConnectContainer workerA() {
    return workerA;
  }

  ConnectContainer workerB() {
    return workerB;
  }

  LinkNetwork linkNetwork() {
    return linkNetwork;
  }

  /** Returns the states of all tasks, and the last errors of both workers. */
  String describe() {
    boolean isCut = linkNetwork != null && !linkNetwork.isConnected();
    return (isCut ? "The network between a and b is cut.\n" : "")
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
