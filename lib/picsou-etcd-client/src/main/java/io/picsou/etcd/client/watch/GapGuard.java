package io.picsou.etcd.client.watch;

import io.etcd.jetcd.api.WatchResponse;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides whether one watch can be trusted to have skipped nothing. The revisions of a prefix have
 * gaps anyway, and releases before 3.4.36 and 3.5.18 can drop events without an error:
 *
 * <ul>
 *   <li>A batch from etcd's store begins exactly at the compacted revision, and lacks its deletes.
 *       Each batch is therefore accepted only if the revision before it is not compacted. See
 *       https://github.com/etcd-io/etcd/issues/18089.
 *   <li>A compaction passes a watch whose queue in etcd is full. All responses in that queue then
 *       reach the client after their revisions were compacted. The guard samples for such a run of
 *       responses, and accepts no gap during one. See https://github.com/etcd-io/etcd/issues/17529.
 * </ul>
 *
 * Both checks also reject complete responses that a compaction has overtaken on their way, so they
 * are skipped for later releases. A new watch is always safe, because etcd reports a compaction to
 * it. Not thread-safe.
 */
public final class GapGuard {
  /** The least number of responses that etcd queues for a watch: chanBufLen in its source. */
  public static final int QUEUE_RESPONSES = 128;

  /** The maximum number of revisions in a batch from etcd's store. */
  public static final int BATCH_REVISIONS = 1000;

  /** The result of {@link #confirmedProgress} if events may be missing. */
  static final long GAP = -1;

  /** A low estimate of the revisions that etcd loads between two progress notifications. */
  private static final long REVISIONS_PER_NOTIFICATION = 50_000;

  private static final long MAX_NOTIFICATIONS = 60;

  /** Each full queue contains this many samples. */
  private static final int SAMPLES = 3;

  private static final Pattern RELEASE = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4}).*");

  private final Connection connection;
  private final boolean dropsEvents;
  private final boolean allKeys;

  /**
   * Whether the next batch begins at a revision that was delivered, where deletes do not matter.
   */
  private boolean overlaps;

  private boolean withinBatch;
  private boolean batchFollows;
  private int batchEvents;
  private int responses;
  private int compactedSamples;
  private int quietNotifications;
  private long unconfirmedProgress;

  /**
   * How many responses, including the current one, had arrived before a check that found no
   * compaction. They need no check of their own, so a distant member does not limit the rate.
   */
  private int clearedResponses;

  /**
   * Creates the guard of a new watch.
   *
   * @param version the member's release; empty if it is unknown
   * @param allKeys whether the watch covers all keys, so that each revision must appear in it
   * @param overlaps whether the watch starts at a revision that was delivered
   */
  GapGuard(Connection connection, String version, boolean allKeys, boolean overlaps) {
    this.connection = connection;
    this.dropsEvents = dropsEvents(version);
    this.allKeys = allKeys;
    this.overlaps = overlaps;
  }

  private static boolean dropsEvents(String version) {
    Matcher release = RELEASE.matcher(version);
    if (!release.matches()) {
      return true;
    }
    int major = Integer.parseInt(release.group(1));
    int minor = Integer.parseInt(release.group(2));
    int patch = Integer.parseInt(release.group(3));
    return major <= 3 && (minor < 4 || (minor == 4 && patch < 36) || (minor == 5 && patch < 18));
  }

  /** Returns whether a compaction could have dropped events after a revision without an error. */
  private boolean isExposedAfter(long revision) {
    if (!dropsEvents || clearedResponses > 0) {
      return false;
    }
    int arrived = connection.buffered() + 1;
    boolean compacted = connection.isCompactedAfter(revision);
    clearedResponses = compacted ? 0 : arrived;
    return compacted;
  }

  /** Returns whether a response with events directly follows the last complete revision. */
  boolean acceptsEvents(WatchResponse response, long completed) {
    clearedResponses = Math.max(0, clearedResponses - 1);
    long first = response.getEvents(0).getKv().getModRevision();
    long last = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
    long newest = response.getHeader().getRevision();
    boolean fromStore = !withinBatch && !overlaps && (batchFollows || first < newest);
    boolean skips = !withinBatch && first > completed + 1;
    if ((skips && mayHaveDropped(completed)) || (fromStore && isExposedAfter(completed))) {
      return false;
    }
    overlaps = false;
    quietNotifications = 0;
    batchEvents = (withinBatch ? batchEvents : 0) + response.getEventsCount();
    withinBatch = RevisionAssembler.isFragment(response);
    if (!withinBatch) {
      batchFollows = batchEvents >= BATCH_REVISIONS && last < newest;
      if (!allKeys && ++responses % (QUEUE_RESPONSES / SAMPLES) == 0) {
        compactedSamples = isExposedAfter(last) ? compactedSamples + 1 : 0;
      }
    }
    return true;
  }

  /**
   * Returns the revision up to which a progress notification proves that the watch has no further
   * events, or {@link #GAP}. Releases before 3.4.25 and 3.5.8 send one even while they still load
   * earlier events. It therefore counts only after further ones without an event in between, and
   * after more of them if there is more to load.
   */
  long confirmedProgress(long revision, long completed) {
    clearedResponses = Math.max(0, clearedResponses - 1);
    if (quietNotifications++ == 0) {
      unconfirmedProgress = revision;
    }
    long confirmed = unconfirmedProgress;
    long extra = Math.min((confirmed - completed) / REVISIONS_PER_NOTIFICATION, MAX_NOTIFICATIONS);
    if (quietNotifications < 2 + extra) {
      return completed;
    }
    unconfirmedProgress = revision;
    quietNotifications = 1;
    if (confirmed <= completed) {
      return completed;
    }
    if ((batchFollows || mayHaveDropped(completed)) && isExposedAfter(completed)) {
      return GAP;
    }
    batchFollows = false;
    return allKeys ? completed : confirmed;
  }

  private boolean mayHaveDropped(long completed) {
    if (compactedSamples >= SAMPLES && !isExposedAfter(completed)) {
      compactedSamples = 0;
    }
    return allKeys || compactedSamples >= SAMPLES;
  }
}
