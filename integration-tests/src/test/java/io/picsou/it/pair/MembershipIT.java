package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.cli.Picsou;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.RepeatedAction;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Changes the members of a pair while a client writes. {@code -Dpicsou.membership} selects the
 * {@link Sequence}, and {@code -Dpicsou.membership.eos=disabled} runs the worker without
 * exactly-once support.
 */
@Tag("slow")
class MembershipIT {
  private static final String USUAL_ELECTION = "--election-timeout=1000";
  private static final Path WORK = TestFiles.workDirectory(MembershipIT.class);
  private static final Sequence SEQUENCE =
      Sequence.valueOf(System.getProperty("picsou.membership", "short").toUpperCase(Locale.ROOT));
  private static final int PORTS = 5;
  private static final List<String> CONNECTORS =
      List.of("etcd-source", "picsou-sink", "picsou-source", "etcd-sink");

  private final Map<String, Integer> firstPorts =
      Map.of("a", LocalPorts.range(PORTS), "b", LocalPorts.range(PORTS));
  private final Path pair = WORK.resolve("pair.properties");
  private final SteadyClient client = new SteadyClient();
  private EtcdCluster a;
  private EtcdCluster b;
  private ConnectProcess worker;
  private String brokers;

  private enum Sequence {
    /** Some changes are refused, and then the standby grows. */
    SHORT,
    /** The standby grows, the primary grows and shrinks, and the pair fails over. */
    FULL,
    /** Each kind of failover follows an interrupted change. */
    INTERRUPTED
  }

  @Test
  void membersChangeWithoutANewCopy() throws Exception {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Map<String, String> support =
        Map.of(
            "exactly.once.source.support", System.getProperty("picsou.membership.eos", "enabled"));
    try (EtcdCluster first =
            EtcdCluster.start(
                WORK.resolve("a"), SEQUENCE == Sequence.FULL ? 3 : 1, USUAL_ELECTION);
        EtcdCluster second = EtcdCluster.start(WORK.resolve("b"), 1, USUAL_ELECTION);
        KafkaProcess kafka = KafkaProcess.shared();
        ConnectProcess process =
            ConnectProcess.start(WORK, "both", kafka.bootstrap(), plugins, support);
        client) {
      a = first;
      b = second;
      worker = process;
      brokers = kafka.bootstrap();
      client.writeTo(a);
      writePairFile();
      connect(0, "start", "a", "b");

      switch (SEQUENCE) {
        case SHORT -> growStandby();
        case FULL -> resizeBothAndFailOver();
        case INTERRUPTED -> failOverDuringChanges();
      }
    }
  }

  private void growStandby() throws IOException {
    resize(b, 2);
    assertRefusalsAndDryRunsChangeNothing();
    applyChange("the standby grows to 2");
    client.assertEachKeyWasWrittenOnce(b);
  }

  private void resizeBothAndFailOver() throws IOException {
    resize(b, 3);
    applyChange("the standby grows to 3");
    resize(a, 5);
    applyChange("the primary grows to 5");
    resize(a, 3);
    applyChange("the primary shrinks to 3");
    client.assertEachKeyWasWrittenOnce(b);
    connect(0, "failover", "b");
    assertReplicates(b, a);
  }

  private void failOverDuringChanges() throws IOException {
    resize(b, 2);
    interruptChange("a", "b");
    connect(0, "stop");
    client.stop();
    assertThat(connect(0, "failover", "b")).contains("Handing the link over", "a has all");
    assertReplicates(b, a);

    resize(a, 2);
    resize(b, 1);
    interruptChange("b", "a");
    connect(0, "failover", "a", "--lost");
    assertReplicates(a, b);
  }

  private void assertReplicates(EtcdCluster primary, EtcdCluster standby) {
    client.writeTo(primary);
    client.awaitReplicationTo(standby);
    client.stop();
    await().untilAsserted(() -> client.assertHasAll(standby));
  }

