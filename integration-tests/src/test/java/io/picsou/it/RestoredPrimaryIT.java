package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import io.picsou.local.LocalPorts;
import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.Etcdctl;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The primary of a pair comes back restored or empty while its connectors are running. */
@Tag("slow")
class RestoredPrimaryIT {
  private static final String PREFIX = "app/";
  private static final String STOPPED = "was restored from a backup or wiped";
  private static final Map<String, String> ALL_KEYS = Map.of("app/old", "1", "app/new", "2");

  @TempDir private Path directory;

  @Test
  void theStandbyKeepsItsDataUntilTheOperatorDecides() throws IOException {
    Path plugins = directory.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"));
        ConnectProcess worker = ConnectProcess.start(directory, "w", kafka.bootstrap(), plugins)) {
      Path empty = directory.resolve("empty");
      Etcdctl.save(b, empty);
      Files.write(pairFile(), Stream.concat(side("a", a, worker), side("b", b, worker)).toList());
      put(a, "app/old", "1");
      connect(0, "start", "a", "b");
      Path backup = directory.resolve("backup");
      Etcdctl.save(a, backup);
      put(a, "app/new", "2");
      connect(0, "start", "a", "b");

      a.restore(backup, true);
      assertThat(worker.rest().awaitFailure("a-to-b-etcd-source")).contains(STOPPED);
      assertThat(connect(1, "start", "a", "b")).contains("--lost", "--replace");
      assertThat(connect(1, "failover", "b")).contains("--lost", "--replace");
      assertThat(content(b)).isEqualTo(ALL_KEYS);
      // A promotion waits only seconds for the lost side, but its repetition waits until it is
      // ready.
      connect(0, "failover", "b", "--lost");
      connect(0, "failover", "b", "--lost");
      assertThat(List.of(content(a), content(b))).containsOnly(ALL_KEYS);

      b.restore(empty, true);
      assertThat(worker.rest().awaitFailure("b-to-a-etcd-source")).contains(STOPPED);
      connect(1, "start", "b", "a");
      assertThat(content(a)).isEqualTo(ALL_KEYS);
      String output = connect(0, "start", "b", "a", "--replace");
      assertThat(content(a)).isEmpty();
      String rescueFile = output.replaceFirst("(?s).*to the rescue file (\\S+).*", "$1");
      assertThat(Path.of(rescueFile)).content().contains("put app/old 1", "put app/new 2");
    }
  }

  private Path pairFile() {
    return directory.resolve("pair.properties");
  }

  private static Stream<String> side(String name, EtcdCluster etcd, ConnectProcess worker) {
    String receiver = "localhost:" + LocalPorts.range(1);
    return Stream.of(
            "etcd.endpoints=" + etcd.endpoints(),
            "etcd.include.prefixes=" + PREFIX,
            "workers=" + worker.address(),
            "picsou.receiving.places=" + receiver,
            "picsou.listen=" + receiver)
        .map(setting -> name + "." + setting);
  }

  private static void put(EtcdCluster cluster, String key, String value) {
    try (EtcdClient client = cluster.client(0)) {
      client.put(key, value);
    }
  }

  private static Map<String, String> content(EtcdCluster cluster) {
    try (EtcdClient client = cluster.client(0)) {
      return client.content(PREFIX);
    }
  }

  /** Runs {@code picsou connect}, checks its exit code, and returns its output. */
  private String connect(int exitCode, String command, String... arguments) {
    List<String> all = new ArrayList<>(List.of("connect", command, pairFile().toString()));
    all.addAll(List.of(arguments));
    all.add("--rescue-dir=" + directory);
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    int actual =
        Picsou.commandLine().setOut(writer).setErr(writer).execute(all.toArray(String[]::new));
    assertThat(actual).as("%s%n%s", all, output).isEqualTo(exitCode);
    return output.toString();
  }
}
