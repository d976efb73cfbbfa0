package io.picsou.etcd.replication.history;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyText;

/**
 * Decides whether a source may overwrite its copy, when the revisions after the checkpoint cannot
 * be replayed. The absence of a contradiction is never enough. Stateless, and free of I/O.
 */
public final class HistoryGate {
  private HistoryGate() {}

  /** How the source's history relates to the one that was replicated. */
  public enum Verdict {
    /** It continues that history, or the copy has nothing to lose. */
    CONTINUES,
    /**
     * Only the Raft log suggests that it does. A restored cluster can reach the old Raft position
     * again, if it commits enough entries that make no revision.
     */
    PROBABLE,
    /** The evidence is missing or ambiguous. */
    UNKNOWN,
    /** The source was restored from a backup, wiped or replaced. */
    OTHER
  }

  /**
   * A verdict and its reason.
   *
   * @param reason a clause about the source, for messages
   */
  public record Judgment(Verdict verdict, String reason) {}

  /** What a source's Raft log shows. */
  public enum Raft {
    CONSISTENT,
    UNKNOWN,
    RESTARTED;

    /**
     * Compares a sample with the past.
     *
     * @param recorded a position of the replicated history, or null if none was recorded
     * @param now null if the source does not report its Raft index
     * @param checkpoint the last revision that was replicated
     */
    public static Raft of(RaftPosition recorded, RaftSample now, long checkpoint) {
      if (now == null) {
        return UNKNOWN;
      }
      if (recorded != null) {
        return now.continues(recorded) ? CONSISTENT : RESTARTED;
      }
      if (!now.showsPastRestore()) {
        return CONSISTENT;
      }
      // The cluster was restored at some time, which may have been before the checkpoint.
      return now.reachesBackTo(checkpoint) ? UNKNOWN : RESTARTED;
    }
  }

  /**
   * Weighs the evidence.
   *
   * @param rewritten why the history is known to be another one, such as a lower revision, another
   *     cluster ID or another digest; null if there is no such sign
   * @param keys the result of comparing all keys, or null if the caller cannot read the copy
   */
  public static Judgment judge(String rewritten, Raft raft, KeyEvidence keys) {
    if (keys != null && !keys.losesWrites()) {
      return new Judgment(Verdict.CONTINUES, "it has everything that was replicated");
    }
    if (rewritten != null) {
      return new Judgment(Verdict.OTHER, rewritten);
    }
    if (raft == Raft.RESTARTED) {
      return new Judgment(Verdict.OTHER, "its Raft log has started again");
    }
    if (keys != null) {
      if (keys.contradicting() != null) {
        return new Judgment(Verdict.OTHER, "it lacks a write to " + key(keys.contradicting()));
      }
      boolean witnessed = keys.hasLastChange() || (keys.hasNewestKey() && raft == Raft.CONSISTENT);
      if (keys.undeleted() != null) {
        // A client of the target may have deleted the key, which leaves no trace.
        return new Judgment(
            witnessed ? Verdict.UNKNOWN : Verdict.OTHER,
            "it has the old key " + key(keys.undeleted()) + ", which the target lacks");
      }
      if (witnessed) {
        return new Judgment(Verdict.CONTINUES, "it has the newest replicated key");
      }
    }
    return raft == Raft.CONSISTENT
        ? new Judgment(Verdict.PROBABLE, "only its Raft index suggests that it was not restored")
        : new Judgment(Verdict.UNKNOWN, "its Raft index is unavailable, or was not recorded");
  }

  private static String key(ByteString key) {
    return "'" + KeyText.of(key) + "'";
  }
}
