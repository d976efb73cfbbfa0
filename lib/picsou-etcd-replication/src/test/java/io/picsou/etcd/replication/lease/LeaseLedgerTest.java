package io.picsou.etcd.replication.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyPages;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Random writes and restarts, against a map in place of etcd. */
class LeaseLedgerTest {
  private static final LeaseKeys LAYOUT = LeaseKeys.of(ByteString.copyFromUtf8("x/a"), "x/");

  private final NavigableMap<ByteString, ByteString> stored = new TreeMap<>(KeyInterval.ORDER);

  private RangeResponse range(RangeRequest request) {
    RangeResponse.Builder answer = RangeResponse.newBuilder();
    stored
        .subMap(request.getKey(), request.getRangeEnd())
        .forEach((key, value) -> answer.addKvs(KeyValue.newBuilder().setKey(key).setValue(value)));
    return answer.setCount(answer.getKvsCount()).build();
  }

  private StoredLeases read() throws InterruptedException {
    return new StoredLeases(LAYOUT, new KeyPages(next -> range(next.get()))).read();
  }

  private void write(LeaseLedger ledger, Set<ByteString> keys, LeaseChanges changes) {
    LeaseLedger.Update update = ledger.plan(keys, changes, 2, 1 << 20);
    update.writes().forEach((key, value) -> stored.compute(key, (unused, old) -> value));
    update.commit();
  }

  @Property(seed = "1", tries = 200)
  void storesTheLiveLeasesAndNothingElse(@ForAll long seed) throws InterruptedException {
    stored.clear();
    Random random = new Random(seed);
    Map<ByteString, Long> leases = new HashMap<>();
    Map<Long, Long> ttls = new HashMap<>();
    LeaseLedger ledger = new LeaseLedger(LAYOUT, read());
    for (int step = 0; step < 40; step++) {
      Set<ByteString> keys = new HashSet<>();
      LeaseChanges changes = new LeaseChanges();
      for (int i = random.nextInt(6); i > 0; i--) {
        ByteString key = ByteString.copyFromUtf8("k" + random.nextInt(8));
        long lease = random.nextBoolean() ? 0 : 1 + random.nextInt(4);
        keys.add(key);
        changes.unset(key);
        leases.remove(key);
        if (lease != 0) {
          leases.put(key, lease);
          ttls.put(lease, 10L + random.nextInt(2));
          changes.set(key, new KeyLease(lease, step));
          changes.setTtl(lease, ttls.get(lease));
        }
      }
      write(ledger, keys, changes);
      if (random.nextInt(4) == 0) {
        while (ledger.hasGarbage()) {
          write(ledger, Set.of(), new LeaseChanges());
        }
        assertStored(leases, ttls);
        ledger = random.nextBoolean() ? ledger : new LeaseLedger(LAYOUT, read());
      }
    }
  }

  private void assertStored(Map<ByteString, Long> leases, Map<Long, Long> ttls)
      throws InterruptedException {
    StoredLeases now = read();
    Map<ByteString, Long> recorded = new HashMap<>();
    now.records().forEach((key, each) -> recorded.put(key, each.record().lease().id()));
    assertThat(recorded).isEqualTo(leases);
    Map<Long, Long> recordedTtls = new HashMap<>();
    now.tables().values().forEach(recordedTtls::putAll);
    leases
        .values()
        .forEach(lease -> assertThat(recordedTtls).containsEntry(lease, ttls.get(lease)));
    assertThat(now.tables()).hasSizeLessThanOrEqualTo(Set.copyOf(leases.values()).size());
  }
}
