package io.picsou.rsm.etcd.internal.apply;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import io.picsou.rsm.etcd.internal.conflict.Echo;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import io.picsou.rsm.etcd.internal.lease.LeaseHeaders;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from entries the revisions that a target is to get. Stateless. */
public final class EntryDecoder {
  private static final Logger LOG = LoggerFactory.getLogger(EntryDecoder.class);

  private final EtcdCaller target;
  private final ReservedKeys reserved;

  public EntryDecoder(EtcdCaller target, ReservedKeys reserved) {
    this.target = target;
    this.reserved = reserved;
  }

  /**
   * The revision in an entry, without marks. Those of mirrors tell of another cluster. Those of
   * appliers come from a source that has another {@code etcd.applied.prefix}.
   *
   * @throws RsmException if the entry has none
   */
  public EtcdRevision of(Entry entry) {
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
   * The changes of an entry, with what its headers say about leases.
   *
   * @param revision the operations of the entry that are to be applied
   * @throws RsmException if a header is damaged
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
      throw new RsmException("entry %d: %s".formatted(entry.sequence(), e.getMessage()), false, e);
    }
  }

  /**
   * The snapshot chunk in an entry, with the leases of its keys.
   *
   * @throws IllegalArgumentException if the entry is damaged
   */
  public static SnapshotPart chunk(Entry entry) {
    SnapshotPart part = SnapshotPart.decode(entry.payload());
    Map<ByteString, KeyLease> leases =
        LeaseHeaders.leasesOf(entry, () -> part.items().stream().map(Page.Item::rest).toList());
    if (leases.isEmpty()) {
      return part;
    }
    List<Page.Item> items = new ArrayList<>();
    for (Page.Item each : part.items()) {
      KeyLease lease = leases.getOrDefault(each.rest(), KeyLease.NONE);
      items.add(new Page.Item(each.rest(), each.value(), 0, lease.id(), lease.created()));
    }
    return new SnapshotPart(part.carried(), part.interval(), items);
  }

  private static EtcdRevision decode(Entry entry) {
    try {
      EtcdRevision revision = EtcdRevision.decode(entry.payload());
      return Echo.author(entry) == null ? revision : Echo.unwrap(revision);
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          "entry %d is not an etcd revision (%s): only a log read from etcd can be applied to etcd"
              .formatted(entry.sequence(), e.getMessage()),
          false,
          e);
    }
  }
}
