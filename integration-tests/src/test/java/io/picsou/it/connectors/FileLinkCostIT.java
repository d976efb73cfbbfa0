package io.picsou.it.connectors;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.math.Quantiles;
import io.picsou.common.local.LocalPorts;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testcontainers.ConnectRest;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures what the quick start's file link costs per line, beside MirrorMaker 2 between the same
 * file connectors. scripts/benchmarks.sh runs it, and by default it has a small size. It prints the
 * results, and asserts only the data. {@code -Dpicsou.lines} sets the size of a backlog, {@code
 * -Dpicsou.seconds} the time at the steady rate, and {@code -Dpicsou.data} the servers' directory.
 */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class FileLinkCostIT {
  private static final int BACKLOG_LINES = Integer.getInteger("picsou.lines", 10_000);
  private static final int SECONDS = Integer.getInteger("picsou.seconds", 1);
  private static final int WARM_UP_ROUNDS = 3;
  private static final int ROUNDS = 3;
  private static final int LINE_BYTES = 200;
  private static final int LINES_PER_SECOND = 2_000;
  private static final int TICKS_PER_SECOND = 100;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String TUNING = "records.packed|poll.*|producer.*|consumer.override.max.*";

  /** The compilers and the collector that Kafka's scripts use, instead of those of the tests. */
  private static final KafkaJvm JVM =
      new KafkaJvm(
          TestFiles.kafkaLibs(),
          List.of(
              "-Xms1g", "-Xmx1g", "-XX:TieredStopAtLevel=4", "-XX:-UseSerialGC", "-XX:+UseG1GC"));

  private enum Setup {
    MIRRORMAKER_DEFAULTS,
    MIRRORMAKER_TUNED,
    PICSOU
  }

  /** The CPU times are in microseconds per line. */
  private record Round(double backlog, double steady, double ageMillis, double bytes) {}

  private final byte[] lines = orders(50_000);

  @TempDir(factory = TestFiles.DataDirectory.class)
  private Path directory;

  private KafkaProcess kafka;
  private ConnectRest rest;

  @Test
  void cost() throws Exception {
    Map<Setup, List<Round>> results = new EnumMap<>(Setup.class);
    try (KafkaProcess broker = KafkaProcess.start(directory.resolve("broker"), JVM);
        ConnectWorkers workers = workers(broker)) {
      workers.start();
      workers.awaitReady();
      kafka = broker;
      rest = new ConnectRest(workers.urls().get(0));
      // All systems share the JVMs, so each one warms them up before any is measured.
      for (Setup setup : Setup.values()) {
        new Copy("warm" + setup, setup).measure(WARM_UP_ROUNDS);
      }
      for (Setup setup : Setup.values()) {
        List<Round> rounds = new Copy("log" + setup, setup).measure(1 + ROUNDS);
        results.put(setup, rounds.subList(1, rounds.size())); // The first one includes the start.
      }
    }
    report("backlog, CPU microseconds per line", results, Round::backlog);
    report("steady, CPU microseconds per line", results, Round::steady);
    report("steady, median age in ms", results, Round::ageMillis);
    report("steady, bytes per line in Kafka", results, Round::bytes);
  }

  private static void report(
      String title, Map<Setup, List<Round>> results, ToDoubleFunction<Round> metric) {
    System.out.println("result: " + title);
    double ours = median(results.get(Setup.PICSOU).stream().mapToDouble(metric).toArray());
    results.forEach((setup, rounds) -> {
      double[] values = rounds.stream().mapToDouble(metric).toArray();
      System.out.printf(
          Locale.ROOT,
          "result:   %-20s median %6.1f, rounds %s; Picsou has %.2f times that%n",
          setup,
          median(values),
          Arrays.stream(values).mapToObj(each -> Math.round(10 * each) / 10.0).toList(),
          ours / median(values));
    });
  }

  private static double median(double[] values) {
    return Quantiles.median().compute(values);
  }

  private ConnectWorkers workers(KafkaProcess broker) throws IOException {
    Path plugins = directory.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Properties settings = new Properties();
    settings.load(new StringReader(example("worker.properties")));
    settings.put("bootstrap.servers", broker.bootstrap());
    settings.put("plugin.path", plugins.toString());
    settings.put("plugin.discovery", "service_load");
    List<Host> hosts = List.of(Host.loopback("worker-0"), Host.loopback("worker-1"));
    return new ConnectWorkers(directory, hosts, JVM.withHeap("1g"), settings);
  }

  private static String example(String file) throws IOException {
    return Files.readString(TestFiles.examples().resolve("quick-start/" + file));
  }

  /** Returns JSON lines of equal length, with counters, random numbers and recurring words. */
  private static byte[] orders(int count) {
    Random random = new Random(1);
    List<String> words =
        Stream.generate(() -> Long.toString(random.nextLong(1L << 31), 36)).limit(300).toList();
    StringBuilder text = new StringBuilder();
    for (int number = 1; number <= count; number++) {
      text.append(
          String.format(
              Locale.ROOT,
              "{\"id\":%s,\"account\":\"%x\",\"item\":%s,\"price\":%s,\"comment\":\"",
              number,
              random.nextLong(),
              random.nextInt(99_999),
              random.nextInt(9_999)));
      while (text.length() < number * LINE_BYTES) {
        text.append(words.get(random.nextInt(words.size()))).append(' ');
      }
      text.setLength(number * LINE_BYTES - 3);
      text.append("\"}\n");
    }
    return text.toString().getBytes(US_ASCII);
  }

  /** Returns the CPU time of each thread of the servers, except for the JIT compilers. */
  private static Map<File, Long> threadNanos() {
    Map<File, Long> nanos = new HashMap<>();
    for (ProcessHandle server : ProcessHandle.current().descendants().toList()) {
      File[] threads = new File("/proc/" + server.pid() + "/task").listFiles();
      for (File thread : threads == null ? new File[0] : threads) {
        try {
          if (!Files.readString(thread.toPath().resolve("comm")).contains(" Compiler")) {
            String statistics = Files.readString(thread.toPath().resolve("schedstat"));
            nanos.put(thread, Long.parseLong(statistics.substring(0, statistics.indexOf(' '))));
          }
        } catch (IOException e) {
          // The thread has just ended.
        }
      }
    }
    return nanos;
  }

  private static double microsSince(Map<File, Long> before) {
    return threadNanos().entrySet().stream()
        .mapToDouble(each -> (each.getValue() - before.getOrDefault(each.getKey(), 0L)) / 1e3)
        .sum();
  }

  private long kafkaBytes(String log) throws IOException {
    return KafkaProcess.topicBytes(directory.resolve("broker"), log);
  }

  /** The connectors and the files of one system. */
  private final class Copy {
    private final String log;
    private final int replicas;
    private final int firstPort = LocalPorts.range(10);
    private final Map<String, Map<String, String>> connectors = new LinkedHashMap<>();
    private long written;

    Copy(String log, Setup setup) throws IOException {
      this.log = log;
      for (String role : List.of("1-reader", "2-sender", "3-receiver", "4-writer")) {
        connectors.put(role, shipped(role));
      }
      if (setup == Setup.MIRRORMAKER_DEFAULTS) {
        connectors.values().forEach(each -> each.keySet().removeIf(key -> key.matches(TUNING)));
      }
      if (setup != Setup.PICSOU) {
        replaceLinkWithMirrorMaker();
      }
      replicas = Integer.parseInt(connectors.get("1-reader").get("rsm.replicas"));
    }

    private Map<String, String> shipped(String role) throws IOException {
      String text =
          example("file/" + role + ".json")
              .replace("orders", log)
              .replace("7100-7109", firstPort + "-" + (firstPort + 9))
              .replace("/tmp/picsou/", directory.resolve(log) + "-");
      ObjectMapper json = new ObjectMapper();
      return json.readerForMapOf(String.class).readValue(json.readTree(text).get("config"));
    }

    /** It carries one replica's file, consumes like a sender, and produces like a receiver. */
    private void replaceLinkWithMirrorMaker() {
      Map<String, String> mirror = new HashMap<>();
      Stream.of("2-sender", "3-receiver")
          .flatMap(role -> connectors.remove(role).entrySet().stream())
          .filter(each -> each.getKey().matches("(producer|consumer)\\..*|.*\\.converter"))
          .forEach(each ->
              mirror.put(
                  each.getKey().replace("consumer.override.", "source.consumer."),
                  each.getValue()));
      mirror.put("connector.class", "org.apache.kafka.connect.mirror.MirrorSourceConnector");
      mirror.put("header.converter", mirror.get("value.converter"));
      mirror.put("topics", log + "-a");
      mirror.put("source.cluster.alias", "a");
      mirror.put("target.cluster.alias", "b");
      mirror.put("source.cluster.bootstrap.servers", kafka.bootstrap());
      mirror.put("target.cluster.bootstrap.servers", kafka.bootstrap());
      mirror.put("offset-syncs.topic.replication.factor", "1");
      mirror.put("sync.topic.configs.enabled", "false");
      mirror.put("sync.topic.acls.enabled", "false");
      connectors
          .values()
          .forEach(each -> each.putAll(Map.of("rsm.replicas", "1", "tasks.max", "1")));
      connectors.get("4-writer").put("topics", "a." + log + "-a");
      connectors.put("mirror", mirror);
      // MirrorMaker 2 would take minutes to discover a topic that is created after its start.
      kafka.createTopic(log + "-a", 1);
      kafka.createTopic("a." + log + "-a", 1);
    }

    List<Round> measure(int count) throws IOException, InterruptedException {
      append(1);
      connectors.forEach((role, settings) -> rest.put(log + "-" + role, settings));
      connectors.keySet().forEach(role -> rest.awaitRunning(log + "-" + role));
      List<Round> rounds = new ArrayList<>();
      while (rounds.size() < count) {
        rounds.add(round());
      }
      connectors.keySet().forEach(role -> rest.delete(log + "-" + role));
      for (int replica = 0; replica < replicas; replica++) {
        assertThat(Files.mismatch(file("a", replica), file("b", replica))).isEqualTo(-1);
        Files.delete(file("a", replica));
        Files.delete(file("b", replica));
      }
      return rounds;
    }

    private Round round() throws IOException, InterruptedException {
      Map<File, Long> before = threadNanos();
      append(BACKLOG_LINES);
      awaitCopies();
      double backlog = microsSince(before) / BACKLOG_LINES;

      long bytes = kafkaBytes(log);
      double[] ages = new double[SECONDS * TICKS_PER_SECOND];
      before = threadNanos();
      long begin = System.nanoTime();
      for (int tick = 0; tick < ages.length; tick++) {
        long due = begin + TimeUnit.SECONDS.toNanos(tick) / TICKS_PER_SECOND;
        TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
        append(LINES_PER_SECOND / TICKS_PER_SECOND);
        ages[tick] = 1e3 * (written - arrived()) / LINES_PER_SECOND;
      }
      awaitCopies();
      double count = (double) SECONDS * LINES_PER_SECOND;
      double steady = microsSince(before) / count;
      Round round = new Round(backlog, steady, median(ages), (kafkaBytes(log) - bytes) / count);
      System.out.println(log + ": " + round);
      return round;
    }

    private void append(int count) throws IOException {
      for (long end = written + count; written < end; ) {
        int from = (int) (written * LINE_BYTES % lines.length);
        int to = (int) Math.min(lines.length, from + (end - written) * LINE_BYTES);
        byte[] piece = Arrays.copyOfRange(lines, from, to);
        for (int replica = 0; replica < replicas; replica++) {
          Files.write(file("a", replica), piece, CREATE, APPEND);
        }
        written += piece.length / LINE_BYTES;
      }
    }

    /** Returns the number of lines that all copies have. */
    private long arrived() {
      return IntStream.range(0, replicas)
          .mapToLong(replica -> file("b", replica).toFile().length() / LINE_BYTES)
          .min()
          .orElseThrow();
    }

    private void awaitCopies() {
      await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> arrived() == written);
    }

    private Path file(String side, int replica) {
      return directory.resolve(log + "-" + side + "-" + replica + ".txt");
    }
  }
}
