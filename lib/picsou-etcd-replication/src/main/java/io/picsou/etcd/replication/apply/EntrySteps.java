package io.picsou.etcd.replication.apply;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.write.ChangeSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Cuts the changes of one entry into steps. The changes are numbered: first the keys in the order
 * of the entry, each with its lease, and then the TTLs. Another applier can therefore resume at any
 * number, with steps of another size. Immutable.
 */
final class EntrySteps {
  private final long sequence;
  private final ChangeSet all;
  private final List<ByteString> keys;
  private final List<Map.Entry<Long, Long>> ttls;
  private final int digest;

  /**
   * Consecutive changes.
   *
   * @param end the number of the first change after them
   */
  record Step(ChangeSet changes, int end) {}

  EntrySteps(long sequence, ChangeSet all) {
    this.sequence = sequence;
    this.all = all;
    this.keys = List.copyOf(all.keys());
    this.ttls = List.copyOf(all.leases().ttls().entrySet());
    this.digest = all.digest();
  }

  long sequence() {
    return sequence;
  }

  /** Returns the number of changes. */
  int size() {
    return keys.size() + ttls.size();
  }

  /** Two appliers can derive different changes from an echo, which the digest reveals. */
  int digest() {
    return digest;
  }

  /** Returns the change that needs the largest request. It is empty if no key changes. */
  ChangeSet largest() {
    ChangeSet largest = new ChangeSet();
    keys.stream()
        .max(Comparator.comparingLong(all::bytesOf))
        .ifPresent(key -> largest.addFrom(all, key));
    return largest;
  }

  /** Returns the step that begins with a change. That change is in it even if it is too large. */
  Step from(int first, int maxChanges, long maxBytes) {
    ChangeSet changes = new ChangeSet();
    changes.leases().addFacts(all.leases());
    int next = first;
    for (; next < size() && next - first < maxChanges; next++) {
      if (next >= keys.size()) {
        Map.Entry<Long, Long> ttl = ttls.get(next - keys.size());
        changes.setTtl(ttl.getKey(), ttl.getValue());
      } else if (next == first || changes.bytes() + all.bytesOf(keys.get(next)) <= maxBytes) {
        changes.addFrom(all, keys.get(next));
      } else {
        break;
      }
    }
    return new Step(changes, next);
  }
}
