package io.picsou.it;

import io.picsou.testkit.Host;
import io.picsou.testkit.KafkaBrokers;
import io.picsou.testkit.ServerProcess;
import io.picsou.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/**
 * One Kafka process on loopback that is both the broker and the KRaft controller. Restarts keep
 * data and ports. Not thread-safe.
 */
public final class KafkaProcess implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(240);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "5",
          "transaction.state.log.replication.factor", "1",
          "transaction.state.log.min.isr", "1",
          "transaction.state.log.num.partitions", "5",
          "group.initial.rebalance.delay.ms", "0",
          "message.max.bytes", "" + 16 * 1024 * 1024);

  private static KafkaProcess shared;

  private final KafkaBrokers broker;

  private KafkaProcess(Path directory, KafkaJvm jvm) {
    List<Host> hosts = List.of(new Host("broker", "localhost", List.of()));
    broker = new KafkaBrokers(directory, hosts, jvm.withHeap("512m"));
    Unchecked.run(() -> broker.configure(SETTINGS));
    Unchecked.run(broker::format);
  }

  /** Starts a broker with its data and log in {@code directory} and waits until it answers. */
  static KafkaProcess start(Path directory) {
    return start(directory, KafkaJvm.USUAL);
  }

  static KafkaProcess start(Path directory, KafkaJvm jvm) {
    KafkaProcess kafka = new KafkaProcess(directory, jvm);
    kafka.restart();
    return kafka;
  }

  /**
   * Returns the broker that the tests of this JVM use one after the other. {@link #close} deletes
   * its topics, and with them their committed offsets. A test that kills or suspends its broker
   * must {@linkplain #start start} its own.
   */
  static KafkaProcess shared() {
    if (shared == null) {
      shared = start(TestFiles.jvmDirectory().resolve("kafka"));
    }
    return shared;
  }

  String bootstrap() {
    return broker.bootstrap();
  }

  void createTopic(String name, int partitions) {
    NewTopic topic = new NewTopic(name, partitions, (short) 1);
    request("create topic " + name, admin -> admin.createTopics(List.of(topic)).all());
  }

  /** Deletes the oldest records of a topic's first partition, as retention does. */
  void deleteRecords(String topic, long beforeOffset) {
    Map<TopicPartition, RecordsToDelete> records =
        Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(beforeOffset));
    request("delete records of " + topic, admin -> admin.deleteRecords(records).all());
  }

  /** Sends a signal to the broker, such as STOP or CONT. */
  void signal(String name) throws IOException, InterruptedException {
    requireOwn();
    signal(broker.process(0), name);
  }

  public static void signal(ServerProcess server, String name)
      throws IOException, InterruptedException {
    String pid = Long.toString(server.pid());
    if (new ProcessBuilder("kill", "-" + name, pid).start().waitFor() != 0) {
      throw new IOException(server.host().name() + " did not get SIG" + name);
    }
  }

  void kill() {
    requireOwn();
    broker.close();
  }

  /** A fault of the shared broker would fail the later tests of this JVM instead of its cause. */
  private void requireOwn() {
    if (this == shared) {
      throw new IllegalStateException("A test that disturbs its broker must start its own.");
    }
  }

  void restart() {
    Unchecked.run(broker::start);
    Unchecked.run(() -> broker.await(0, START_TIMEOUT, this::answers));
  }

  @Override
  public void close() {
    if (this == shared) {
      Set<String> topics = request("list the topics", admin -> admin.listTopics().names());
      request("delete " + topics, admin -> admin.deleteTopics(topics).all());
    } else {
      broker.close();
    }
  }

  private <T> T request(String action, Function<Admin, Future<T>> call) {
    try (Admin admin = admin(REQUEST_TIMEOUT)) {
      return call.apply(admin).get(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("failed to " + action, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private boolean answers() throws InterruptedException {
    try (Admin admin = admin(PROBE_TIMEOUT)) {
      return !admin
          .describeCluster()
          .nodes()
          .get(PROBE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .isEmpty();
    } catch (ExecutionException | TimeoutException notYet) {
      return false;
    }
  }

  private Admin admin(Duration timeout) {
    return Admin.create(
        Map.of(
            "bootstrap.servers", bootstrap(),
            "default.api.timeout.ms", "" + timeout.toMillis(),
            "request.timeout.ms", "" + timeout.toMillis() / 2));
  }
}
