package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.rsm.etcd.EtcdRevision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks every revision of a target cluster into which an {@link EtcdWorkload} was replicated. */
final class EtcdHistory {
  /** The key of the sink's checkpoint for the log of cluster a. */
  static final String CHECKPOINT = EtcdConfig.DEFAULT_APPLIED_PREFIX + "a";

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(180);

  private final String endpoint;

  EtcdHistory(String endpoint) {
    this.endpoint = endpoint;
  }

  /** Asserts that each revision changed either no key of a group, or all its keys alike. */
  void assertTransactionsAreAtomic() throws InterruptedException {
    long transactions = 0;
    for (Entry entry : revisions(EtcdWorkload.GROUPS)) {
      transactions += assertGroupsAreComplete(entry);
    }
    assertThat(transactions).isPositive();
  }

  /** Returns the number of groups that the revision changed. */
  private static int assertGroupsAreComplete(Entry entry) {
    Map<String, Map<String, String>> groups = new HashMap<>();
    for (EtcdRevision.Operation operation : EtcdRevision.decode(entry.payload()).operations()) {
      String key = operation.key().toStringUtf8();
      String value = operation.deletes() ? "(deleted)" : operation.value().toStringUtf8();
      String group = key.substring(0, key.lastIndexOf('/'));
      groups.computeIfAbsent(group, name -> new HashMap<>()).put(key, value);
    }
    for (Map<String, String> group : groups.values()) {
      assertThat(group).as("entry %d", entry.sequence()).hasSize(EtcdWorkload.GROUP_SIZE);
      assertThat(group.values().stream().distinct()).hasSize(1);
    }
    return groups.size();
  }

  /**
   * Asserts that the checkpoint only ever rose. Each transaction of the sink writes the checkpoint,
   * so one that repeated an entry would have moved it back.
   */
  void assertEachEntryWasAppliedOnce(long lastEntry) throws InterruptedException {
    List<Long> checkpoints = new ArrayList<>();
    for (Entry entry : revisions(EtcdConfig.DEFAULT_APPLIED_PREFIX)) {
      for (EtcdRevision.Operation operation : EtcdRevision.decode(entry.payload()).operations()) {
        if (operation.key().toStringUtf8().equals(CHECKPOINT)) {
          checkpoints.add(Long.parseLong(operation.value().toStringUtf8()));
        }
      }
    }
    assertThat(checkpoints).isSorted().doesNotHaveDuplicates().anyMatch(each -> each >= lastEntry);
  }

  /** Returns one entry for each revision, with the changes to the keys under a prefix. */
  private List<Entry> revisions(String prefix) throws InterruptedException {
    EtcdConfig config =
        EtcdConfig.of(
            Map.of(
                EtcdConfig.ENDPOINTS,
                endpoint,
                EtcdConfig.INCLUDE,
                prefix,
                EtcdConfig.FORWARD_APPLIED,
                "true",
                // With another prefix, the reader treats the checkpoint as an ordinary key.
                EtcdConfig.APPLIED_PREFIX,
                "none/"));
    List<Entry> entries = new ArrayList<>();
    try (EtcdClient client = new EtcdClient(endpoint);
        EtcdLogReader reader = EtcdLogReader.open(config, EtcdOffset.START)) {
      // A new cluster starts at revision 1, so entry k is revision k + 1.
      long last = client.revision() - 1;
      while (entries.size() < last) {
        Frame frame = reader.read(1 << 20, READ_TIMEOUT);
        assertThat(frame).as("the target's log after entry %d", entries.size()).isNotNull();
        entries.addAll(frame.entries());
      }
    }
    return entries;
  }
}
