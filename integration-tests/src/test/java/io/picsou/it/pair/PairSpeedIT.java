package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.RequestOp;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.picsou.cli.Picsou;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.SlowDisk;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.lab.bench.rounds.Spread;
import io.picsou.lab.bench.workload.EtcdLoad;
import io.picsou.lab.bench.workload.Payloads;
import io.picsou.lab.bench.workload.TimedWrites;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The measurements of a pair that scripts/benchmarks.sh runs, by default at a small size. They
 * print times or sizes, and assert only the data. {@code -Dpicsou.keys} sets the number of keys,
 * {@code -Dpicsou.seconds} how long clients write, and {@code -Dpicsou.data} the servers'
 * directory. The members have slow disks, and the pair has the etcd user of docs/install.md.
 */
@Tag("slow")
@Tag("newer-etcd")
class PairSpeedIT {
  private static final int KEYS = Integer.getInteger("picsou.keys", 2_000);
  private static final int SECONDS = Integer.getInteger("picsou.seconds", 2);
  private static final int KEYS_PER_REVISION = 20;
  private static final int KEYS_PER_LEASE = 1_000;
  private static final int DIRECTORIES = 200;
  private static final long TTL_SECONDS = 3_600;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final String QUOTA = "--quota-backend-bytes=" + (8L << 30);
  private static final String USER = "picsou";
  private static final String PASSWORD = "secret";

  /**
   * The test's own requests have a long timeout, because a compaction pauses after every 1,000
   * keys.
   */
  private static final Map<String, String> ROOT =
      Map.of(
          EtcdConfig.USER,
          "root",
          EtcdConfig.PASSWORD,
          PASSWORD,
          EtcdConfig.REQUEST_TIMEOUT,
          "" + TIMEOUT.toMillis());

  private static final String MARKER = "picsou/applied/snapshot/a";

  /** The options that the launcher gives a failover. */
  private static final List<String> COMMAND_OPTIONS =
      List.of("-Xms512m", "-Xmx1g", "-XX:+UseParallelGC", "-XX:TieredStopAtLevel=1");

  @TempDir(factory = TestFiles.DataDirectory.class)
  private Path directory;

  private final Closer servers = Closer.create();
  private EtcdCluster a;
  private EtcdCluster b;
  private ConnectWorkers workerOfA;
  private Path pair;

  @AfterEach
  void stop() throws IOException {
    servers.close();
  }

  @Test
  void plannedSwitch() throws Exception {
    startServers(3, "");
    fill(a, KEYS, 2_000, /* leased= */ false);
    Path backup = backUp(a);
    copy();
    print("switch without a bump", clientsWait(pair, "b", "--skip=compaction"));
    assertHasAllKeys(b);
    print("switch as with a bump", clientsWait(pair, "a", "--skip=revision,rewrite,compaction"));
    assertHasAllKeys(a);
    restorePrimary(backup);
  }

  /** The standby is a former primary, as it is after the rehearsal of the installation guide. */
  @Test
  void recovery() throws Exception {
    startServers(3, "");
    bump(a, RevisionGap.BUMP);
    fill(b, KEYS - KEYS / 5, 1_000, /* leased= */ false);
    print(
        "first copy, without the leased keys", time(pair, "Copying", "has all", "start", "b", "a"));
    print("planned switch, without the leased keys", clientsWait(pair, "a"));
    bump(b, 2 * RevisionGap.BUMP);
    PairFixture.connect(pair, output -> {}, 0, "start", "a", "b");
    // The switch would have put these keys in order, which makes the next promotion cheaper.
    fill(a, KEYS / 5, 1_000, /* leased= */ true);
    Path backup = backUp(a);
    await().atMost(TIMEOUT).untilAsserted(() -> assertHasAllKeys(b));

    IntStream.range(0, 3).forEach(a::kill);
    workerOfA.close();

    Path log = directory.resolve("failover.log");
    List<String> failover = List.of("connect", "failover", pair.toString(), "b", "--lost");
    try (ServerProcess command = new ServerProcess("failover", Host.loopback("operator"), log)) {
      long start = System.nanoTime();
      Process process =
          command.start(
              Jvm.withOwnClassPath(COMMAND_OPTIONS).command(Picsou.class.getName(), failover));
      await()
          .atMost(TIMEOUT)
          .until(() -> !process.isAlive() || Files.readString(log).contains("Clients may write"));
      print("disaster failover", System.nanoTime() - start);
      await().atMost(TIMEOUT).until(() -> !process.isAlive());
      assertThat(process.exitValue()).as(Files.readString(log)).isZero();
      assertThat(log).content().contains("Clients may write");
    }
    assertHasAllKeys(b);
    restorePrimary(backup, "--bump-revision=1000000000", "--mark-compacted");
  }

