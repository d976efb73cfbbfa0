package io.picsou.etcd.replication.history;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;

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
    return FieldReader.find(
            ByteString.copyFromUtf8(text),
            fields -> fields.next("lease").id() == lease ? read(fields) : NONE)
        .orElse(NONE);
  }

  private static MirrorHistory read(FieldReader fields) {
    return new MirrorHistory(
        fields.flag("created=" + UNKNOWN) ? UNKNOWN : fields.next("created").number(),
        fields.hasNext("raft") ? RaftPosition.parse(fields.next("raft").visible()) : null,
        fields.flag("standby"));
  }

  /** Returns the stored form, for a checkpoint with the given lease. */
  public String format(long lease) {
    FieldWriter fields = new FieldWriter().id("lease", lease).number("created", newestCreated);
    if (raft != null) {
      fields.text("raft", raft.toString());
    }
    return fields.flag("standby", standby).toString();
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
