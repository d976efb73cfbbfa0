package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.compare.CompareOptions.Hosting;
import io.picsou.lab.bench.replica.CompilerMeter;
import io.picsou.lab.bench.replica.ProcessMeter;
import io.picsou.testkit.LocalKafka;
import io.picsou.testkit.LocalKafkaOptions;
import io.picsou.testkit.LocalKafkaOptions.Place;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The Kafka brokers that are started for one run of the Kafka baseline. */
record LocalBrokers(LocalKafka kafka, List<CompilerMeter> compilers)
    implements BenchDeployment.Servers {
  /** The number of brokers in the paper's evaluation. */
  static final int COUNT = 3;

  /**
   * Starts the brokers on their hosts, and waits until they are ready.
   *
   * @param directory for their data
   */
  static LocalBrokers start(Hosting hosting, Sites sites, Path directory)
      throws IOException, InterruptedException {
    List<Place> places =
        IntStream.range(0, COUNT)
            .mapToObj(sites::broker)
            .map(host -> new Place(host.address(), host.commandPrefix()))
            .toList();
    LocalKafkaOptions options = LocalKafkaOptions.in(directory.resolve("kafka"));
    List<String> jvm = new ArrayList<>(options.jvm());
    if (hosting.java().contains(Hosting.C1_ONLY)) {
      // The brokers use the same JIT compiler as the replicas that they are compared with.
      jvm.add(Hosting.C1_ONLY);
    }
    LocalKafka kafka =
        LocalKafka.start(
            new LocalKafkaOptions(
                options.libs(),
                options.directory(),
                places,
                jvm,
                options.broker(),
                options.startTimeout()));
    return new LocalBrokers(kafka, kafka.pids().stream().map(CompilerMeter::new).toList());
  }

  String bootstrap() {
    return kafka.bootstrap();
  }

  @Override
  public Optional<BenchDeployment.Cost> cost() throws IOException {
    List<Long> pids = kafka.pids();
    if (pids.size() < COUNT) {
      throw new IOException("a Kafka broker exited during the run");
    }
    long now = System.nanoTime();
    return Optional.of(
        new BenchDeployment.Cost(
            pids.stream().mapToLong(ProcessMeter::cpuNanos).sum(),
            compilers.stream().mapToLong(each -> each.nanos(now)).sum(),
            pids.stream().mapToLong(ProcessMeter::peakBytes).sum()));
  }

  /**
   * Kills the brokers. Their data is no longer needed, so a clean shutdown would only cost time.
   */
  @Override
  public void close() {
    try {
      kafka.kill();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      kafka.close();
    }
  }
}