  @Test
  void copyAge() throws Exception {
    startServers(3, "picsou.bandwidth.limit.bytes.per.second=1250000");
    fill(a, KEYS, 2_000, /* leased= */ false);
    copy();
    try (TimedWrites writes =
            new TimedWrites(
                List.of(a.endpoint(0)), List.of(b.endpoint(0)), 500, PairSpeedIT::logIn);
        EtcdClient client = a.client(0)) {
      writes.writeOne();
      await().atMost(TIMEOUT).until(writes::hasLast);
      try (EtcdLoad load = writes.start(100)) {
        printAge("in the warm-up", writes);
        printAge("without a snapshot", writes);
        client.put(MARKER, SnapshotMarker.BEGIN_PACED.toStringUtf8());
        printAge("during a snapshot", writes);
        await("the snapshot has advanced, but not ended")
            .until(() ->
                SnapshotMarker.find(client.get(MARKER).getValue())
                    .filter(marker -> !marker.isFirst() && !marker.isEnd())
                    .isPresent());
        load.stop();
      }
      await().atMost(TIMEOUT).until(() -> writes.hasAllAfter(0));
      writes.verifyAfter(0);
    }
    assertHasAllKeys(b);
  }

  /**
   * Client writes arrive at 100 per second, because the size of a batch affects its compression.
   */
  @Test
  void topicGrowth() throws Exception {
    assertThat(SECONDS).as("picsou.seconds, which the recorded history limits").isBetween(1, 34);
    startServers(3, "a.topic.sent=sent\nb.topic.received=received");
    PairFixture.connect(pair, output -> {}, 0, "start", "a", "b");
    printGrowth("random values of 500 B", PairSpeedIT::randomWrite);
    printGrowth("Kubernetes history", PairSpeedIT::kubernetesWrite);
  }

  private static List<RequestOp> randomWrite(int number) {
    ByteString value = ByteString.copyFrom(Payloads.random(500).of(number));
    return List.of(Requests.put(EtcdClient.bytes("app/" + number), value));
  }

  private static List<RequestOp> kubernetesWrite(int number) {
    return EtcdRevision.decode(Payloads.kubernetes().of(number)).operations().stream()
        .map(
            each -> Requests.putOrDelete(EtcdClient.bytes("app/").concat(each.key()), each.value()))
        .toList();
  }

  private void printGrowth(String data, IntFunction<List<RequestOp>> write) throws Exception {
    long sent = topicBytes("sent");
    long received = topicBytes("received");
    int writes = 100 * SECONDS;
    double rate;
    // One client alone would wait too long for each commit to keep the rate.
    ScheduledExecutorService clients = Executors.newScheduledThreadPool(16);
    try (EtcdClient primary = a.client(0);
        EtcdClient standby = b.client(0)) {
      List<Future<?>> commits = new ArrayList<>();
      long start = System.nanoTime();
      for (int number = 1; number <= writes; number++) {
        List<RequestOp> operations = write.apply(number);
        commits.add(
            clients.schedule(() -> primary.txn(operations), 10L * number, TimeUnit.MILLISECONDS));
      }
      for (Future<?> commit : commits) {
        commit.get();
      }
      rate = writes * 1e9 / (System.nanoTime() - start);
      primary.put("app/end/" + data, "");
      await().atMost(TIMEOUT).until(() -> standby.count("app/end/" + data) == 1);
      assertThat(standby.count("app/")).isEqualTo(primary.count("app/"));
    } finally {
      clients.shutdownNow();
    }
    assertThat(topicBytes("received")).isGreaterThan(received);
    System.out.printf(
        Locale.ROOT,
        "result: %s, %.0f writes/s: %d B per write at the primary, %d B at the standby%n",
        data,
        rate,
        (topicBytes("sent") - sent) / writes,
        (topicBytes("received") - received) / writes);
  }

  private long topicBytes(String topic) throws IOException {
    return KafkaProcess.topicBytes(directory.resolve("kafka"), topic);
  }

  /** Starts etcd and a worker for each site, and one broker. Writes the pair file. */
  private void startServers(int members, String setting) throws IOException, InterruptedException {
    a = startEtcd("a", members);
    b = startEtcd("b", members);
    KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"));
    servers.register(kafka::close);
    workerOfA = startWorker("worker-a", kafka);
    ConnectWorkers workerOfB = startWorker("worker-b", kafka);
    workerOfA.awaitReady();
    workerOfB.awaitReady();
    String sides = PairLines.side("a", a, workerOfA) + PairLines.side("b", b, workerOfB);
    String login = "etcd.user=%s%netcd.password=%s%n".formatted(USER, PASSWORD);
    // TimedWrites uses the second prefix.
    pair =
        Files.writeString(
            directory.resolve("pair.properties"),
            sides.replace("=app/", "=app/,bench/") + login + setting);
  }

