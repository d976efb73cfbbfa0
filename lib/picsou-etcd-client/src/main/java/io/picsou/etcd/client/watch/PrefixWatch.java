package io.picsou.etcd.client.watch;

import io.etcd.jetcd.api.WatchResponse;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import java.time.Duration;

/**
 * The watch of one prefix, as mirrors and change data capture share it. It returns a response only
 * if the {@link GapGuard} accepts it, so it never skips an event without an error.
 *
 * <p>It ends by itself if it cannot be trusted any more. The caller then opens it again, and either
 * gets the missing events or learns of the compaction. What follows a failure is up to the caller.
 * Not thread-safe.
 */
public final class PrefixWatch {
  /** How many watches in a row may skip revisions before these count as lost. */
  private static final int MAX_GAPS = 4;

  /** etcd has compacted revisions that the watch has not delivered. */
  public static final class CompactedException extends HistoryUnavailableException {
    private static final long serialVersionUID = 1L;

    private final long revision;

    private CompactedException(long revision, long completed) {
      super(
          "revision " + (completed + 1) + " was compacted",
          "etcd has compacted its history up to revision %s, and it was read only up to revision %s"
              .formatted(revision, completed));
      this.revision = revision;
    }

    /** Returns the oldest revision that can still be read. */
    public long revision() {
      return revision;
    }
  }

  private final Connection connection;
  private final boolean allKeys;

  /** The guard of the open watch, or null if there is none. */
  private GapGuard guard;

  private int gaps;
  private long lastGapAfter;

  public PrefixWatch(Connection connection, KeyInterval keys) {
    this.connection = connection;
    this.allKeys = keys.first().isEmpty() && keys.end().isEmpty();
  }

  public boolean isOpen() {
    return guard != null && !connection.isStale();
  }

  /**
   * Opens a watch that repeats the last complete revision.
   *
   * @param completed that revision, or 0 to start after the current one
   */
  public void open(long completed) throws InterruptedException {
    String version = connection.version();
    connection.watch(completed);
    guard = new GapGuard(connection, version, allKeys, completed > 0);
  }

  /** Gives up the watch. The caller must do so after any exception. */
  public void abandon() {
    guard = null;
  }

  /**
   * Returns etcd's confirmation of the watch, events, a progress notification, or null if there is
   * none of them. The revision of a notification is one up to which no event is outstanding.
   *
   * @param completed the last revision that the caller has read completely, or 0 before the start
   * @throws HistoryUnavailableException if etcd cannot deliver the revisions after it
   * @throws io.grpc.StatusRuntimeException if the watch or a read fails
   */
  public WatchResponse poll(Duration timeout, long completed) throws InterruptedException {
    WatchResponse response = connection.poll(timeout);
    if (response == null) {
      return null;
    }
    if (response.getCompactRevision() > 0 && completed > 0) {
      throw new CompactedException(response.getCompactRevision(), completed);
    }
    if (response.getCanceled()) {
      throw WatchErrors.cancelled(response).asRuntimeException();
    }
    if (response.getCreated()) {
      return response;
    }
    if (response.getEventsCount() == 0) {
      return confirmedProgress(response, completed);
    }
    if (guard.acceptsEvents(response, completed)) {
      return response;
    }
    onGap(completed);
    return null;
  }

  private WatchResponse confirmedProgress(WatchResponse response, long completed) {
    long confirmed = guard.confirmedProgress(response.getHeader().getRevision(), completed);
    if (confirmed == GapGuard.GAP) {
      onGap(completed);
    }
    return confirmed > completed
        ? response.toBuilder()
            .setHeader(response.getHeader().toBuilder().setRevision(confirmed))
            .build()
        : null;
  }

  private void onGap(long completed) {
    abandon();
    gaps = completed == lastGapAfter ? gaps + 1 : 1;
    lastGapAfter = completed;
    if (gaps >= MAX_GAPS) {
      gaps = 0;
      String reason = "etcd leaves out revisions after revision " + completed;
      throw new HistoryUnavailableException(reason, reason);
    }
  }
}
