package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.picsou.cli.Picsou;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.StatusRuns;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The servers of a small pair: two etcd clusters of one member, a broker, and a worker with
 * exactly-once support and the built plugins. The pair replicates the keys under {@link #PREFIX}.
 */
final class PairFixture implements AutoCloseable {
  static final String PREFIX = "app/";

  /** A stalled broker or a busy machine must not make the worker give up its tasks. */
  private static final Map<String, String> WORKER_SETTINGS = Map.of("session.timeout.ms", "35000");

  final EtcdCluster a;
  final EtcdCluster b;
  final KafkaProcess kafka;
  final ConnectProcess worker;
  final int jmxPort = LocalPorts.next();
  private final Path directory;
  private final Closer servers = Closer.create();

  /** Starts the servers, and writes the pair file. It starts no connector. */
  PairFixture(Path directory) throws IOException {
    this(directory, KafkaJvm.USUAL);
  }

  PairFixture(Path directory, KafkaJvm broker) throws IOException {
    this(directory, broker, Map.of());
  }

  PairFixture(Path directory, KafkaJvm broker, Map<String, String> workerOverrides)
      throws IOException {
    Map<String, String> settings = new HashMap<>(WORKER_SETTINGS);
    settings.putAll(workerOverrides);
    this.directory = directory;
    Path plugins = directory.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try {
      a = EtcdCluster.start(directory.resolve("a"), 1);
      servers.register(a::close);
      b = EtcdCluster.start(directory.resolve("b"), 1);
      servers.register(b::close);
      kafka = KafkaProcess.start(directory.resolve("kafka"), broker);
      servers.register(kafka::close);
      worker =
          ConnectProcess.start(
              directory,
              "w",
              kafka.bootstrap(),
              plugins,
              settings,
              KafkaJvm.USUAL.withJmx(jmxPort));
      servers.register(worker::close);
    } catch (RuntimeException e) {
      servers.close();
      throw e;
    }
    List<String> lines = new ArrayList<>();
    addSide("a", a, lines);
    addSide("b", b, lines);
    Files.write(pairFile(), lines);
  }

  Path pairFile() {
    return directory.resolve("pair.properties");
  }

  private void addSide(String name, EtcdCluster etcd, List<String> lines) {
    String receiver = "localhost:" + LocalPorts.range(1);
    lines.add(name + ".etcd.endpoints=" + etcd.endpoints());
    lines.add(name + ".etcd.include.prefixes=" + PREFIX);
    lines.add(name + ".workers=" + worker.address());
    lines.add(name + ".picsou.receiving.places=" + receiver);
    lines.add(name + ".picsou.listen=" + receiver);
  }

  static void put(EtcdCluster cluster, String key, String value) {
    try (EtcdClient client = cluster.client(0)) {
      client.put(key, value);
    }
  }

  static Map<String, String> content(EtcdCluster cluster) {
    try (EtcdClient client = cluster.client(0)) {
      return client.content(PREFIX);
    }
  }

  /** Runs {@code picsou connect}, checks its exit code, and returns its output. */
  String connect(int exitCode, String command, String... arguments) {
    return connect(pairFile(), exitCode, command, arguments);
  }

  /** Does the same for any pair file. Rescue files are written beside it. */
  static String connect(Path file, int exitCode, String command, String... arguments) {
    return connect(file, output -> {}, exitCode, command, arguments);
  }

  /** The listener gets all output so far after each line, on the thread that has printed it. */
  static String connect(
      Path file, Consumer<String> listener, int exitCode, String command, String... arguments) {
    List<String> all = new ArrayList<>(List.of("connect", command, file.toString()));
    all.addAll(List.of(arguments));
    if (command.equals("start") || command.equals("failover")) {
      all.add("--rescue-dir=" + file.getParent());
    }
    StringWriter output =
        new StringWriter() {
          @Override
          public void flush() {
            listener.accept(toString());
          }
        };
    PrintWriter writer = new PrintWriter(output, true);
    int actual =
        Picsou.commandLine().setOut(writer).setErr(writer).execute(all.toArray(String[]::new));
    assertThat(actual).as("%s%n%s", all, output).isEqualTo(exitCode);
    return output.toString();
  }

  /** Runs {@code picsou status} with JMX, checks its exit code, and returns its output. */
  String status(int exitCode, int maxAgeSeconds) {
    return StatusRuns.status(
        exitCode,
        worker.address(),
        "--jmx=localhost:" + jmxPort,
        "--max-age-seconds=" + maxAgeSeconds);
  }

  @Override
  public void close() throws IOException {
    servers.close();
  }
}
