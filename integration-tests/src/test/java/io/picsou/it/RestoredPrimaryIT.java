package io.picsou.it;

import static io.picsou.it.PairFixture.content;
import static io.picsou.it.PairFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.Etcdctl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The primary of a pair comes back restored or empty while its connectors are running. */
@Tag("slow")
class RestoredPrimaryIT {
  private static final String STOPPED = "was restored from a backup or wiped";
  private static final Map<String, String> ALL_KEYS = Map.of("app/old", "1", "app/new", "2");

  @TempDir private Path directory;

  @Test
  void theStandbyKeepsItsDataUntilTheOperatorDecides() throws IOException {
    try (PairFixture pair = new PairFixture(directory)) {
      EtcdCluster a = pair.a;
      EtcdCluster b = pair.b;
      Path empty = directory.resolve("empty");
      Etcdctl.save(b, empty);
      put(a, "app/old", "1");
      pair.connect(0, "start", "a", "b");
      Path backup = directory.resolve("backup");
      Etcdctl.save(a, backup);
      put(a, "app/new", "2");
      pair.connect(0, "start", "a", "b");

      a.restore(backup, true);
      assertThat(pair.worker.rest().awaitFailure("a-to-b-etcd-source")).contains(STOPPED);
      assertThat(pair.connect(1, "start", "a", "b")).contains("--lost", "--replace");
      assertThat(pair.connect(1, "failover", "b")).contains("--lost", "--replace");
      assertThat(content(b)).isEqualTo(ALL_KEYS);
      // A promotion waits only seconds for the lost side, but its repetition waits until it is
      // ready.
      pair.connect(0, "failover", "b", "--lost");
      pair.connect(0, "failover", "b", "--lost");
      assertThat(List.of(content(a), content(b))).containsOnly(ALL_KEYS);

      b.restore(empty, true);
      assertThat(pair.worker.rest().awaitFailure("b-to-a-etcd-source")).contains(STOPPED);
      pair.connect(1, "start", "b", "a");
      assertThat(content(a)).isEqualTo(ALL_KEYS);
      String output = pair.connect(0, "start", "b", "a", "--replace");
      assertThat(content(a)).isEmpty();
      String rescueFile = output.replaceFirst("(?s).*to the rescue file (\\S+).*", "$1");
      assertThat(Path.of(rescueFile)).content().contains("put app/old 1", "put app/new 2");
    }
  }
}
