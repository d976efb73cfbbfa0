package io.picsou.testcontainers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.Transferable;

/**
 * A single Kafka broker. Other containers in the network reach it as {@code kafka:9092}, and the
 * test reaches it at {@link #getBootstrapServers}.
 */
public final class BrokerContainer extends GenericContainer<BrokerContainer> {
  private static final int TEST_PORT = 19092;
  private static final String ADDRESS_FILE = "/tmp/advertised-address";

  /**
   * Adds a listener for the test to the configured ones. The broker must advertise its mapped port,
   * which Docker assigns only when the container starts.
   */
  private static final String SCRIPT =
      """
      until [ -s %1$s ]; do sleep 0.1; done
      sed -e '/^listeners=/s|$|,TESTCONTAINERS://:%2$s|' \\
        -e "/^advertised.listeners=/s|\\$|,TESTCONTAINERS://$(cat %1$s)|" \\
        -e '/^listener.security.protocol.map=/s|$|,TESTCONTAINERS:PLAINTEXT|' \\
        /picsou/broker.properties >/tmp/broker.properties
      exec /picsou/broker.sh /tmp/broker.properties
      """
          .formatted(ADDRESS_FILE, TEST_PORT);

  private final ContainerLogTail log = new ContainerLogTail();

  /**
   * Describes a broker; {@link #start} starts it.
   *
   * @param image an image with the layout of {@link ConnectContainer#IMAGE}
   */
  public BrokerContainer(String image, Network network) {
    super(image);
    withNetwork(network);
    withNetworkAliases("kafka");
    withCreateContainerCmdModifier(LoopbackPorts::apply);
    withEnv("KAFKA_HEAP_OPTS", "-Xmx512m");
    Examples.copyServerFile("broker.sh", this);
    Examples.copyServerFile("broker.properties", this);
    withCommand("sh", "-c", SCRIPT);
    withLogConsumer(log);
    waitingFor(
        new ReadyOrExited(
            () -> getLogs().contains("Kafka Server started"), ConnectContainer.START_TIMEOUT));
  }

  /** Returns the value of {@code bootstrap.servers} for the test's own Kafka clients. */
  public String getBootstrapServers() {
    return getHost() + ":" + getMappedPort(TEST_PORT);
  }

  /** Starts the broker. If that fails, the exception has the end of its log. */
  @Override
  public void start() {
    Diagnosis.run(super::start, () -> Diagnosis.stopped("kafka", log));
  }

  /** Returns the end of the log if the broker is not running, and otherwise nothing. */
  String describe() {
    return isRunning() ? "" : Diagnosis.stopped("kafka", log);
  }

  /** Exposes the test's port only now, because {@link #withExposedPorts} replaces all ports. */
  @Override
  protected void configure() {
    addExposedPort(TEST_PORT);
  }

  @Override
  protected void containerIsStarting(InspectContainerResponse container) {
    copyFileToContainer(Transferable.of(getBootstrapServers()), ADDRESS_FILE);
  }
}
