package io.picsou.rsm.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.etcd.internal.read.EtcdLogReader;
import io.picsou.rsm.etcd.internal.read.EtcdOffset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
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
  private static final Duration FSYNC = Duration.ofMillis(50);
  private static final int FRAMES = 10;

  @TempDir private Path directory;

  @Test
  void leasedKeysArePassedOnWhileMoreArrive() {
    ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    try (EtcdCluster cluster = EtcdCluster.startOnSlowDisks(directory, 1, FSYNC, Map.of());
        EtcdClient client = cluster.client(0);
        EtcdLogReader reader =
            EtcdLogReader.open(ReaderRun.config(cluster.endpoint(0)), "a", EtcdOffset.START)) {
      long lease = client.grant(600);
      AtomicLong keys = new AtomicLong();
      Runnable put =
          () -> {
            // The writes must not wait for each other.
            Future<?> unused =
                client
                    .member()
                    .kvAsync()
                    .put(
                        EtcdClient.putOp("lock/" + keys.incrementAndGet(), "", lease)
                            .getRequestPut());
          };
      Future<?> writes = writer.scheduleAtFixedRate(put, 0, 5, TimeUnit.MILLISECONDS);

      AtomicLong framesWithTtls = new AtomicLong();
      await("frames arrive although none is full")
          .until(
              () ->
                  hasTtls(reader.read(Integer.MAX_VALUE, FSYNC))
                      && framesWithTtls.incrementAndGet() == FRAMES);
      assertThat(writes).isNotDone();
    } finally {
      writer.shutdownNow();
    }
  }

  private static boolean hasTtls(Frame frame) {
    return frame != null
        && frame.entries().stream()
            .flatMap(entry -> entry.headers().stream())
            .anyMatch(header -> header.name().equals("picsou.lease.ttls"));
  }
}
