package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.replication.readiness.RevisionGap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disaster strikes a pair after a planned switch, and takes the workers with it. */
@Tag("slow")
@Tag("ci")
@Tag("newer-etcd")
class SecondFailoverIT {
  @TempDir private Path directory;

  @Test
  void oldKeysAreWrittenAfterTheBumpAndThePromotionNeedsOnlyEtcd() throws IOException {
    try (PairFixture pair = new PairFixture(directory)) {
      long ownRevision;
      try (EtcdClient a = pair.a.client(0)) {
        Lists.partition(
                IntStream.range(0, 3_000)
                    .mapToObj(i -> EtcdClient.putOp("app/" + i, "v" + i))
                    .toList(),
                100)
            .forEach(a::txn);
        a.put("app/lock", "held", a.grant(900));
        ownRevision = a.put("billing", "not replicated");
      }
      pair.connect(0, "start", "a", "b");
      pair.connect(0, "failover", "b");
      Path backup = directory.resolve("backup");
      Etcdctl.save(pair.a, backup);
      pair.a.restore(backup, false, "--bump-revision=" + RevisionGap.BUMP, "--mark-compacted");
      PairFixture.put(pair.b, "app/7", "after the bump");
      assertThat(pair.connect(0, "start", "b", "a")).doesNotContain("old keys of a again, so");

      Map<String, String> expected = PairFixture.content(pair.b);
      pair.b.kill(0);
      pair.worker.close();
      try (EtcdClient a = pair.a.client(0)) {
        List<KeyValue> keys = new ArrayList<>();
        a.read(keys::add);
        assertThat(keys)
            .filteredOn(key -> expected.containsKey(key.getKey().toStringUtf8()))
            .hasSize(3_001)
            .allMatch(key -> key.getModRevision() > RevisionGap.BUMP);
        assertThat(a.get("picsou/applied/floor/b").getVersion()).isPositive();

        a.put("picsou/applied/state/b", "v1 incomplete");
        assertThat(pair.connect(1, "failover", "a", "--lost"))
            .containsSubsequence(
                "a is an incomplete copy", "3,001 keys", "Start its workers", "--allow-incomplete");
        assertThat(pair.connect(1, "failover", "a", "--lost", "--skip=drain"))
            .contains("a is an incomplete copy");
        a.put("picsou/applied/state/b", "v1 complete");
        assertThat(pair.connect(1, "failover", "a", "--lost")).contains("add --skip drain");

        assertThat(pair.connect(0, "failover", "a", "--lost", "--skip=drain"))
            .containsSubsequence(
                "The drain is skipped", "copy in a", "Fenced", "Clients may write to a")
            .doesNotContain("mod revision");
        assertThat(a.content(PairFixture.PREFIX)).isEqualTo(expected);
        assertThat(a.grantedTtl(a.get("app/lock").getLease())).isEqualTo(900);
        assertThat(a.get("billing").getModRevision()).isEqualTo(ownRevision);
      }
    }
  }
}
