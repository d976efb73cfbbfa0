package io.picsou.rsm.etcd;

import io.picsou.core.entry.Entry;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from entries the revisions that a target is to get. Stateless. */
final class EntryRevisions {
  private static final Logger LOG = LoggerFactory.getLogger(EntryRevisions.class);

  private final EtcdCaller target;
  private final ReservedKeys reserved;

  EntryRevisions(EtcdCaller target, ReservedKeys reserved) {
    this.target = target;
    this.reserved = reserved;
  }

  /**
   * The revision in an entry, without marks. Those of mirrors tell of another cluster. Those of
   * appliers come from a source that has another {@code etcd.applied.prefix}.
   *
   * @throws RsmException if the entry has none
   */
  EtcdRevision of(Entry entry) {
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
