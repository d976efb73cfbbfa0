package io.picsou.standby.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.ReaderRun;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.EtcdReaderOptions;
import io.picsou.etcd.replication.records.Scope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class CopyProgressIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @ParameterizedTest
  @CsvSource({"1048576, 100000", "16777216, 400000"})
  @Timeout(120)
  void followsTheChunksThatTheSinkHasApplied(
      long largestRecord, int valueBytes, @TempDir Path directory) throws InterruptedException {
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        EtcdClient client = a.client(0);
        KvClient source = new KvClient(ReaderRun.config(a.endpoints()), TIMEOUT);
        KvClient target = new KvClient(ReaderRun.config(b.endpoints()), TIMEOUT)) {
      for (int i = 0; i < 10; i++) {
        client.put("key" + i, "x".repeat(valueBytes));
      }
      Site standby =
          Site.ofSink("b", target, ReaderRun.config(b.endpoints()), List.of(), Scope.ALL, "a");
      long base = new LogSource(source, standby.sinkKeys()).beginLog(largestRecord);
      EtcdConfig config =
          EtcdConfig.of(
              Map.of(
                  EtcdConfig.ENDPOINTS,
                  a.endpoints(),
                  EtcdConfig.BASE_REVISION,
                  "" + base,
                  EtcdConfig.ON_COMPACTION,
                  "snapshot"));
      Site primary = standby.peerOfSink("a", source, config, List.of());
      target.call("seeding", Requests.txn(standby.resetSinkOperations("link", 1)));

      // Larger records allow larger chunks, so each chunk has two keys in both cases.
      assertThat(percentagesOfCopy(primary, standby)).containsExactly(0, 20, 40, 60);
    }
  }

  private static Set<Integer> percentagesOfCopy(Site primary, Site standby)
      throws InterruptedException {
    Set<Integer> seen = new LinkedHashSet<>();
    try (EtcdLogReader reader =
            EtcdLogReader.open(primary.config(), EtcdReaderOptions.of("a"), EtcdOffset.START);
        EtcdApplier applier = EtcdApplier.open(standby.config(), "a")) {
      for (Optional<CopyProgress> now = CopyProgress.read(primary, standby);
          now.isPresent();
          now = CopyProgress.read(primary, standby)) {
        seen.add(now.get().percent());
        Frame frame = reader.read(1, Duration.ofMillis(100));
        if (frame != null) {
          applier.apply(frame);
          applier.flush();
        }
      }
    }
    return seen;
  }
}
