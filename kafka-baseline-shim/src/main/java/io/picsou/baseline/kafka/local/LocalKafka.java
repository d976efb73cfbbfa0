package io.picsou.baseline.kafka.local;

import io.picsou.local.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * A new Kafka cluster on this machine. Each broker is a separate process in KRaft mode, and is also
 * a controller. The brokers stop when this object is closed, or when this process exits for any
 * reason. Thread-safe.
 */
public final class LocalKafka implements AutoCloseable {
  private static final List<String> SMALL_JVM =
      List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
  private static final long PAUSE_MILLIS = 200;

  private final LocalKafkaOptions options;
  private final List<Broker> brokers = new ArrayList<>();

  private LocalKafka(LocalKafkaOptions options) throws IOException {
    this.options = options;
    List<Broker.Address> addresses = addresses();
    String voters =
        addresses.stream()
            .map(each -> "%d@%s:%d".formatted(each.id(), each.host(), each.controllerPort()))
            .collect(Collectors.joining(","));
    String clusterId = Uuid.randomUuid().toString();
    for (Broker.Address each : addresses) {
      Path own = options.directory().toAbsolutePath().resolve("broker-" + each.id());
      Path config =
          BrokerConfig.write(each, own, clusterId, voters, addresses.size(), options.broker());
      brokers.add(new Broker(each, own, config, options));
    }
  }

  /**
   * Starts a cluster and waits until every broker responds.
   *
   * @throws IOException if the jars are missing, a broker exits, or the start times out. No broker
   *     is left running in that case
   */
  public static LocalKafka start(LocalKafkaOptions options)
      throws IOException, InterruptedException {
    if (!Files.isDirectory(options.libs())) {
      throw new IOException(
          "no Kafka broker in %s: run `mvn -pl integration-tests/kafka-dist package`, or set %s"
              .formatted(options.libs(), LocalKafkaOptions.LIBS));
    }
    LocalKafka cluster = new LocalKafka(options);
    try {
      for (Broker each : cluster.brokers) {
        each.start();
      }
      cluster.awaitReady();
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Returns the value for {@code bootstrap.servers}, which lists every broker. */
  public String bootstrap() {
    return brokers.stream()
        .map(each -> each.address().host() + ":" + each.address().port())
        .collect(Collectors.joining(","));
  }

  /** Returns the process IDs of the running brokers, for measuring their memory and CPU use. */
  public List<Long> pids() {
    return brokers.stream().filter(Broker::isAlive).map(Broker::pid).toList();
  }

  /** Kills all brokers with SIGKILL, which is faster if their data is no longer needed. */
  public void kill() throws InterruptedException {
    for (Broker each : brokers) {
      each.kill();
    }
  }

  /** Kills one broker with SIGKILL. Brokers are numbered from 0. */
  public void kill(int broker) throws InterruptedException {
    brokers.get(broker).kill();
  }

  /** Restarts a broker with its data, and waits until all brokers respond. */
  public void restart(int broker) throws IOException, InterruptedException {
    brokers.get(broker).start();
    awaitReady();
  }

  private void awaitReady() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + options.startTimeout().toNanos();
    try (Readiness cluster = readiness()) {
      while (!cluster.reached()) {
        checkAlive();
        if (System.nanoTime() > deadline) {
          throw new IOException(
              "the brokers did not start within %d s: %s"
                  .formatted(options.startTimeout().toSeconds(), brokers.get(0).lastOutput()));
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  /**
   * A wrapper command may put the brokers in a network namespace that this process cannot reach.
   */
  private Readiness readiness() throws IOException {
    LocalKafkaOptions.Place place = options.places().get(0);
    if (place.command().isEmpty()) {
      return new Readiness.Here(bootstrap(), brokers.size());
    }
    List<String> command = Broker.java(options, place, SMALL_JVM);
    command.addAll(List.of(ReadinessMain.class.getName(), bootstrap(), "" + brokers.size()));
    Path output = options.directory().resolve("readiness");
    return new Readiness.There(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start());
  }

  private void checkAlive() throws IOException {
    for (Broker each : brokers) {
      if (!each.isAlive()) {
        throw new IOException(
            "broker %d has ended: %s".formatted(each.address().id(), each.lastOutput()));
      }
    }
  }

  private List<Broker.Address> addresses() {
    List<Broker.Address> addresses = new ArrayList<>();
    for (LocalKafkaOptions.Place place : options.places()) {
      int id = addresses.size() + 1;
      addresses.add(new Broker.Address(id, place.host(), LocalPorts.next(), LocalPorts.next()));
    }
    return addresses;
  }

  /** Stops all brokers, and waits. Their files stay. */
  @Override
  public void close() {
    brokers.forEach(Broker::requestStop);
    brokers.forEach(Broker::awaitStop);
  }
}