  private void assertRefusalsAndDryRunsChangeNothing() throws IOException {
    writePairFile("b.etcd.endpoints=" + b.endpoints() + "," + a.endpoint(0));
    assertThat(connect(1, "start", "a", "b")).contains("belong to different etcd clusters");
    writePairFile("b.topic.received=absent", "b.command.kafka.bootstrap.servers=" + brokers);
    assertThat(connect(1, "start", "a", "b")).contains("does not exist", "Nothing was changed");
    writePairFile("etcd.include.prefixes=app/,other/");
    assertThat(connect(1, "start", "a", "b")).contains("Nothing was changed", "--replace");
    assertThat(connect(1, "failover", "b", "--lost", "--dry-run")).contains("Undo that change");
    writePairFile();
    assertThat(connect(0, "start", "a", "b", "--dry-run"))
        .contains("Would change in a-to-b-picsou-source: tasks.max from '1' to '2'.");
    client.awaitReplicationTo(b);
  }

  private void applyChange(String what) throws IOException {
    writePairFile();
    AtomicLong longestPause = new AtomicLong();
    try (EtcdClient standby = b.client(0)) {
      RepeatedAction monitor = monitorPauses(standby, longestPause);
      try (monitor) {
        assertThat(connect(0, "start", "a", "b")).contains("Handing the link over");
        client.awaitReplicationTo(b);
      }
    }
    for (String connector : CONNECTORS) {
      assertThat(worker.rest().failures("a-to-b-" + connector)).isEmpty();
    }
    System.out.printf(
        "When %s, replication pauses for %s ms%n",
        what, Duration.ofNanos(longestPause.get()).toMillis());
  }

  /** Measures how long no key arrives, and checks that the copy is complete all the time. */
  private static RepeatedAction monitorPauses(EtcdClient standby, AtomicLong longestNanos) {
    AtomicLong keys = new AtomicLong();
    AtomicLong since = new AtomicLong(System.nanoTime());
    return new RepeatedAction(
        Duration.ofMillis(200),
        () -> {
          long count = standby.count(SteadyClient.PREFIX);
          longestNanos.accumulateAndGet(System.nanoTime() - since.get(), Math::max);
          if (keys.getAndSet(count) != count) {
            since.set(System.nanoTime());
          }
          assertThat(standby.get("picsou/applied/state/a").getValue().toStringUtf8())
              .isEqualTo("v1 complete");
        });
  }

  /** Ends a change when only the standby's connectors are ready for the new members. */
  private void interruptChange(String from, String to) throws IOException {
    writePairFile();
    StringWriter output =
        new StringWriter() {
          private boolean interrupted;

          @Override
          public void flush() {
            if (!interrupted
                && toString().contains("offsets of %s-to-%s-etcd".formatted(from, to))) {
              interrupted = true;
              throw new IllegalStateException("killed");
            }
          }
        };
    assertThat(connect(output, 1, "start", from, to)).contains("killed");
  }

  private static void resize(EtcdCluster cluster, int members) {
    while (cluster.size() < members) {
      cluster.addMember();
    }
    while (cluster.size() > members) {
      cluster.removeMember();
    }
  }

  /** Writes the pair file. A change replaces the line with the same key. */
  private void writePairFile(String... changes) throws IOException {
    List<String> lines = new ArrayList<>(List.of("etcd.include.prefixes=" + SteadyClient.PREFIX));
    Stream.concat(side("a", a), side("b", b)).forEach(lines::add);
    for (String change : changes) {
      lines.removeIf(line -> line.startsWith(change.substring(0, change.indexOf('=') + 1)));
      lines.add(change);
    }
    Files.write(pair, lines);
  }

  private Stream<String> side(String name, EtcdCluster etcd) {
    String ports = "localhost:" + firstPorts.get(name) + "-" + (firstPorts.get(name) + PORTS - 1);
    return Stream.of(
            "etcd.endpoints=" + etcd.endpoints(),
            "workers=" + worker.address(),
            "picsou.receiving.places=" + ports,
            "picsou.listen=" + ports)
        .map(setting -> name + "." + setting);
  }

  private String connect(int exitCode, String command, String... arguments) {
    return connect(new StringWriter(), exitCode, command, arguments);
  }

  private String connect(StringWriter output, int exitCode, String command, String... arguments) {
    List<String> all = new ArrayList<>(List.of("connect", command, pair.toString()));
    all.addAll(List.of(arguments));
    if (!command.equals("stop")) {
      all.add("--rescue-dir=" + WORK);
    }
    PrintWriter writer = new PrintWriter(output, true);
    int actual =
        Picsou.commandLine().setOut(writer).setErr(writer).execute(all.toArray(String[]::new));
    assertThat(actual).as("%s%n%s", all, output).isEqualTo(exitCode);
    return output.toString();
  }
}
