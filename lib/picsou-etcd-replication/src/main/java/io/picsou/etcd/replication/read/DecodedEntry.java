package io.picsou.etcd.replication.read;

import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.replication.conflict.Echo;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.util.List;

/**
 * What an entry of an etcd log says about keys and values. Immutable.
 *
 * @param type {@code revision}, {@code snapshot} or {@code echo}
 * @param operations empty for an echo, because that repeats changes of the opposite log
 * @param range the keys that a snapshot chunk lists completely; null for other entries
 */
public record DecodedEntry(
    long sequence, String type, List<Operation> operations, KeyInterval range) {
  /**
   * Decodes an entry.
   *
   * @throws IllegalArgumentException if it is not an entry of an etcd log
   */
  public static DecodedEntry of(Entry entry) {
    if (SnapshotChunk.isChunk(entry.payload())) {
      SnapshotChunk chunk = SnapshotChunk.decode(entry.payload());
      List<Operation> puts =
          chunk.items().stream().map(each -> Operation.put(each.suffix(), each.value())).toList();
      return new DecodedEntry(entry.sequence(), "snapshot", puts, chunk.interval());
    }
    List<Operation> operations = EtcdRevision.decode(entry.payload()).operations();
    return Echo.author(entry) == null
        ? new DecodedEntry(entry.sequence(), "revision", operations, null)
        : new DecodedEntry(entry.sequence(), "echo", List.of(), null);
  }
}
