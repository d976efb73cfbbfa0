package io.picsou.testcontainers;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;

/**
 * Two etcd clusters of three members each, a and b, and a link that brings every change of a to b:
 * a Kafka broker, a Connect worker for each side, and the connectors of the project's examples.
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
public final class EtcdLink implements Startable {
  private static final int MEMBERS = 3;
  private static final Duration POLL = Duration.ofMillis(500);

  /** The connectors of each side in the examples; the receivers come first. */
  private static final List<String> OF_B = List.of("picsou-source", "etcd-sink");

  private static final List<String> OF_A = List.of("etcd-source", "picsou-sink");

  private final List<Path> plugins;
  private String etcdImage = EtcdContainers.IMAGE;
  private String kafkaImage = ConnectContainer.IMAGE;
  private Consumer<GenericContainer<?>> changes = container -> {};
  private Network given;
  private Network network;
  private EtcdContainers a;
  private EtcdContainers b;
  private ConnectContainer workerA;
  private ConnectContainer workerB;
  private GenericContainer<?> kafka;

  /**
   * Describes a link; {@link #start} starts it.
   *
   * @param plugins the unpacked archives of the source and the sink plugins
   */
  public EtcdLink(List<Path> plugins) {
    this.plugins = List.copyOf(plugins);
  }

  /** Uses other images than the public ones. */
  public EtcdLink withImages(String etcd, String kafkaAndConnect) {
    etcdImage = etcd;
    kafkaImage = kafkaAndConnect;
    return this;
  }

  /** Uses a network of the caller's own, which the caller closes. */
  public EtcdLink withNetwork(Network own) {
    given = own;
    return this;
  }

  /** Has every container changed before it starts: for labels, log consumers or limits. */
  public EtcdLink withChanges(Consumer<GenericContainer<?>> toEach) {
    changes = toEach;
    return this;
  }

  /** The cluster that is followed. */
  public EtcdContainers a() {
    return a;
  }

  /** The cluster that follows. */
  public EtcdContainers b() {
    return b;
  }

  /** The worker with the connectors of a. */
  public ConnectContainer workerA() {
    return workerA;
  }

  /** The worker with the connectors of b. */
  public ConnectContainer workerB() {
    return workerB;
  }

  /** Starts everything, and returns when all connectors run. */
  @Override
  public void start() {
    if (kafka == null) {
      startServers();
    }
    register(workerB.rest(), "b", OF_B);
    register(workerA.rest(), "a", OF_A);
  }

  /** Starts the servers alone: what is written to a now is older than the link. */
  public void startServers() {
    network = given == null ? Network.newNetwork() : given;
    a = new EtcdContainers(etcdImage, network, "a", MEMBERS);
    b = new EtcdContainers(etcdImage, network, "b", MEMBERS);
    kafka = ConnectContainer.broker(kafkaImage, network);
    workerA = new ConnectContainer(kafkaImage, network, "a", plugins).dependsOn(kafka);
    workerB = new ConnectContainer(kafkaImage, network, "b", plugins).dependsOn(kafka);
    List<GenericContainer<?>> all = containers();
    all.forEach(changes);
    Startables.deepStart(all).join();
  }

  private List<GenericContainer<?>> containers() {
    List<GenericContainer<?>> all = new ArrayList<>(List.of(kafka, workerA, workerB));
    Stream.of(a, b).map(EtcdContainers::members).forEach(all::addAll);
    return all;
  }

  private static void register(ConnectRest worker, String side, List<String> names) {
    for (String name : names) {
      byte[] settings = ConnectContainer.example("connect/" + side + "/" + name + ".json");
      try {
        worker.put(name, new ObjectMapper().readValue(settings, new TypeReference<>() {}));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    names.forEach(worker::awaitRunning);
  }

  /** The number of the last entry: entry 1 is revision 2, the first change of a new cluster. */
  public long lastEntry() {
    return a.revision() - 1;
  }

  /** Waits until everything that a has now is everywhere. */
  public void awaitEverywhere(Duration timeout) {
    awaitEverywhere(lastEntry(), timeout);
  }

  /**
   * Waits until every receiver has all entries up to one in its topic, and b has applied them.
   *
   * @throws ConditionTimeoutException if that takes longer; it says how far entries have got, and
   *     why tasks have failed
   */
  public void awaitEverywhere(long entry, Duration timeout) {
    try {
      // Offsets come last, because a worker starts a consumer each time that it tells them.
      await()
          .atMost(timeout)
          .pollDelay(Duration.ZERO)
          .pollInterval(POLL)
          .until(() -> applied() >= entry && received() >= entry);
    } catch (ConditionTimeoutException e) {
      throw new ConditionTimeoutException(
          "entry %d is not everywhere after %d s: %s"
              .formatted(entry, timeout.toSeconds(), state()),
          e);
    }
  }

  /** Why tasks have failed, a line for each. A link goes on while enough other tasks run. */
  public List<String> failures() {
    return Stream.concat(failures(workerA.rest(), OF_A), failures(workerB.rest(), OF_B)).toList();
  }

  private static Stream<String> failures(ConnectRest worker, List<String> names) {
    return names.stream()
        .flatMap(name -> worker.failures(name).stream().map(trace -> name + ": " + causes(trace)));
  }

  private static String causes(String trace) {
    return trace.lines().filter(line -> !line.startsWith("\t")).collect(Collectors.joining(" "));
  }

  private String state() {
    try {
      long read = workerA.rest().entry("etcd-source", MEMBERS);
      return "read up to %d, received up to %d, applied up to %d; failed tasks: %s"
          .formatted(read, received(), applied(), failures());
    } catch (RuntimeException e) {
      return "a server does not answer: " + e.getMessage();
    }
  }

  private long received() {
    return workerB.rest().entry("picsou-source", MEMBERS);
  }

  private long applied() {
    String mark = b.get("picsou/applied/a");
    return mark.isEmpty() ? 0 : Long.parseLong(mark);
  }

  @Override
  public void stop() {
    if (kafka != null) {
      containers().forEach(GenericContainer::stop);
    }
    if (given == null && network != null) {
      network.close();
    }
  }
}
