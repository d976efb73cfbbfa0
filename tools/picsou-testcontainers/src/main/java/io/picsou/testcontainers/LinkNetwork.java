package io.picsou.testcontainers;

import com.github.dockerjava.api.model.ContainerNetwork;
import java.util.Map;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;

/**
 * A second Docker network, which carries only the traffic between senders and receivers. Senders
 * know the receivers by host names that exist only in this network. Disconnecting the workers from
 * it therefore interrupts the link, while each worker still reaches Kafka and etcd.
 */
final class LinkNetwork implements AutoCloseable {
  private final Network network;
  private final GenericContainer<?> workerA;
  private final GenericContainer<?> workerB;
  private boolean connected;

  LinkNetwork(GenericContainer<?> workerA, GenericContainer<?> workerB) {
    this.workerA = workerA;
    this.workerB = workerB;
    // An internal network never becomes a container's default route, so joining or leaving it does
    // not change the container's mapped ports. The labels let users clean it up with the workers.
    Map<String, String> labels = Map.copyOf(workerA.getLabels());
    network =
        Network.builder()
            .createNetworkCmdModifier(create -> create.withInternal(true).withLabels(labels))
            .build();
  }

  /** Returns the host name of a side's worker in this network. */
  static String host(String side) {
    return "link-" + side;
  }

  boolean isConnected() {
    return connected;
  }

  /** Connects both workers, unless they are connected already. */
  void connect() {
    if (!connected) {
      connect(workerA, "a");
      connect(workerB, "b");
      connected = true;
    }
  }

  private void connect(GenericContainer<?> worker, String side) {
    worker
        .getDockerClient()
        .connectToNetworkCmd()
        .withNetworkId(network.getId())
        .withContainerId(worker.getContainerId())
        .withContainerNetwork(new ContainerNetwork().withAliases(host(side)))
        .exec();
  }

  /**
   * Disconnects both workers, unless they are disconnected already. If one stayed connected, the
   * other could still reach its address through the Docker host.
   */
  void disconnect() {
    if (connected) {
      disconnect(workerA);
      disconnect(workerB);
      connected = false;
    }
  }

  private void disconnect(GenericContainer<?> worker) {
    worker
        .getDockerClient()
        .disconnectFromNetworkCmd()
        .withNetworkId(network.getId())
        .withContainerId(worker.getContainerId())
        .exec();
  }

  @Override
  public void close() {
    network.close();
  }
}
