package io.picsou.etcd.client.watch;

import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.rsm.RsmException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds the exceptions that explain why a member's log cannot be read any further, and what to do
 * about it. Immutable.
 */
public record WatchErrors(EtcdConfig config, EtcdMember member) {
  /** Go's gRPC writes a status into etcd's cancel reasons like this. */
  private static final Pattern GO_STATUS = Pattern.compile("code = (\\w+) desc = (.*)");

  /** The advice for a reader that has lost its offset. */
  public static final String RESUME_ADVICE =
      " No wrong entry was delivered. To resume with a snapshot, upgrade all connectors of"
          + " this log and set "
          + EtcdConfig.ON_COMPACTION
          + "="
          + SettingValues.SNAPSHOT
          + ", which a pair has already. A snapshot makes the target equal to the source, so promote"
          + " the target instead if it has data that the source has lost";

  /** Recovers the status of a watch that etcd has cancelled, which etcd reports only as text. */
  public static Status cancelled(WatchResponse response) {
    String reason = response.getCancelReason();
    Matcher status = GO_STATUS.matcher(reason);
    if (!status.find()) {
      Status proxied = EtcdErrors.restoreCode(Status.UNKNOWN.withDescription(reason));
      return proxied.getCode() == Status.Code.UNKNOWN
          ? Status.ABORTED.withDescription("etcd cancelled the watch: " + reason)
          : proxied;
    }
    String name = status.group(1).replace("_", "");
    return Arrays.stream(Status.Code.values())
        .filter(code -> code.name().replace("_", "").equalsIgnoreCase(name))
        .findFirst()
        .orElse(Status.Code.UNKNOWN)
        .toStatus()
        .withDescription(status.group(2));
  }

  /** Whether a response was larger than this client accepts. */
  static boolean tooLarge(Status status) {
    return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && EtcdErrors.contains(status, "exceeds maximum size");
  }

  RsmException tooLarge(long revision, Status status) {
    return RsmException.fatal(
        "etcd member %s answers the watch from revision %s with a message larger than %s=%s (%s);"
                .formatted(
                    member,
                    revision,
                    EtcdConfig.MAX_MESSAGE,
                    config.getInt(EtcdConfig.MAX_MESSAGE),
                    EtcdErrors.text(status))
            + " raise it to 1 MB more than --max-request-bytes of that cluster, at least");
  }

  public RsmException otherCluster(String actual, String read) {
    return new HistoryUnavailableException(
        "the cluster was replaced",
        "etcd member %s belongs to cluster %s, but the log read so far is that of cluster %s:"
                .formatted(member, actual, read)
            + " correct "
            + EtcdConfig.ENDPOINTS
            + ", unless the cluster was replaced. In that case, picsou connect start shows how to keep"
            + " or overwrite the data of a pair's standby. To overwrite the target of connectors"
            + " that you registered by hand, run etcdctl put "
            + config.appliedPrefix()
            + "snapshot/NAME begin in the new source cluster, where NAME is the log's rsm.id, and"
            + " start the task again."
            + RESUME_ADVICE,
        false);
  }

  public RsmException compacted(long nextRevision, long compactRevision) {
    return new HistoryUnavailableException(
        "revision " + nextRevision + " was compacted",
        "etcd member %s has compacted its history up to revision %s, but revision %s was not read"
                .formatted(member, compactRevision, nextRevision)
            + " yet."
            + RESUME_ADVICE);
  }

  /** Returns the error for a watch that repeatedly skips revisions. */
  RsmException skipped(long revision) {
    return new HistoryUnavailableException(
        "revisions after " + revision + " are missing",
        ("etcd member %s leaves out revisions after %s; compare it with its cluster (etcdctl"
                    + " endpoint")
                .formatted(member, revision)
            + " hashkv)."
            + RESUME_ADVICE);
  }

  /** Returns the error for a last revision whose events have changed. */
  RsmException rewritten(long revision) {
    return new HistoryUnavailableException(
        "revision "
            + revision
            + " has changed: the cluster was "
            + HistoryUnavailableException.REWRITTEN,
        "etcd member %s shows other changes at revision %s than were read there before:"
                .formatted(member, revision)
            + " its cluster was restored from a backup or wiped, and has used revisions again."
            + RESUME_ADVICE);
  }

  /**
   * Returns the error for a cluster, and not just a member, that is below the last revision that
   * was read.
   */
  RsmException wentBack(long revision, long clusterRevision) {
    if (revision == config.baseRevision()) {
      return RsmException.fatal(
          "%s=%s, but the cluster of etcd member %s is at revision %s only: set the revision of the"
                  .formatted(EtcdConfig.BASE_REVISION, revision, member, clusterRevision)
              + " snapshot that the target was started from, or 1 to replicate the whole"
              + " history. If the cluster was restored or wiped, or belongs to a pair, leave that"
              + " setting alone, and see docs/restores.md");
    }
    return new HistoryUnavailableException(
        "the cluster went back to revision "
            + clusterRevision
            + ": it was "
            + HistoryUnavailableException.REWRITTEN,
        "The cluster of etcd member %s is at revision %s, but was read up to revision %s before: it"
                .formatted(member, clusterRevision, revision)
            + " was restored from a backup or wiped, and will use revisions again."
            + RESUME_ADVICE);
  }
}
