package io.picsou.lab.bench.compare;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kafka cluster that the benchmark did not start. Closing it deletes only the benchmark's topics.
 *
 * @param bootstrap a comma-separated list of host:port
 */
record ExistingBrokers(String bootstrap, List<String> topics) implements BenchDeployment.Servers {
  private static final Logger LOG = LoggerFactory.getLogger(ExistingBrokers.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  @Override
  public void close() {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin.deleteTopics(topics).all().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("could not delete topics {} at {}: {}", topics, bootstrap, e.toString());
    } catch (InterruptedException e) {
      LOG.warn("interrupted before deleting topics {} at {}", topics, bootstrap);
      Thread.currentThread().interrupt();
    }
  }
}
