package io.picsou.rsm.etcd;

/**
 * How far the log of an etcd cluster was read. A source keeps it to go on from there. Immutable.
 *
 * @param sequence of the last entry; 0 to start at the beginning
 * @param shift the entry's sequence less its revision, if {@code etcd.base.revision} does not tell;
 *     else null
 * @param clusterId the id of the cluster in hexadecimal, as etcdctl shows it; null if not known
 * @param digest by which a later reader knows the history again; null if not known
 */
public record EtcdPlace(long sequence, Long shift, String clusterId, String digest) {
  /** The beginning of any log. */
  public static final EtcdPlace START = new EtcdPlace(0, null, null, null);
}
