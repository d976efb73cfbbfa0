package io.picsou.etcd.replication.read;

import io.picsou.etcd.client.LastRevision;

/**
 * The offset of a reader in the log of an etcd cluster. A source stores it in order to resume from
 * there. Immutable.
 *
 * @param sequence the sequence number of the last entry, or 0 to start at the beginning
 * @param shift the entry's sequence number minus its revision, or null if that follows from {@code
 *     etcd.base.revision}
 * @param clusterId the cluster ID in hexadecimal, as etcdctl shows it, or null if it is unknown
 * @param digest identifies the entry's revision, so that a later reader detects a rewritten
 *     history; null if it is unknown
 */
public record EtcdOffset(long sequence, Long shift, String clusterId, String digest) {
  /** The beginning of any log. */
  public static final EtcdOffset START = after(0);

  /** The offset of an entry of which only the sequence number is known. */
  public static EtcdOffset after(long sequence) {
    return new EtcdOffset(sequence, null, null, null);
  }

  /** Whether a text has the form of a digest. */
  public static boolean isDigest(String text) {
    return LastRevision.isText(text);
  }
}