  private EtcdCluster startEtcd(String side, int members) {
    EtcdCluster cluster =
        EtcdCluster.startOnSlowDisks(
            directory.resolve(side), members, SlowDisk.PRODUCTION, ROOT, QUOTA);
    servers.register(cluster::close);
    Etcdctl.addUser(cluster, USER, List.of(""), List.of());
    Etcdctl.enableAuthentication(cluster);
    return cluster;
  }

  private static io.picsou.lab.bench.workload.EtcdClient logIn(String endpoint) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(URI.create(endpoint).getAuthority()).usePlaintext().build();
    try {
      String token =
          AuthGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT)
              .authenticate(
                  AuthenticateRequest.newBuilder().setName(USER).setPassword(PASSWORD).build())
              .getToken();
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
      return new io.picsou.lab.bench.workload.EtcdClient(
          endpoint, MetadataUtils.newAttachHeadersInterceptor(headers));
    } finally {
      channel.shutdownNow();
    }
  }

  private void bump(EtcdCluster cluster, long revisions) {
    cluster.restore(
        backUp(cluster), /* sameId= */ true, "--bump-revision=" + revisions, "--mark-compacted");
  }

  private void copy() {
    print("first copy", time(pair, "Copying", "has all", "start", "a", "b"));
  }

  private Path backUp(EtcdCluster cluster) {
    Path backup = directory.resolve("backup-" + UUID.randomUUID());
    Etcdctl.save(cluster, backup);
    return backup;
  }

  /** Stops all other servers first, so that the restore has the CPUs to itself. */
  private void restorePrimary(Path backup, String... flags) throws IOException {
    servers.close();
    servers.register(a::close);
    a.wipe();
    a.close();
    long start = System.nanoTime();
    a.restore(backup, /* sameId= */ true, flags);
    print("restore from a backup", System.nanoTime() - start);
    assertHasAllKeys(a);
  }

  private static void printAge(String when, TimedWrites writes) throws InterruptedException {
    List<Double> ages = new ArrayList<>();
    long start = System.nanoTime();
    while (System.nanoTime() - start < Duration.ofSeconds(SECONDS).toNanos()) {
      Thread.sleep(20);
      long written = writes.readNewestNanos();
      ages.add((double) (System.nanoTime() - written));
    }
    Spread age = Spread.of(ages.stream());
    print("median age " + when, (long) age.median());
    print("maximum age " + when, (long) age.max());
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
    System.out.printf(Locale.ROOT, "result: %,d keys, %s: %.3f s%n", KEYS, what, nanos / 1e9);
  }

  /**
   * Fills the primary as Kubernetes does: names are random, values compress well, and keys share
   * leases.
   */
  private static void fill(EtcdCluster primary, int keys, int bytes, boolean leased) {
    Random random = new Random(1);
    byte[] noise = new byte[bytes / 8];
    long lease = 0;
    try (EtcdClient client = primary.client(0)) {
      for (int first = 0; first < keys; first += KEYS_PER_REVISION) {
        List<RequestOp> puts = new ArrayList<>();
        for (int i = first; i < Math.min(keys, first + KEYS_PER_REVISION); i++) {

          if (leased && i % KEYS_PER_LEASE == 0) {
            lease = client.grant(TTL_SECONDS);
          }
          String key =
              String.format(
                  Locale.ROOT,
                  "app/%s/%03d/%016x",
                  leased ? "events" : "pods",
                  i % DIRECTORIES,
                  random.nextLong());
          random.nextBytes(noise);
          puts.add(EtcdClient.putOp(key, HexFormat.of().formatHex(noise).repeat(4), lease));
        }
        client.txn(puts);
      }
      // Leased keys are written while the pair runs, whose source still needs their revisions.
      if (!leased) {
        client.compact(client.revision());
      }
    }
  }

  private static void assertHasAllKeys(EtcdCluster cluster) {
    try (EtcdClient client = cluster.client(0)) {
      assertThat(client.count("app/")).isEqualTo(KEYS);
    }
  }

  private ConnectWorkers startWorker(String name, KafkaProcess kafka) throws IOException {
    Path plugins = directory.resolve(name + "-plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Map<String, String> settings = ThreeHosts.requiredSettings(kafka.bootstrap(), plugins);
    settings.put("group.id", name);
    for (String store : List.of("config", "offset", "status")) {
      settings.put(store + ".storage.topic", name + "-" + store);
      settings.put(store + ".storage.replication.factor", "1");
    }
    ConnectWorkers worker =
        new ConnectWorkers(
            directory, List.of(Host.loopback(name)), KafkaJvm.USUAL.withHeap("2g"), settings);
    servers.register(worker::close);
    worker.start();
    return worker;
  }
}
