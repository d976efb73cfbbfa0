package io.picsou.etcd.replication.read;

/**
 * What an {@link EtcdLogReader} of a named log needs besides the settings of etcd.
 *
 * @param log the name of the log, under which its replicas coordinate snapshots. A reader without
 *     an offset fails if a log with other settings has that name in the cluster
 * @param connector the name of the connector that runs the reader. Only the connector that has
 *     begun a log may change its settings
 * @param replica which of the log's replicas this reader is
 * @param replicas the number of replicas that vote on a restore, or 0 if this reader has no vote
 * @param maxRecordBytes how large the payload and the headers of one record may be. A snapshot
 *     replaces a revision that needs more, unless snapshots are disabled
 */
public record EtcdReaderOptions(
    String log, String connector, int replica, int replicas, long maxRecordBytes) {
  /** The options of a reader outside of Connect. */
  public static EtcdReaderOptions of(String log) {
    return new EtcdReaderOptions(log, "", 0, 0, Long.MAX_VALUE);
  }
}
