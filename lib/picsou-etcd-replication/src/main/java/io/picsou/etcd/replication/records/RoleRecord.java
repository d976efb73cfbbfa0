package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.codec.Field;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldReader.Unordered;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.etcd.replication.records.Ancestry.Promotion;
import java.util.List;
import java.util.Locale;

/**
 * The role of one key range of a cluster. It is stored in that cluster as one line of {@code
 * name=value} fields, and is never replicated. docs/reference/stored-keys.md describes the fields.
 * Immutable.
 *
 * <p>Whether a copy is complete is not recorded here, because that must change in the same
 * transaction as the data.
 *
 * @param pair a random ID that a primary shares with its standbys
 * @param id a random ID of this cluster. Unlike etcd's cluster ID, it survives a restore from
 *     backup
 * @param epoch a number that rises with each promotion. It is for people, and is not unique
 * @param upstream where the data comes from, or came from before a promotion
 * @param branch the point at which a promoted cluster's history diverged from the old primary's
 * @param hasStandby whether a standby was attached to this primary in this epoch. Only then can
 *     another cluster have been promoted in its place
 * @param clusterId etcd's ID of the cluster that the record was written for, which a copy in a
 *     backup keeps. It is empty in records of older releases, whose ancestry is derived
 */
public record RoleRecord(
    String pair,
    String id,
    long epoch,
    Role role,
    Scope scope,
    Upstream upstream,
    Branch branch,
    boolean hasStandby,
    String clusterId,
    Ancestry ancestry) {

  public RoleRecord {
    if (clusterId.isEmpty()) {
      ancestry =
          isPromoted(epoch, role)
              ? new Ancestry(epoch - 1, List.of(new Promotion(epoch, id, 0)), List.of())
              : new Ancestry(epoch, List.of(), List.of());
    }
  }

  /** What a key range is used for. */
  public enum Role {
    /** Clients write to the range. */
    PRIMARY,
    /** Replication writes to the range. Its checkpoint says whether the copy is complete. */
    STANDBY,
    /** Replication is fenced, but the cluster is not yet ready for clients. */
    PROMOTING,
    /** The cluster was the primary until a planned switch, and is not yet a standby. */
    DEMOTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The source of a standby. Values that are not known are empty or 0.
   *
   * @param id the ID in the source's role record
   * @param clusterId etcd's ID of the source cluster, in hexadecimal
   * @param prefix the keys that a mirror reads in the source
   * @param checkpoint the key of the checkpoint in the standby
   * @param link the link ID of the connectors
   * @param baseRevision the source revision before the link's first entry
   */
  public record Upstream(
      String id,
      String clusterId,
      ByteString prefix,
      ByteString checkpoint,
      String link,
      long baseRevision) {
    public static final Upstream NONE =
        new Upstream("", "", ByteString.EMPTY, ByteString.EMPTY, "", 0);

    /** Returns the same source with another link. */
    public Upstream withLink(String newLink, long newBaseRevision) {
      return new Upstream(id, clusterId, prefix, checkpoint, newLink, newBaseRevision);
    }
  }

  /**
   * The branch point of a promotion. Revisions that are not known are 0.
   *
   * @param revision the last revision of the old primary that this cluster had
   * @param position what the checkpoint held: that revision, or the sequence of a sink
   * @param promotedAt this cluster's revision at the end of the promotion. Later revisions are
   *     writes of clients
   * @param incomplete whether the operator promoted an incomplete copy
   * @param restored whether the old primary was known to be restored from a backup, so that it uses
   *     revisions up to the branch point a second time
   */
  public record Branch(
      long revision, long position, long promotedAt, boolean incomplete, boolean restored) {
    public static final Branch NONE = new Branch(0, 0, 0, false);

    /** Creates the branch point from a primary that is not known to be restored. */
    public Branch(long revision, long position, long promotedAt, boolean incomplete) {
      this(revision, position, promotedAt, incomplete, false);
    }

    /** Returns this branch point at the checkpoint that is being fenced. */
    public Branch at(long lastRevision, long lastPosition) {
      return new Branch(lastRevision, lastPosition, promotedAt, incomplete, restored);
    }

    public Branch withPromotedAt(long ownRevision) {
      return new Branch(revision, position, ownRevision, incomplete, restored);
    }
  }

  /** Returns a record without upstream or branch point. */
  public static RoleRecord of(String pair, String id, long epoch, Role role, Scope scope) {
    return new RoleRecord(
        pair, id, epoch, role, scope, Upstream.NONE, Branch.NONE, false, "", Ancestry.NONE);
  }

  public RoleRecord withRole(Role next) {
    return new RoleRecord(
        pair, id, epoch, next, scope, upstream, branch, hasStandby, clusterId, ancestry);
  }

  public RoleRecord withScope(Scope next) {
    return new RoleRecord(
        pair, id, epoch, role, next, upstream, branch, hasStandby, clusterId, ancestry);
  }

  public RoleRecord withUpstream(Upstream next) {
    return new RoleRecord(
        pair, id, epoch, role, scope, next, branch, hasStandby, clusterId, ancestry);
  }

  public RoleRecord withBranch(Branch next) {
    return new RoleRecord(
        pair, id, epoch, role, scope, upstream, next, hasStandby, clusterId, ancestry);
  }

  public RoleRecord withStandby() {
    return new RoleRecord(
        pair, id, epoch, role, scope, upstream, branch, true, clusterId, ancestry);
  }

  /** Returns this record as it is written to the cluster that has the given etcd cluster ID. */
  public RoleRecord withAncestry(String nextClusterId, Ancestry next) {
    return new RoleRecord(
        pair, id, epoch, role, scope, upstream, branch, hasStandby, nextClusterId, next);
  }

  /** Returns whether a promotion has made the range the primary, or is doing so. */
  public boolean isPromoted() {
    return isPromoted(epoch, role);
  }

  private static boolean isPromoted(long epoch, Role role) {
    return epoch > 0 && (role == Role.PRIMARY || role == Role.PROMOTING);
  }

  /** Returns the promotion that began the record's epoch. */
  public Promotion promotion() {
    Promotion last = ancestry.last();
    return last != null && last.epoch() == epoch ? last : new Promotion(epoch, id, 0);
  }

  /** Returns whether a later promotion has taken the place of the one in the other record. */
  public boolean supersedes(RoleRecord other) {
    // Of the promotions that are not listed, only that of the direct source is known.
    return ancestry.parent().includes(other.promotion())
        || (other.epoch < epoch
            && other.epoch == ancestry.untracked()
            && upstream.id().equals(other.id));
  }

  /**
   * Parses a stored record. Fields that a later release has added are ignored.
   *
   * @throws IllegalArgumentException if the text is not a role record of version 1
   */
  public static RoleRecord parse(String text) {
    Unordered fields = FieldReader.parse(ByteString.copyFromUtf8(text), FieldReader::unordered);
    for (Field word : fields.words()) {
      FieldReader.require(word.key().toStringUtf8().contains("="), "a field has no value");
    }
    return new RoleRecord(
        required(fields, "pair"),
        required(fields, "id"),
        Long.parseLong(required(fields, "epoch")),
        Role.valueOf(required(fields, "role").toUpperCase(Locale.ROOT)),
        new Scope(keys(fields, "include"), keys(fields, "exclude")),
        new Upstream(
            text(fields, "source"),
            text(fields, "source-cluster"),
            fields.first("source-prefix").key(),
            fields.first("checkpoint").key(),
            text(fields, "link"),
            number(fields, "base")),
        new Branch(
            number(fields, "branch"),
            number(fields, "position"),
            number(fields, "promoted-at"),
            number(fields, "incomplete") > 0,
            number(fields, "restored") > 0),
        number(fields, "has-standby") > 0,
        text(fields, "cluster"),
        new Ancestry(
            number(fields, "untracked"),
            promotions(fields, "promotion"),
            promotions(fields, "discarded")));
  }

  /** The stored form. Fields that are empty or 0 are omitted. */
  @Override
  public String toString() {
    FieldWriter fields = new FieldWriter();
    append(fields, "pair", pair);
    append(fields, "id", id);
    fields.number("epoch", epoch).constant("role", role);
    scope.include().forEach(prefix -> fields.key("include", prefix));
    scope.exclude().forEach(prefix -> fields.key("exclude", prefix));
    append(fields, "source", upstream.id());
    append(fields, "source-cluster", upstream.clusterId());
    append(fields, "source-prefix", upstream.prefix());
    append(fields, "checkpoint", upstream.checkpoint());
    append(fields, "link", upstream.link());
    append(fields, "base", upstream.baseRevision());
    append(fields, "branch", branch.revision());
    append(fields, "position", branch.position());
    append(fields, "promoted-at", branch.promotedAt());
    append(fields, "incomplete", branch.incomplete() ? 1 : 0);
    append(fields, "restored", branch.restored() ? 1 : 0);
    append(fields, "has-standby", hasStandby ? 1 : 0);
    if (!clusterId.isEmpty()) {
      append(fields, "cluster", clusterId);
      append(fields, "untracked", ancestry.untracked());
      ancestry.promotions().forEach(each -> append(fields, "promotion", each.toString()));
      ancestry.discarded().forEach(each -> append(fields, "discarded", each.toString()));
    }
    return fields.toString();
  }

  private static void append(FieldWriter fields, String name, long value) {
    append(fields, name, value == 0 ? "" : Long.toString(value));
  }

  private static void append(FieldWriter fields, String name, String value) {
    append(fields, name, ByteString.copyFromUtf8(value));
  }

  private static void append(FieldWriter fields, String name, ByteString value) {
    if (!value.isEmpty()) {
      fields.key(name, value);
    }
  }

  private static List<ByteString> keys(Unordered fields, String name) {
    return fields.all(name).stream().map(Field::key).toList();
  }

  private static List<Promotion> promotions(Unordered fields, String name) {
    return keys(fields, name).stream().map(each -> Promotion.parse(each.toStringUtf8())).toList();
  }

  private static String text(Unordered fields, String name) {
    return fields.first(name).key().toStringUtf8();
  }

  private static String required(Unordered fields, String name) {
    FieldReader.require(!text(fields, name).isEmpty(), "the field '" + name + "' is missing");
    return text(fields, name);
  }

  private static long number(Unordered fields, String name) {
    return text(fields, name).isEmpty() ? 0 : Long.parseLong(text(fields, name));
  }
}
