package io.picsou.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A new Kafka cluster on this machine. Each broker is a separate process in KRaft mode, and is also
 * a controller. The brokers stop when this object is closed, or when this process exits for any
 * reason. Thread-safe.
 */
public final class LocalKafka implements AutoCloseable {
  private static final List<String> SMALL_JVM =
      List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  /** Enough for the largest entry that the shims carry by default. */
  private static final int MESSAGE_BYTES = 16 << 20;

  /** Retention deletes whole segments, so a topic can exceed its size limit by a few of them. */
  private static final int SEGMENT_BYTES = 256 << 20;

  private final LocalKafkaOptions options;
  private final KafkaBrokers brokers;

  private LocalKafka(LocalKafkaOptions options) {
    this.options = options;
    List<Host> hosts = new ArrayList<>();
    for (LocalKafkaOptions.Place place : options.places()) {
      hosts.add(new Host("broker-" + (hosts.size() + 1), place.host(), place.command()));
    }
    brokers =
        new KafkaBrokers(
            options.directory(), hosts, Jvm.withJars(options.libs(), withLogging(options.jvm())));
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
          "no Kafka broker in %s: set KAFKA_HOME for a release archive, or the system property %s"
              .formatted(options.libs(), LocalKafkaOptions.LIBS));
    }
    if (options.directory().toAbsolutePath().toString().contains(",")) {
      throw new IOException("Kafka cannot use a directory with a comma: " + options.directory());
    }
    LocalKafka cluster = new LocalKafka(options);
    try {
      cluster.brokers.configure(cluster.settings());
      cluster.brokers.format();
      cluster.brokers.start();
      cluster.awaitReady();
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Returns the value for {@code bootstrap.servers}, which lists every broker. */
  public String bootstrap() {
    return brokers.bootstrap();
  }

  /** Returns the process IDs of the running brokers, for measuring their memory and CPU use. */
  public List<Long> pids() {
    return brokers.pids();
  }

  /** Fails with the end of its log if a broker has exited. */
  public void requireAlive() throws IOException {
    for (int i = 0; i < brokers.size(); i++) {
      brokers.process(i).requireAlive();
    }
  }

  /** Kills all brokers with SIGKILL. */
  public void kill() throws InterruptedException {
    brokers.close();
  }

  private Map<String, String> settings() {
    Map<String, String> config = new HashMap<>();
    config.put("default.replication.factor", "" + Math.min(3, brokers.size()));
    config.put("min.insync.replicas", "" + Math.min(2, brokers.size()));
    config.put("offsets.topic.num.partitions", "4");
    config.put("message.max.bytes", "" + MESSAGE_BYTES);
    config.put("replica.fetch.max.bytes", "" + MESSAGE_BYTES);
    config.put("replica.fetch.response.max.bytes", "" + 4 * MESSAGE_BYTES);
    config.put("log.segment.bytes", "" + SEGMENT_BYTES);
    config.put("log.retention.check.interval.ms", "5000");
    config.put("log.segment.delete.delay.ms", "1000");
    // Benchmarks saturate all CPUs for seconds, which must not make a broker appear dead.
    config.put("controller.quorum.fetch.timeout.ms", "6000");
    config.put("controller.quorum.election.timeout.ms", "3000");
    config.put("broker.session.timeout.ms", "18000");
    // Use the operating system's auto-tuned buffers. Kafka's fixed defaults are smaller.
    config.put("socket.send.buffer.bytes", "-1");
    config.put("socket.receive.buffer.bytes", "-1");
    config.put("replica.socket.receive.buffer.bytes", "-1");
    config.putAll(options.broker());
    return config;
  }

  private static List<String> withLogging(List<String> jvm) {
    List<String> all = new ArrayList<>(jvm);
    all.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
    all.add("-Dorg.slf4j.simpleLogger.showDateTime=true");
    return all;
  }

  private void awaitReady() throws IOException, InterruptedException {
    try (BrokerReadiness cluster = readiness()) {
      brokers.await(0, options.startTimeout(), cluster::reached);
    }
  }

  /**
   * A wrapper command may put the brokers in a network namespace that this process cannot reach.
   */
  private BrokerReadiness readiness() throws IOException {
    Host host = brokers.process(0).host();
    if (host.commandPrefix().isEmpty()) {
      return new BrokerReadiness.Here(bootstrap(), brokers.size());
    }
    Path shim = Jvm.locationOf(BrokerReadinessMain.class);
    String classPath = options.libs() + File.separator + "*" + File.pathSeparator + shim;
    List<String> command =
        new Jvm(classPath, withLogging(SMALL_JVM))
            .command(
                BrokerReadinessMain.class.getName(), List.of(bootstrap(), "" + brokers.size()));
    Path log = options.directory().resolve("readiness");
    return new BrokerReadiness.There(
        new ServerProcess("the readiness check", host, log).start(command));
  }

  /** Stops all brokers, and waits. Their files stay. */
  @Override
  public void close() {
    brokers.stop();
  }
}
