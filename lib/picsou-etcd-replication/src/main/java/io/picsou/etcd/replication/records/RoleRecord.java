package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.replication.records.Ancestry.Promotion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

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
    Fields fields = new Fields(text);
    return new RoleRecord(
        fields.required("pair"),
        fields.required("id"),
        Long.parseLong(fields.required("epoch")),
        Role.valueOf(fields.required("role").toUpperCase(Locale.ROOT)),
        new Scope(fields.keys("include"), fields.keys("exclude")),
        new Upstream(
            fields.text("source"),
            fields.text("source-cluster"),
            ByteString.copyFrom(fields.keys("source-prefix")),
            ByteString.copyFrom(fields.keys("checkpoint")),
            fields.text("link"),
            fields.number("base")),
        new Branch(
            fields.number("branch"),
            fields.number("position"),
            fields.number("promoted-at"),
            fields.number("incomplete") > 0,
            fields.number("restored") > 0),
        fields.number("has-standby") > 0,
        fields.text("cluster"),
        new Ancestry(
            fields.number("untracked"),
            fields.promotions("promotion"),
            fields.promotions("discarded")));
  }

  /** The stored form. Fields that are empty or 0 are omitted. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("v1");
    append(text, "pair", pair);
    append(text, "id", id);
    text.append(" epoch=").append(epoch).append(" role=").append(role);
    scope.include().forEach(prefix -> text.append(" include=").append(KeyText.of(prefix)));
    scope.exclude().forEach(prefix -> text.append(" exclude=").append(KeyText.of(prefix)));
    append(text, "source", upstream.id());
    append(text, "source-cluster", upstream.clusterId());
    append(text, "source-prefix", upstream.prefix());
    append(text, "checkpoint", upstream.checkpoint());
    append(text, "link", upstream.link());
    append(text, "base", upstream.baseRevision());
    append(text, "branch", branch.revision());
    append(text, "position", branch.position());
    append(text, "promoted-at", branch.promotedAt());
    append(text, "incomplete", branch.incomplete() ? 1 : 0);
    append(text, "restored", branch.restored() ? 1 : 0);
    append(text, "has-standby", hasStandby ? 1 : 0);
    if (!clusterId.isEmpty()) {
      append(text, "cluster", clusterId);
      append(text, "untracked", ancestry.untracked());
      ancestry.promotions().forEach(each -> append(text, "promotion", each.toString()));
      ancestry.discarded().forEach(each -> append(text, "discarded", each.toString()));
    }
    return text.toString();
  }

  private static void append(StringBuilder text, String name, long value) {
    append(text, name, value == 0 ? "" : Long.toString(value));
  }

  private static void append(StringBuilder text, String name, String value) {
    append(text, name, ByteString.copyFromUtf8(value));
  }

  private static void append(StringBuilder text, String name, ByteString value) {
    if (!value.isEmpty()) {
      text.append(' ').append(name).append('=').append(KeyText.of(value));
    }
  }

  /** The fields of a stored record. A name may occur several times. */
  private static final class Fields {
    private final Map<String, List<ByteString>> values = new HashMap<>();

    Fields(String text) {
      List<String> words = List.of(text.split(" ", -1));
      if (!words.get(0).equals("v1")) {
        throw new IllegalArgumentException("it is not a role record of version 1");
      }
      for (String word : words.subList(1, words.size())) {
        String[] field = word.split("=", 2);
        if (field.length < 2) {
          throw new IllegalArgumentException("a field has no value");
        }
        values.computeIfAbsent(field[0], name -> new ArrayList<>()).add(KeyText.parse(field[1]));
      }
    }

    List<ByteString> keys(String name) {
      return values.getOrDefault(name, List.of());
    }

    List<Promotion> promotions(String name) {
      return keys(name).stream().map(each -> Promotion.parse(each.toStringUtf8())).toList();
    }

    String text(String name) {
      return keys(name).isEmpty() ? "" : keys(name).get(0).toStringUtf8();
    }

    String required(String name) {
      if (text(name).isEmpty()) {
        throw new IllegalArgumentException("the field '" + name + "' is missing");
      }
      return text(name);
    }

    long number(String name) {
      return text(name).isEmpty() ? 0 : Long.parseLong(text(name));
    }
  }
}
