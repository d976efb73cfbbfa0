package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.common.GeneratedLinkId;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;

/**
 * The ID of a link of {@code picsou connect}. Each link numbers its entries from 1, so a checkpoint
 * has a meaning only for its own link. Immutable.
 *
 * <p>The ID of a link that the command starts ends with its base revision, as in {@code
 * a-to-b-20260131-235959-3fa2c1-r812}. Such a link begins with a snapshot, and is recorded with
 * each of its checkpoints. Older releases generate IDs without that suffix.
 *
 * @param text the ID, or empty if the link is unknown
 * @param baseRevision the source revision before the first entry, or 0 if it is unknown
 */
public record LinkId(String text, long baseRevision) {
  public static final LinkId UNKNOWN = new LinkId("", 0);

  public LinkId(String text) {
    this(text, baseRevisionIn(text));
  }

  /** Returns the link that a sink's {@code topic.link.id} or topic is named after, if any. */
  public static LinkId ofTag(String tag) {
    return GeneratedLinkId.parse(tag.strip()).map(id -> new LinkId(id.text())).orElse(UNKNOWN);
  }

  /**
   * Returns the link whose entries a checkpoint counts. Whoever begins a copy records it in {@link
   * SinkKeys#link}, but older releases only in the role record. The later of the two holds, unless
   * it is left over from a checkpoint that was deleted.
   */
  public static LinkId ofCheckpoint(KeyValue checkpoint, KeyValue role, KeyValue link) {
    if (Math.max(role.getModRevision(), link.getModRevision()) < checkpoint.getCreateRevision()) {
      return UNKNOWN;
    }
    if (link.getModRevision() > role.getModRevision()) {
      return FieldReader.find(link.getValue(), fields -> new LinkId(fields.rest().toStringUtf8()))
          .orElse(UNKNOWN);
    }
    try {
      return new LinkId(RoleRecord.parse(role.getValue().toStringUtf8()).upstream().link());
    } catch (IllegalArgumentException e) {
      return UNKNOWN;
    }
  }

  /**
   * Returns this link if it is known, and otherwise what the standby's numbering shows of it. A
   * sink of 1.1.0 records nothing else when it fills a wiped standby.
   *
   * @param shift the stored sequence number minus source revision, or null
   */
  public LinkId orNumberedBy(Long shift) {
    return isKnown() || shift == null ? this : new LinkId("", Math.max(0, -shift));
  }

  /** Returns the ID for a log that begins after the given revision. */
  public LinkId startingAfter(long baseRevision) {
    return new LinkId(text + "-r" + baseRevision);
  }

  /** Returns the base revision in the ID, or 0 if it has none. */
  private static long baseRevisionIn(String text) {
    return GeneratedLinkId.parse(text).map(GeneratedLinkId::baseRevision).orElse(0L);
  }

  public boolean isKnown() {
    return !text.isEmpty();
  }

  /**
   * Returns whether a command has started the link, rather than only written its settings to files.
   */
  public boolean isManaged() {
    return baseRevision > 0;
  }

  /** Returns whether this link may resume from a checkpoint for which that link is recorded. */
  public boolean mayResume(LinkId recorded) {
    return recorded.isKnown()
        ? equals(recorded)
        : (baseRevision == 0 || baseRevision == recorded.baseRevision);
  }

  /**
   * Returns whether a source whose offsets are tied to this link may resume from an offset. A
   * managed link has its own numbering, so an offset without a link is not its own. For other
   * links, a user or an older plugin may have written it.
   *
   * @param recorded the link in that offset, or null
   */
  public boolean ownsOffsetOf(Object recorded) {
    return !isKnown() || (recorded == null ? !isManaged() : text.equals(recorded));
  }

  /** Returns the value of {@link SinkKeys#link}. */
  public ByteString value() {
    return new FieldWriter().word(text).value();
  }
}
