package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.picsou.cli.Picsou;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Host;
import io.picsou.testkit.KafkaBrokers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Elects a broker that lacks the last records of a pair's topics, while a client writes. Both sides
 * share three brokers.
 */
@Tag("slow")
class UncleanElectionIT {
  private static final Path WORK = TestFiles.workDirectory(UncleanElectionIT.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /**
   * The node IDs of the brokers. The third one keeps Connect's topics, and the undamaged
   * partitions.
   */
  private static final int LEADER = 1;

  private static final int STALE = 2;
  private static final int HEALTHY = 3;

  private final SteadyClient client = new SteadyClient();
  private final KafkaBrokers brokers =
      new KafkaBrokers(
          WORK,
          IntStream.range(0, 3)
              .mapToObj(i -> new Host("broker" + i, "127.0.0.1", List.of()))
              .toList(),
          KafkaJvm.USUAL.withHeap("320m"));
  private final Path pair = WORK.resolve("pair.properties");

  @Test
  void onePartitionHealsByItselfAndAllWithAPlainStart() throws Exception {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    brokers.configure(
        Map.of(
            "default.replication.factor",
            "3",
            "offsets.topic.num.partitions",
            "1",
            "group.initial.rebalance.delay.ms",
            "0"));
    brokers.format();
    brokers.start();
    try (brokers;
        EtcdCluster a = EtcdCluster.start(WORK.resolve("a"), 3);
        EtcdCluster b = EtcdCluster.start(WORK.resolve("b"), 3);
        ConnectProcess worker = startWorker(plugins);
        client) {
      Files.writeString(
          pair,
          "topic.creation.default.min.insync.replicas=1\n"
              + side("a", a, worker)
              + side("b", b, worker));
      client.writeTo(a);
      start();

      loseTails(1);
      client.awaitReplicationTo(b);
      for (String sink : List.of("a-to-b-picsou-sink", "a-to-b-etcd-sink")) {
        // A running sink may have read the records before they were lost. These have to pass the
        // holes.
        worker.rest().reset(sink);
      }
      assertThat(start()).doesNotContain("Repairing");

      worker.rest().reset("a-to-b-etcd-sink");
      loseTails(3);
      assertThat(start()).contains("Repairing the link").doesNotContain("registered", "incomplete");
      client.assertEachKeyWasWrittenOnce(b);
    }
  }

  private ConnectProcess startWorker(Path plugins) {
    awaitBrokers("three brokers", admin -> admin.describeCluster().nodes().get().size() == 3);
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "exactly.once.source.support",
                "disabled",
                "offset.flush.interval.ms",
                "1000",
                "offset.storage.partitions",
                "1",
                "status.storage.partitions",
                "1",
                "session.timeout.ms",
                "60000",
                "scheduled.rebalance.max.delay.ms",
                "0"));
    Stream.of("config", "offset", "status")
        .forEach(each -> settings.put(each + ".storage.replication.factor", "3"));
    return ConnectProcess.start(WORK, "a", brokers.bootstrap(), plugins, settings);
  }

  private static String side(String name, EtcdCluster etcd, ConnectProcess worker) {
    int first = LocalPorts.range(3);
    return "%s.etcd.endpoints=%s%n%1$s.workers=%s%n%1$s.picsou.listen=%s%n%1$s.picsou.receiving.places=%4$s%n"
        .formatted(
            name, etcd.endpoints(), worker.address(), "127.0.0.1:" + first + "-" + (first + 2));
  }

  /**
   * Makes the first partitions of both topics lose what was written while one of their two replicas
   * was down.
   */
  private void loseTails(int partitions) throws Exception {
    Set<TopicPartition> damaged = new HashSet<>();
    Map<TopicPartition, Optional<NewPartitionReassignment>> placement = new HashMap<>();
    for (String topic : request("the topics", admin -> admin.listTopics().names().get())) {
      for (int index = 0; topic.startsWith("a-to-b-") && index < 3; index++) {
        TopicPartition partition = new TopicPartition(topic, index);
        if (index < partitions) {
          damaged.add(partition);
        }
        placement.put(
            partition,
            Optional.of(
                new NewPartitionReassignment(
                    index < partitions ? List.of(LEADER, STALE) : List.of(HEALTHY))));
      }
    }
    assertThat(damaged).hasSize(2 * partitions);
    awaitBrokers(
        "the reassignment",
        admin -> {
          admin.alterPartitionReassignments(placement).all().get();
          return true;
        });
    awaitInSync(damaged, Set.of(LEADER, STALE));

    brokers.process(STALE - 1).close();
    awaitInSync(damaged, Set.of(LEADER));
    Map<TopicPartition, Long> before = request("the end offsets", admin -> ends(admin, damaged));
    repeat(
        "records that only the leader has",
        admin -> ends(admin, damaged),
        now -> damaged.stream().allMatch(each -> now.get(each) > before.get(each) + 100));
    brokers.process(LEADER - 1).close();
    brokers.start(STALE - 1);
    awaitBrokers(
        "the unclean election",
        admin -> {
          admin.electLeaders(ElectionType.UNCLEAN, damaged).partitions().get();
          return areInSync(admin, damaged, Set.of(STALE));
        });
    brokers.start(LEADER - 1);
    awaitInSync(damaged, Set.of(LEADER, STALE));
  }

  private interface Request<T> {
    T send(Admin admin) throws Exception;
  }

  private void awaitBrokers(String description, Request<Boolean> condition) {
    repeat(description, condition, holds -> holds);
  }

  /** Repeats a request until it has a response, which must not be null. */
  private <T> T request(String description, Request<T> request) {
    return repeat(description, request, response -> true);
  }

  /**
   * Each attempt has a new client, because an old one may know only brokers that are dead by now.
   */
  private <T> T repeat(String description, Request<T> request, Predicate<T> isExpected) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            brokers.bootstrap(),
            "request.timeout.ms",
            5_000,
            "default.api.timeout.ms",
            5_000);
    return await(description)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptions()
        .until(
            () -> {
              try (Admin admin = Admin.create(settings)) {
                return request.send(admin);
              }
            },
            isExpected);
  }

  private static Map<TopicPartition, Long> ends(Admin admin, Set<TopicPartition> partitions)
      throws Exception {
    return Maps.transformValues(
        admin.listOffsets(Maps.toMap(partitions, each -> OffsetSpec.latest())).all().get(),
        each -> each.offset());
  }

  private void awaitInSync(Set<TopicPartition> partitions, Set<Integer> nodes) {
    awaitBrokers(nodes + " are in sync", admin -> areInSync(admin, partitions, nodes));
  }

  private static boolean areInSync(Admin admin, Set<TopicPartition> partitions, Set<Integer> nodes)
      throws Exception {
    Map<String, TopicDescription> topics =
        admin
            .describeTopics(partitions.stream().map(TopicPartition::topic).distinct().toList())
            .allTopicNames()
            .get();
    return partitions.stream()
        .map(each -> topics.get(each.topic()).partitions().get(each.partition()).isr())
        .allMatch(isr -> isr.stream().map(Node::id).collect(Collectors.toSet()).equals(nodes));
  }

  private String start() {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    int exitCode =
        Picsou.commandLine()
            .setOut(writer)
            .setErr(writer)
            .execute("connect", "start", pair.toString(), "a", "b");
    assertThat(exitCode).as("%s", output).isZero();
    return output.toString();
  }
}
