package io.picsou.standby.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.common.local.BoundProcess;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the speed of the mirror with that of {@code etcdctl make-mirror}, on the same source and
 * in the same run. {@code -Dpicsou.mirror.keys} sets the number of keys.
 */
@Tag("slow")
@Tag("alone")
class MirrorSpeedIT {
  private static final int KEYS = Integer.getInteger("picsou.mirror.keys", 5_000);
  private static final int BATCH = 100;
  private static final int WRITERS = 8;
  private static final int WRITES_EACH = 250;
  private static final String VALUE = "x".repeat(100);

  @TempDir Path directory;

  private record Results(Duration copy, List<Long> delays) {
    double delayMillis(double part) {
      return delays.get((int) (part * (delays.size() - 1))) / 1e6;
    }

    String text(String name) {
      return String.format(
          Locale.ROOT,
          "%s: %d keys in %.1f s, then %d changes with a delay of %.1f ms (99 %%: %.1f ms)",
          name,
          KEYS,
          copy.toMillis() / 1e3,
          delays.size(),
          delayMillis(0.5),
          delayMillis(0.99));
    }
  }

  @Test
  void isFasterThanMakeMirror() throws Exception {
    try (TwoClusters both = TwoClusters.start(directory, 1);
        EtcdCluster other = EtcdCluster.start(directory.resolve("other"), 1)) {
      for (int first = 0; first < KEYS; first += BATCH) {
        List<RequestOp> puts =
            IntStream.range(first, first + BATCH)
                .mapToObj(i -> EtcdClient.putOp("old/" + i, VALUE))
                .toList();
        both.source.txn(puts);
      }
      Results ours = mirror(both);
      Results theirs = makeMirror(both, other);
      System.out.println(ours.text("picsou mirror"));
      System.out.println(theirs.text("etcdctl make-mirror"));
      assertThat(ours.copy()).isLessThan(theirs.copy());
      assertThat(ours.delays()).hasSameSizeAs(theirs.delays());
      assertThat(ours.delayMillis(0.5)).isLessThan(theirs.delayMillis(0.5));
    }
  }

  private static Results mirror(TwoClusters both) throws Exception {
    long begin = System.nanoTime();
    try (MirrorRun mirror = MirrorRun.start(both.all())) {
      Duration copy = awaitKeys(both.target, begin);
      Awaitility.await().until(() -> mirror.progress().phase() == MirrorProgress.Phase.FOLLOWING);
      return new Results(
          copy, new Arrivals(both.from, both.to, "a/").measure(WRITERS, WRITES_EACH));
    }
  }

  private Results makeMirror(TwoClusters both, EtcdCluster other) throws Exception {
    String program = EtcdCluster.program("etcdctl").toString();
    List<String> command =
        List.of(
            program,
            "--endpoints",
            both.from.endpoint(0),
            "make-mirror",
            "--prefix",
            "old/",
            other.endpoint(0).substring("http://".length()));
    long begin = System.nanoTime();
    Process process = BoundProcess.start(command, directory.resolve("make-mirror.log"));
    try (EtcdClient target = new EtcdClient(other.endpoint(0))) {
      Duration copy = awaitKeys(target, begin);
      return new Results(
          copy, new Arrivals(both.from, other, "old/new/").measure(WRITERS, WRITES_EACH));
    } finally {
      process.destroyForcibly();
    }
  }

  private static Duration awaitKeys(EtcdClient target, long begin) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofMillis(50))
        .until(() -> target.count("old/") == KEYS);
    return Duration.ofNanos(System.nanoTime() - begin);
  }
}
