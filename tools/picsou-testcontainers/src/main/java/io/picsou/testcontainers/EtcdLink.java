package io.picsou.testcontainers;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;

/**
 * Replication from etcd cluster a to etcd cluster b by the connectors of the project's examples.
 * {@link #start} returns when all connectors run. It needs only the plugins; for a failover, use
 * {@link EtcdPair}.
 *
 * <pre>{@code
 * try (EtcdLink link = new EtcdLink(List.of(sourcePlugin, sinkPlugin))) {
 *   link.start();
 *   link.a().put("greeting", "hello");
 *   link.awaitEverywhere(Duration.ofMinutes(1));
 *   assertEquals("hello", link.b().get("greeting"));
 * }
 * }</pre>
 */
public final class EtcdLink extends EtcdSites<EtcdLink> {
  private static final List<String> CONNECTORS_OF_A = List.of("etcd-source", "picsou-sink");
  private static final List<String> CONNECTORS_OF_B = List.of("picsou-source", "etcd-sink");

  /**
   * Describes a link; {@link #start} starts it.
   *
   * @param plugins the source and the sink plugin, each as a zip archive or an unpacked directory
   */
  public EtcdLink(List<Path> plugins) {
    super(plugins);
  }

  @Override
  EtcdLink self() {
    return this;
  }

  // Compiled programs link against these three methods with EtcdLink as the return type.

  @Override
  public EtcdLink withImages(String etcd, String kafkaAndConnect) {
    return super.withImages(etcd, kafkaAndConnect);
  }

  @Override
  public EtcdLink withNetwork(Network network) {
    return super.withNetwork(network);
  }

  @Override
  public EtcdLink withChanges(Consumer<GenericContainer<?>> customizer) {
    return super.withChanges(customizer);
  }

  @Override
  void startReplication() {
    // The receivers start first, so that the senders can connect at once.
    register(workerB().rest(), "b", CONNECTORS_OF_B);
    register(workerA().rest(), "a", CONNECTORS_OF_A);
  }

  private static void register(ConnectRest worker, String side, List<String> names) {
    for (String name : names) {
      String settings =
          Examples.read("connect/" + side + "/" + name + ".json")
              .replace("worker-b:", LinkNetwork.host("b") + ":");
      try {
        worker.put(name, new ObjectMapper().readValue(settings, new TypeReference<>() {}));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    names.forEach(worker::awaitRunningOrFailed);
  }

  /**
   * Returns the sequence number of the last entry in the log of a. Entry 1 is revision 2, which is
   * the first write to a new cluster.
   */
  public long lastEntry() {
    requireStarted();
    return a().revision() - 1;
  }

  /** Like {@link #awaitEverywhere(long, Duration)}, for the entry that is the last one now. */
  public void awaitEverywhere(Duration timeout) {
    awaitEverywhere(lastEntry(), timeout);
  }

  /**
   * Waits until every receiver has written all entries up to the given one to its partition, and b
   * has applied them.
   *
   * @throws ConditionTimeoutException if the timeout expires. The message says how far replication
   *     has got, and has the states of the tasks and the last errors of the workers.
   */
  public void awaitEverywhere(long entry, Duration timeout) {
    requireStarted();
    try {
      // The offsets are checked last, because the worker starts a consumer for each such request.
      await()
          .atMost(timeout)
          .pollDelay(Duration.ZERO)
          .pollInterval(POLL_INTERVAL)
          .until(() -> applied() >= entry && received() >= entry);
    } catch (ConditionTimeoutException e) {
      throw new ConditionTimeoutException(
          "entry %s is not everywhere after %s s: %s\n\n%s"
              .formatted(entry, timeout.toSeconds(), state(), describe()),
          e);
    }
  }

  /**
   * Returns one line for each failed task, with the cause. A link keeps working while enough other
   * tasks run, so successful replication does not imply that this list is empty.
   */
  public List<String> failures() {
    return Stream.concat(
            failures(workerA().rest(), CONNECTORS_OF_A),
            failures(workerB().rest(), CONNECTORS_OF_B))
        .toList();
  }

  private static Stream<String> failures(ConnectRest worker, List<String> names) {
    return names.stream()
        .flatMap(name ->
            worker.failures(name).stream().map(trace -> name + ": " + Diagnosis.causes(trace)));
  }

  private String state() {
    try {
      long read = workerA().rest().entry("etcd-source", MEMBERS);
      return "read up to %s, received up to %s, applied up to %s"
          .formatted(read, received(), applied());
    } catch (RuntimeException e) {
      return "a server does not answer: " + e.getMessage();
    }
  }

  private long received() {
    return workerB().rest().entry("picsou-source", MEMBERS);
  }

  private long applied() {
    String checkpoint = b().get("picsou/applied/a");
    return checkpoint.isEmpty() ? 0 : Long.parseLong(checkpoint);
  }
}
