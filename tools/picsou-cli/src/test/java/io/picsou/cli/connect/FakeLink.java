package io.picsou.cli.connect;

import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.EtcdReaderOptions;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectorType;
import io.picsou.standby.pair.model.PairLink;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates the workers of two sides. Once all four connectors of a mirror are running, it connects
 * a real etcd reader to a real applier with their settings, without Kafka in between.
 */
final class FakeLink implements AutoCloseable {
  /** The line of a pair file that declares that the fake sink reports no end of its topic. */
  static final String NO_DRAIN_REPORTS = "etcd.drain.reports=false";

  private final Map<String, FakeWorkers> sides = new HashMap<>();
  private final Map<String, EtcdOffset> positions = new HashMap<>();

  /**
   * The settings of the source, the sink and the sender that are replicating; empty if none are.
   */
  private List<Map<String, String>> active = List.of();

  private Thread thread;
  private volatile boolean stopped;

  FakeLink() throws IOException {
    sides.put("a", new FakeWorkers(this::update));
    sides.put("b", new FakeWorkers(this::update));
  }

  FakeWorkers workers(String side) {
    return sides.get(side);
  }

  private synchronized void update() {
    List<Map<String, String>> wanted = wanted("a", "b");
    wanted = wanted.isEmpty() ? wanted("b", "a") : wanted;
    if (!wanted.equals(active)) {
      stop();
      active = wanted;
      if (!wanted.isEmpty()) {
        stopped = false;
        thread = new Thread(this::run, "fake-mirror");
        thread.start();
      }
    }
  }

  private List<Map<String, String>> wanted(String from, String to) {
    String mirror = from + "-to-" + to + "-";
    Map<String, String> source = sides.get(from).running(mirror + "etcd-source");
    Map<String, String> sender = sides.get(from).running(mirror + "picsou-sink");
    Map<String, String> receiver = sides.get(to).running(mirror + "picsou-source");
    Map<String, String> sink = sides.get(to).running(mirror + "etcd-sink");
    boolean all = source != null && sender != null && receiver != null && sink != null;
    return all ? List.of(source, sink, sender) : List.of();
  }

  private void run() {
    Map<String, String> source = active.get(0);
    String link = active.get(2).get(PairLink.LINK);
    EtcdOffset position = positions.getOrDefault(link, EtcdOffset.START);
    try (EtcdLogReader reader =
            EtcdLogReader.open(
                EtcdConfig.of(source).member(0),
                new EtcdReaderOptions(
                    source.get("rsm.id"),
                    link.substring(0, "a-to-b-".length()) + ConnectorType.ETCD_SOURCE,
                    0,
                    0,
                    Long.MAX_VALUE),
                position);
        EtcdApplier applier =
            EtcdApplier.open(EtcdConfig.of(active.get(1)), source.get("rsm.id"))) {
      while (!stopped) {
        Frame next = reader.read(1 << 20, Duration.ofMillis(50));
        if (next != null) {
          repeat(() -> applier.apply(next));
          repeat(applier::flush);
          positions.put(link, reader.offset(next.last()));
        } else {
          repeat(applier::flush); // An entry without operations is checkpointed after a delay.
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RsmException e) {
      // A promotion ends the sink's task before the command removes the connector.
      if (!e.getMessage().contains("is fenced") && !stopped) {
        throw e;
      }
    }
  }

  private interface Step {
    void take() throws InterruptedException;
  }

  private void repeat(Step step) throws InterruptedException {
    while (true) {
      try {
        step.take();
        return;
      } catch (RsmException e) {
        if (!e.retriable() || stopped) {
          throw e;
        }
      }
    }
  }

  private void stop() {
    stopped = true;
    if (thread != null) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void close() {
    stop();
    sides.values().forEach(FakeWorkers::close);
  }
}
