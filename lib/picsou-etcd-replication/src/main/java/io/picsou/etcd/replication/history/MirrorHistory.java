package io.picsou.etcd.replication.history;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The evidence by which a mirror recognizes its source's history. It is stored in the target as
 * {@code v1 lease=694d81 created=790 raft=2:907:95}. Immutable.
 *
 * @param newestCreated the highest create revision that a mirrored key without a lease has had at
 *     the source, or {@link #UNKNOWN}
 * @param raft a position of the source's Raft log, or null if it is unknown
 * @param standby whether the source is a standby itself, which adds that word to the stored form
 */
public record MirrorHistory(long newestCreated, RaftPosition raft, boolean standby) {
  /** The value of {@link #newestCreated} if some keys were copied without recording it. */
  public static final long UNKNOWN = -1;

  public static final MirrorHistory NONE = new MirrorHistory(UNKNOWN, null);

  private static final Pattern FORMAT =
      Pattern.compile(
          "v1 lease=([0-9a-f]{1,16}) created=(-1|[0-9]{1,18})(?: raft=(\\S+))?( standby)?");

  /** Creates the evidence of a source that is not known to be a standby. */
  public MirrorHistory(long newestCreated, RaftPosition raft) {
    this(newestCreated, raft, false);
  }

  /**
   * Parses the stored form. Returns {@link #NONE} for any other text, and for evidence that belongs
   * to an earlier lease.
   *
   * @param lease the lease in the mirror's checkpoint
   */
  public static MirrorHistory parse(String text, long lease) {
    Matcher form = FORMAT.matcher(text);
    if (!form.matches() || Long.parseUnsignedLong(form.group(1), 16) != lease) {
      return NONE;
    }
    return new MirrorHistory(
        Long.parseLong(form.group(2)),
        form.group(3) == null ? null : RaftPosition.parse(form.group(3)),
        form.group(4) != null);
  }

  /** Returns the stored form, for a checkpoint with the given lease. */
  public String format(long lease) {
    return "v1 lease=%x created=%s%s%s"
        .formatted(
            lease, newestCreated, raft == null ? "" : " raft=" + raft, standby ? " standby" : "");
  }

  /** Returns this evidence after the source has created a key, which is now the newest one. */
  public MirrorHistory afterCreation(long revision) {
    return new MirrorHistory(revision, raft, standby);
  }

  /** Returns this evidence after a key with the given create revision has been copied. */
  public MirrorHistory afterCopy(long created) {
    return newestCreated == UNKNOWN || created <= newestCreated ? this : afterCreation(created);
  }

  /** Returns this evidence with a later position of the same Raft log. */
  public MirrorHistory at(RaftPosition position) {
    return new MirrorHistory(newestCreated, raft == null ? position : raft.max(position), standby);
  }

  /** Returns this evidence with the source's present role. */
  public MirrorHistory withStandby(boolean isStandby) {
    return new MirrorHistory(newestCreated, raft, isStandby);
  }
}
