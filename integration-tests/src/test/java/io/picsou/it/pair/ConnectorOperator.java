package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Sets;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestSecurity;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a worker's connectors equal to the files that were last deployed for each side, as Strimzi
 * does. It never changes offsets.
 */
final class ConnectorOperator implements AutoCloseable {
  private final Path directory;

  private final ConnectCluster worker;
  private final Map<String, Map<String, Map<String, String>>> bySide = new HashMap<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> rounds;

  ConnectorOperator(Path directory, ConnectProcess process) {
    this.directory = directory;

    this.worker =
        new ConnectCluster(
            new PairSide("worker", Map.of("workers", process.address())),
            new RestSecurity(null, null, null, null),
            ProgressOutput.silent());
    this.rounds = timer.scheduleWithFixedDelay(this::reconcile, 2, 2, TimeUnit.SECONDS);
  }

  /** Deploys the files of some sides, one side after the other. */
  synchronized void deploy(String... sides) {
    for (String side : sides) {
      Map<String, Map<String, String>> connectors = new TreeMap<>();
      for (File file : directory.resolve(side).toFile().listFiles()) {
        connectors.put(file.getName().replace(".json", ""), read(file));
      }
      bySide.put(side, connectors);
      reconcile();
    }
  }

  private static Map<String, String> read(File file) {
    try {
      return new ObjectMapper().readValue(file, new TypeReference<Map<String, String>>() {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Changes a setting until the next deployment. */
  synchronized void override(String side, String connector, String key, String value) {
    bySide.get(side).get(connector).put(key, value);
    reconcile();
  }

  private synchronized void reconcile() {
    Map<String, Map<String, String>> wanted = new TreeMap<>();
    bySide.values().forEach(wanted::putAll);
    try {
      Map<String, RegisteredConnector> found = worker.connectors();
      for (String name : Sets.difference(found.keySet(), wanted.keySet())) {
        worker.remove(name);
      }
      for (Map.Entry<String, Map<String, String>> each : wanted.entrySet()) {
        RegisteredConnector present = found.get(each.getKey());
        if (present == null || !present.settings().equals(each.getValue())) {
          worker.change(each.getKey(), each.getValue());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    try {
      assertThat(rounds).isNotDone();
    } finally {
      timer.shutdownNow();
    }
  }
}
