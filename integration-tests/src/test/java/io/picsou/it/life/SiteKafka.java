package io.picsou.it.life;

import com.google.common.collect.Sets;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestResponse;
import io.picsou.standby.pair.rest.RestSecurity;
import io.picsou.standby.pair.rest.WorkerAddress;
import io.picsou.testcontainers.ConnectRest;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.KafkaBrokers;
import io.picsou.testkit.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The broker and the worker of a site, with the settings that docs/install.md recommends. Not
 * thread-safe.
 */
final class SiteKafka implements AutoCloseable {
  private final KafkaBrokers broker;
  private final ConnectWorkers worker;
  private final ConnectClient rest;
  private final String statusTopic;
  private final Map<Servers, Fault> faults = new HashMap<>();

  /** Describes the servers, which {@link #startEmpty} starts. */
  SiteKafka(Path directory, String side, Path plugins) {
    Jvm jvm = KafkaJvm.USUAL.withHeap("512m");
    broker = new KafkaBrokers(directory, List.of(Host.loopback("broker")), jvm);
    Properties settings = TestFiles.exampleWorker(side);
    settings.putAll(
        Map.of(
            "bootstrap.servers", broker.bootstrap(),
            "rest.advertised.host.name", "127.0.0.1",
            "plugin.path", plugins.toString(),
            "exactly.once.source.support", "disabled",
            "offset.storage.partitions", "1",
            "offset.flush.interval.ms", "5000",
            "metadata.max.age.ms", "5000",
            "request.timeout.ms", "10000"));
    statusTopic = settings.getProperty("status.storage.topic");
    Jvm onLargeHost =
        new KafkaJvm(TestFiles.kafkaLibs(), List.of("-XX:ActiveProcessorCount=32"))
            .withHeap("512m");
    worker = new ConnectWorkers(directory, List.of(Host.loopback("worker")), onLargeHost, settings);
    rest =
        new ConnectClient(
            List.of(WorkerAddress.parse(workerUrl())),
            new RestSecurity(null, null, null, null),
            Duration.ofSeconds(30));
  }

  String workerUrl() {
    return worker.urls().get(0);
  }

  /** Starts both servers without any data that they had before. */
  void startEmpty() throws IOException, InterruptedException {
    failAll(Fault.KILL);
    Etcdctl.delete(broker.data(0));
    broker.configure(
        Map.of(
            "offsets.topic.num.partitions", "1",
            "group.initial.rebalance.delay.ms", "0",
            "num.network.threads", "1",
            "num.io.threads", "2",
            "log.index.size.max.bytes", "65536",
            "log.cleaner.dedupe.buffer.size", "8388608"));
    broker.format();
    recover();
  }

  void failBroker(Fault fault) throws IOException, InterruptedException {
    fail(broker, fault);
  }

  void failWorker(Fault fault) throws IOException, InterruptedException {
    fail(worker, fault);
  }

  void failAll(Fault fault) throws IOException, InterruptedException {
    failWorker(fault);
    failBroker(fault);
  }

  private void fail(Servers server, Fault fault) throws IOException, InterruptedException {
    if (fault == Fault.KILL) {
      server.close();
      faults.put(server, fault);
    } else if (faults.putIfAbsent(server, fault) == null) {
      KafkaProcess.signal(server.process(0), "STOP");
    }
  }

  boolean isDown() {
    return !faults.isEmpty();
  }

  void recover() throws IOException, InterruptedException {
    if (isDown()) {
      recover(broker);
      broker.awaitListening();
      recover(worker);
      worker.awaitReady();
      // Only a worker that has joined its group knows that a connector does not exist.
      Waits.await("the worker is in its group")
          .ignoreExceptions()
          .until(
              () -> rest.send(Request.get("/connectors/none")).status() == RestResponse.NOT_FOUND);
    }
  }

  private void recover(Servers server) throws IOException, InterruptedException {
    Fault fault = faults.remove(server);
    if (fault == Fault.KILL) {
      server.start();
    } else if (fault == Fault.FREEZE) {
      KafkaProcess.signal(server.process(0), "CONT");
    }
  }

  void deleteLinkTopics() throws IOException, InterruptedException {
    recover(broker);
    broker.awaitListening();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
      Waits.retry(
          "the topics are deleted",
          () -> {
            Set<String> topics =
                Sets.filter(admin.listTopics().names().get(), name -> name.contains("-to-"));
            admin.deleteTopics(topics).all().get();
            return topics;
          });
    }
  }

  /** Writes what a suspended worker writes when it finds that another one has taken over. */
  void writeStaleStatus() throws IOException, InterruptedException {
    recover();
    String status =
        """
        {"state":"UNASSIGNED","trace":null,"worker_id":"127.0.0.1:1","generation":0}\
        """;
    try (Producer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", broker.bootstrap()),
            new StringSerializer(),
            new StringSerializer())) {
      for (RegisteredConnector each : connectors()) {
        Waits.retry(
            "the status is written",
            () ->
                producer
                    .send(
                        new ProducerRecord<>(
                            statusTopic, "status-connector-" + each.name(), status))
                    .get());
      }
    }
  }

  List<RegisteredConnector> connectors() {
    RestResponse response =
        Waits.await("the worker lists its connectors")
            .ignoreExceptions()
            .until(
                () -> rest.send(Request.get("/connectors?expand=info&expand=status")),
                RestResponse::isSuccess);
    return List.copyOf(response.connectors(response).values());
  }

  void register(RegisteredConnector connector) {
    new ConnectRest(workerUrl()).put(connector.name(), connector.settings());
  }

  /** Returns the errors of the failed tasks. */
  List<String> failures() {
    return connectors().stream().flatMap(each -> each.failures().stream()).toList();
  }

  @Override
  public void close() {
    worker.close();
    broker.close();
  }
}
