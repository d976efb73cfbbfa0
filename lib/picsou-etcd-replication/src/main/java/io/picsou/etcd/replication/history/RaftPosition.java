package io.picsou.etcd.replication.history;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Three numbers that never decrease while a cluster keeps its Raft log. A restore or a wipe starts
 * a new log, even if the cluster keeps its ID. The stored form is {@code TERM:INDEX:SURPLUS}.
 * Immutable.
 *
 * <p>A bump always lowers the surplus. Lease grants and logins add entries but no revisions, so
 * enough of them can hide a restore without a bump. The term is no evidence, because a member that
 * has installed a Raft snapshot reports an old one.
 *
 * @param term is stored, but not compared
 * @param surplus the index minus the revision. An entry makes at most one revision, whereas a
 *     restored cluster starts with all revisions of its backup, and hardly any entries
 */
public record RaftPosition(long term, long index, long surplus) {
  /** The position that every cluster has passed, unless it was restored from a backup. */
  static final RaftPosition NEW_CLUSTER = new RaftPosition(0, 0, 0);

  private static final Pattern FORMAT =
      Pattern.compile("([0-9]{1,19}):([0-9]{1,19}):(-?[0-9]{1,19})");

  /** Parses the stored form. Returns null for any other text. */
  public static RaftPosition parse(String text) {
    Matcher form = FORMAT.matcher(text);
    try {
      return form.matches()
          ? new RaftPosition(
              Long.parseLong(form.group(1)),
              Long.parseLong(form.group(2)),
              Long.parseLong(form.group(3)))
          : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** Combines two positions of the same Raft log. */
  public RaftPosition max(RaftPosition other) {
    return new RaftPosition(
        Math.max(term, other.term), Math.max(index, other.index), Math.max(surplus, other.surplus));
  }

  @Override
  public String toString() {
    return term + ":" + index + ":" + surplus;
  }
}
