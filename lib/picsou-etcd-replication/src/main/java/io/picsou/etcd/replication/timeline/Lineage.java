package io.picsou.etcd.replication.timeline;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.replication.codec.Field;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import java.util.List;

/**
 * What a source cluster knows about its past, even after a compaction. The stored form is {@code v1
 * revision=R}, followed by words {@code timeline=T} and {@code witness=W}. Immutable.
 *
 * <p>A standby accepts a snapshot after a gap if these timelines contain its last anchor, or end at
 * its own digest. It also accepts a list that has only later timelines of the same cluster, because
 * the list was cut, or all sources have accepted a restore that lost only heartbeats. A rebuilt
 * cluster has no anchor, and continues no history.
 *
 * @param revision a revision at which the cluster had this past
 * @param timelines its latest timelines, oldest first. There is at least one
 * @param witnesses each {@link Witness} as it is stored. Those of other releases are passed on too,
 *     so that all replicas make the same entries
 */
public record Lineage(long revision, List<Timeline> timelines, List<String> witnesses) {
  static final String HEADER = "picsou.lineage";

  Lineage(long revision, List<Timeline> timelines) {
    this(revision, timelines, List.of());
  }

  /** Returns the lineage in an entry, or null. */
  static Lineage of(Entry entry) {
    byte[] value = HistoryDigest.headerValue(entry, HEADER);
    return value == null ? null : parse(ByteString.copyFrom(value));
  }

  /** Returns null for any value other than the stored form. */
  public static Lineage parse(ByteString value) {
    return FieldReader.find(value, Lineage::read).orElse(null);
  }

  private static Lineage read(FieldReader fields) {
    long revision = fields.next("revision").number();
    FieldReader.Unordered words = fields.unordered();
    List<Timeline> timelines = words.all("timeline").stream().map(Timeline::of).toList();
    List<String> witnesses = words.all("witness").stream().map(Field::text).toList();
    return timelines.isEmpty() ? null : new Lineage(revision, timelines, witnesses);
  }

  public ByteString value() {
    FieldWriter fields = new FieldWriter().number("revision", revision);
    timelines.forEach(each -> fields.text("timeline", each.toString()));
    witnesses.forEach(each -> fields.text("witness", each));
    return fields.value();
  }

  Timeline current() {
    return timelines.get(timelines.size() - 1);
  }

  /** Returns whether the cluster has had exactly the changes that a standby has. */
  boolean proves(AppliedHistory standby) {
    return timelines.stream().anyMatch(each -> each.digest() == standby.digest());
  }

  /**
   * Returns whether this is a standby's own primary, which no longer lists the standby's timeline.
   * That is the case after an accepted restore, or after many later timelines.
   */
  boolean hasForgotten(AppliedHistory standby) {
    return timelines.get(0).follows(standby.timeline(), 0);
  }

  /** Returns whether a standby has an anchor or a revision that the cluster lacks. */
  boolean contradicts(AppliedHistory standby) {
    if (proves(standby) || hasForgotten(standby)) {
      return false;
    }
    Timeline seen = standby.timeline();
    boolean hasAnchor = false;
    for (Timeline each : timelines) {
      if (each.number() == seen.number()) {
        hasAnchor = each.id() == seen.id() && each.last() >= seen.last();
      } else if (each.number() > seen.number() && each.first() <= standby.revision()) {
        return true; // The standby has passed that revision without seeing this timeline begin.
      }
    }
    return !hasAnchor || revision < standby.revision();
  }
}
