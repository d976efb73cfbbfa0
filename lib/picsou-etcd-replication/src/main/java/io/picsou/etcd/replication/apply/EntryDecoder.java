package io.picsou.etcd.replication.apply;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.conflict.Echo;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decodes log entries into the changes for a target. Stateless. */
public final class EntryDecoder {
  private static final Logger LOG = LoggerFactory.getLogger(EntryDecoder.class);

  private final EtcdCaller target;
  private final ReservedKeys reserved;

  public EntryDecoder(EtcdCaller target, ReservedKeys reserved) {
    this.target = target;
    this.reserved = reserved;
  }

  /**
   * Returns the revision in an entry, without reserved keys. A mirror's checkpoint describes
   * another cluster. A sink's keys appear only if the source has a different {@code
   * etcd.applied.prefix}.
   *
   * @throws RsmException if the payload is not a revision
   */
  public EtcdRevision revision(Entry entry) {
    EtcdRevision revision = decode(entry);
    if (revision.operations().stream().anyMatch(op -> op.key().startsWith(reserved.logs()))) {
      LOG.warn(
          "entry {} changes keys under {}, where etcd {} keeps what was applied; they are left out."
              + " Give both clusters the same {}",
          entry.sequence(),
          reserved.logs().toStringUtf8(),
          target,
          EtcdConfig.APPLIED_PREFIX);
    }
    return new EtcdRevision(
        revision.operations().stream().filter(op -> !reserved.contains(op.key())).toList());
  }

  /**
   * Returns the changes of an entry, including the leases in its headers.
   *
   * @param revision the operations of the entry that are to be applied
   * @throws RsmException if a header is corrupt
   */
  public ChangeSet changes(Entry entry, EtcdRevision revision) {
    try {
      Map<ByteString, KeyLease> leases =
          LeaseHeaders.leasesOf(
              entry, () -> decode(entry).operations().stream().map(Operation::key).toList());
      ChangeSet changes = new ChangeSet();
      for (Operation each : revision.operations()) {
        KeyLease lease =
            each.deletes() ? KeyLease.NONE : leases.getOrDefault(each.key(), KeyLease.NONE);
        changes.set(each.key(), each.value(), lease);
      }
      LeaseHeaders.addNotes(entry, changes.leases());
      return changes;
    } catch (IllegalArgumentException e) {
      throw new RsmException("entry %s: %s".formatted(entry.sequence(), e.getMessage()), false, e);
    }
  }

  /**
   * The snapshot chunk in an entry, with the leases of its keys.
   *
   * @throws IllegalArgumentException if the entry is damaged
   */
  public static SnapshotChunk chunk(Entry entry) {
    SnapshotChunk chunk = SnapshotChunk.decode(entry.payload());
    Map<ByteString, KeyLease> leases =
        LeaseHeaders.leasesOf(entry, () -> chunk.items().stream().map(Page.Item::suffix).toList());
    if (leases.isEmpty()) {
      return chunk;
    }
    List<Page.Item> items = new ArrayList<>();
    for (Page.Item each : chunk.items()) {
      KeyLease lease = leases.getOrDefault(each.suffix(), KeyLease.NONE);
      items.add(new Page.Item(each.suffix(), each.value(), 0, lease.id(), lease.created()));
    }
    return new SnapshotChunk(chunk.replicated(), chunk.interval(), items);
  }

  /**
   * Returns whether an entry shows that its snapshot will not pause any more: it is the last chunk,
   * or too large for a paced snapshot. No header says so, because all replicas must make the same
   * entries.
   */
  public static boolean rulesOutPauses(Entry entry) {
    if (!SnapshotChunk.isChunk(entry.payload())) {
      return false;
    }
    try {
      SnapshotChunk chunk = chunk(entry);
      long leaseBytes =
          LeaseHeaders.BYTES_PER_KEY * chunk.items().stream().filter(Page.Item::leased).count();
      return chunk.isLast()
          || (chunk.items().size() > 1
              && chunk.dataBytes() + leaseBytes > SnapshotSpeed.PACED.chunkBytes());
    } catch (IllegalArgumentException e) {
      return false; // The applier reports the damage if it needs this entry.
    }
  }

  private static EtcdRevision decode(Entry entry) {
    try {
      EtcdRevision revision = EtcdRevision.decode(entry.payload());
      return Echo.author(entry) == null ? revision : Echo.unwrap(revision);
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          "entry %s is not an etcd revision (%s): only a log read from etcd can be applied to etcd"
              .formatted(entry.sequence(), e.getMessage()),
          false,
          e);
    }
  }
}
