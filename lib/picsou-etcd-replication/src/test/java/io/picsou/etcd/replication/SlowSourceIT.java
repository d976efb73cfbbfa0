package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.api.PutRequest;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.EtcdReaderOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The source's disk is so slow that further revisions arrive during each of the reader's own
 * requests.
 */
@Tag("slow")
@Tag("ci")
class SlowSourceIT {
  private static final Duration FSYNC = Duration.ofMillis(20);
  private static final int FRAMES = 20;

  @TempDir private Path directory;

  @Test
  void leasedKeysArePassedOnWhileMoreArrive() {
    ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    try (EtcdCluster cluster = EtcdCluster.startOnSlowDisks(directory, 1, FSYNC, Map.of());
        EtcdClient client = cluster.client(0);
        EtcdLogReader reader =
            EtcdLogReader.open(
                ReaderRun.config(cluster.endpoint(0)),
                EtcdReaderOptions.of("a"),
                EtcdOffset.START)) {
      long lease = client.grant(600);
      AtomicLong keys = new AtomicLong();
      // The writes overlap, but must not pile up in an etcd that lacks CPU time.
      Semaphore window = new Semaphore(16);
      Runnable put =
          () -> {
            if (window.tryAcquire()) {
              PutRequest request =
                  EtcdClient.putOp("lock/" + keys.incrementAndGet(), "", lease).getRequestPut();
              client.member().kvAsync().put(request).addListener(window::release, Runnable::run);
            }
          };
      Future<?> writes = writer.scheduleWithFixedDelay(put, 0, 10, TimeUnit.MILLISECONDS);

      AtomicLong framesWithLeases = new AtomicLong();
      await("frames arrive although none is full")
          .until(() ->
              hasLeases(reader.read(Integer.MAX_VALUE, FSYNC))
                  && framesWithLeases.incrementAndGet() == FRAMES);
      assertThat(writes).isNotDone();
    } finally {
      writer.shutdownNow();
    }
  }

  private static boolean hasLeases(Frame frame) {
    return frame != null
        && frame.entries().stream()
            .flatMap(entry -> entry.headers().stream())
            .anyMatch(header -> header.name().equals("picsou.leases"));
  }
}
