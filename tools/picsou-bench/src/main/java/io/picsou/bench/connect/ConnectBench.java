package io.picsou.bench.connect;

import io.picsou.baseline.kafka.local.LocalKafka;
import io.picsou.baseline.kafka.local.LocalKafkaOptions;
import io.picsou.local.LocalPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * One broker, a sending and a receiving Connect worker, and one contestant after the other between
 * them. Not thread-safe.
 */
public final class ConnectBench implements AutoCloseable {
  private static final Duration STALLED = Duration.ofMinutes(2);
  private static final long PAUSE_MILLIS = 500;

  /** A recording begins and ends this much late, and a round may take only a second. */
  private static final long PROFILED_PAUSE_MILLIS = 40;

  private final LocalKafka kafka;
  private final Admin admin;
  private final ConnectWorker sending;
  private final ConnectWorker receiving;
  private int rounds;

  /**
   * How entries come.
   *
   * @param bytes of each entry's payload
   * @param perSecond in steady steps; 0: all are there before the connectors start
   */
  public record Load(int bytes, long entries, int perSecond) {}

  private ConnectBench(
      LocalKafka kafka, Admin admin, ConnectWorker sending, ConnectWorker receiving) {
    this.kafka = kafka;
    this.admin = admin;
    this.sending = sending;
    this.receiving = receiving;
  }

  /**
   * Starts the broker and both workers.
   *
   * @param directory for their data
   */
  public static ConnectBench start(Path directory) throws IOException, InterruptedException {
    LocalKafkaOptions options =
        LocalKafkaOptions.in(directory).at(List.of(LocalKafkaOptions.Place.loopback()));
    Path plugins = plugins(directory);
    LocalKafka kafka = LocalKafka.start(options);
    ConnectWorker sending = null;
    try {
      String bootstrap = kafka.bootstrap();
      sending =
          ConnectWorker.start(
              "sending", directory, bootstrap, options.libs(), plugins, freeAddress());
      ConnectWorker receiving =
          ConnectWorker.start(
              "receiving", directory, bootstrap, options.libs(), plugins, freeAddress());
      Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
      return new ConnectBench(kafka, admin, sending, receiving);
    } catch (IOException | InterruptedException | RuntimeException e) {
      if (sending != null) {
        sending.close();
      }
      kafka.close();
      throw e;
    }
  }

  /** A plugin path with the connectors that this program was built with. */
  private static Path plugins(Path directory) throws IOException {
    Path plugins = directory.resolve("plugins");
    Path own = Files.createDirectories(plugins.resolve("picsou"));
    for (String each : System.getProperty("java.class.path").split(File.pathSeparator)) {
      Path jar = Path.of(each).toAbsolutePath();
      if (each.endsWith(".jar") && Files.exists(jar)) {
        Files.createSymbolicLink(own.resolve(jar.getFileName()), jar);
      }
    }
    return plugins;
  }

  private static String freeAddress() {
    return "127.0.0.1:" + LocalPorts.next();
  }

  /** Prepares recordings of both workers, which should come before they warm up. */
  public Profiler profiler(Path directory) throws IOException {
    return new Profiler(directory, sending.pid(), receiving.pid());
  }

  /**
   * Carries entries from a new topic to another one.
   *
   * @param profiler records the measured time, which slows the round down; null for none
   */
  public ConnectRound run(Replicator contestant, Load load, Profiler profiler)
      throws IOException, InterruptedException {
    String topic = "round-" + rounds++;
    String target = contestant.target(topic);
    String bootstrap = kafka.bootstrap();
    create(topic, target);
    List<Replicator.Connector> connectors = contestant.connectors(topic, bootstrap, freeAddress());
    try (TopicFeed feed = new TopicFeed(contestant, bootstrap, topic, load.bytes());
        TopicTimestamps source = new TopicTimestamps(bootstrap, topic);
        TopicTimestamps arrivals = new TopicTimestamps(bootstrap, target)) {
      boolean steady = load.perSecond() > 0;
      feed.send(steady ? 1 : load.entries());
      for (Replicator.Connector each : connectors) {
        worker(each).put(each.name(), each.settings());
      }
      long pause = profiler == null ? PAUSE_MILLIS : PROFILED_PAUSE_MILLIS;
      awaitEntry(steady ? 1 : ConnectRound.skipped(load.entries()), pause, arrivals, connectors);
      if (profiler != null) {
        profiler.start();
      }
      if (steady) {
        feed.trickle(load.perSecond(), load.entries() - 1);
      }
      awaitEntry(load.entries(), pause, arrivals, connectors);
      if (profiler != null) {
        profiler.stop(contestant);
      }
      TreeMap<Long, Long> times = arrivals.times();
      return steady ? ConnectRound.ofLatency(source.times(), times) : ConnectRound.ofRate(times);
    } finally {
      for (Replicator.Connector each : connectors) {
        worker(each).delete(each.name());
      }
      admin.deleteTopics(List.of(topic, target));
    }
  }

  private ConnectWorker worker(Replicator.Connector connector) {
    return connector.sending() ? sending : receiving;
  }

  private void create(String... topics) throws IOException, InterruptedException {
    Map<String, String> times = Map.of("message.timestamp.type", "LogAppendTime");
    List<NewTopic> all =
        Stream.of(topics).map(each -> new NewTopic(each, 1, (short) 1).configs(times)).toList();
    try {
      admin.createTopics(all).all().get();
    } catch (ExecutionException e) {
      throw new IOException("topics could not be made", e);
    }
  }

  private void awaitEntry(
      long entry, long pauseMillis, TopicTimestamps arrivals, List<Replicator.Connector> connectors)
      throws IOException, InterruptedException {
    long last = 0;
    long moved = System.nanoTime();
    while (last < entry) {
      Thread.sleep(pauseMillis);
      long now = arrivals.last();
      if (now > last) {
        last = now;
        moved = System.nanoTime();
      }
      if (System.nanoTime() - moved < TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS)) {
        continue; // questions would be work for the workers
      }
      for (Replicator.Connector each : connectors) {
        worker(each).checkAlive();
        String failure = worker(each).failure(each.name());
        if (failure != null) {
          throw new IOException("connector " + each.name() + " failed: " + failure);
        }
      }
      if (System.nanoTime() - moved > STALLED.toNanos()) {
        throw new IOException(
            "nothing arrives after entry %d of %d; see the workers' logs".formatted(last, entry));
      }
    }
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(5));
    sending.close();
    receiving.close();
    kafka.close();
  }
}
