package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.Etcdctl;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Prints how long clients wait in a planned switch, and for a restore from a backup. {@code
 * -Dpicsou.keys} sets the number of keys, and {@code -Dpicsou.data} where the servers keep them.
 */
@Tag("slow")
class SwitchSpeedIT {
  private static final int KEYS = Integer.getInteger("picsou.keys", 2_000);
  private static final int KEYS_PER_REVISION = 20;

  /** Creates the directory of the servers. */
  static final class Data implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      return Files.createTempDirectory(
          Path.of(System.getProperty("picsou.data", "target")).toAbsolutePath(), "picsou-switch");
    }
  }

  @TempDir(factory = Data.class)
  private Path directory;

  @Test
  void switchesThereAndBackAndRestores() throws IOException, InterruptedException {
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 3)) {
      fill(a);
      Path backup = directory.resolve("backup");
      Etcdctl.save(a, backup);
      switchThereAndBack(a);
      long start = System.nanoTime();
      a.restore(backup, /* sameId= */ true);
      print("restore from a backup", System.nanoTime() - start);
      assertHasAllKeys(a);
    }
  }

  private void switchThereAndBack(EtcdCluster a) throws IOException, InterruptedException {
    try (EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 3);
        KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"));
        ConnectWorkers worker = worker(kafka)) {
      worker.start();
      worker.awaitReady();
      Path pair =
          Files.writeString(
              directory.resolve("pair.properties"),
              PairLines.side("a", a, worker) + PairLines.side("b", b, worker));
      print("first copy", time(pair, "Copying", "has all", "start", "a", "b"));
      print("switch without a bump", clientsWait(pair, "b"));
      assertHasAllKeys(b);
      print("switch as with a bump", clientsWait(pair, "a", "--skip=revision,rewrite"));
      assertHasAllKeys(a);
    }
  }

  private static long clientsWait(Path pair, String... arguments) {
    return time(pair, "Stop all clients", "Clients may write", "failover", arguments);
  }

  /** Runs a command, and returns the nanoseconds between two of its lines. */
  private static long time(Path pair, String from, String to, String command, String... arguments) {
    Map<String, Long> printedAt = new ConcurrentHashMap<>();
    Consumer<String> listener =
        output ->
            Stream.of(from, to)
                .filter(output::contains)
                .forEach(text -> printedAt.putIfAbsent(text, System.nanoTime()));
    System.out.print(PairFixture.connect(pair, listener, 0, command, arguments));
    return printedAt.get(to) - printedAt.get(from);
  }

  private static void print(String what, long nanos) {
    System.out.printf(Locale.ROOT, "result: %,d keys, %s: %.1f s%n", KEYS, what, nanos / 1e9);
  }

  /** Writes values of 2 kB that compress well, as Kubernetes objects do. */
  private static void fill(EtcdCluster cluster) {
    Random random = new Random(1);
    byte[] noise = new byte[250];
    try (EtcdClient client = cluster.client(0)) {
      for (int first = 0; first < KEYS; first += KEYS_PER_REVISION) {
        List<RequestOp> puts = new ArrayList<>();
        for (int i = first; i < Math.min(KEYS, first + KEYS_PER_REVISION); i++) {
          random.nextBytes(noise);
          puts.add(
              EtcdClient.putOp("app/%08d".formatted(i), HexFormat.of().formatHex(noise).repeat(4)));
        }
        client.txn(puts);
      }
    }
  }

  private static void assertHasAllKeys(EtcdCluster cluster) {
    try (EtcdClient client = cluster.client(0)) {
      assertThat(client.count("app/")).isEqualTo(KEYS);
    }
  }

  private ConnectWorkers worker(KafkaProcess kafka) {
    Path plugins = directory.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Map<String, String> settings = ThreeHosts.requiredSettings(kafka.bootstrap(), plugins);
    for (String store : List.of("config", "offset", "status")) {
      settings.put(store + ".storage.replication.factor", "1");
    }
    return new ConnectWorkers(
        directory, List.of(Host.loopback("worker")), KafkaJvm.USUAL.withHeap("2g"), settings);
  }
}
