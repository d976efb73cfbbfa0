package io.picsou.etcd.replication.timeline;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

  private static final Pattern START = Pattern.compile("v1 revision=([0-9]{1,18}) ");
  private static final String TIMELINE = "timeline=";
  private static final String WITNESS = "witness=";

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
    String text = value.toStringUtf8();
    Matcher start = START.matcher(text);
    if (!start.lookingAt()) {
      return null;
    }
    List<Timeline> timelines = new ArrayList<>();
    List<String> witnesses = new ArrayList<>();
    for (String word : Splitter.on(' ').split(text.substring(start.end()))) {
      if (word.startsWith(TIMELINE)) {
        timelines.add(Timeline.parse(word.substring(TIMELINE.length())));
      } else if (word.startsWith(WITNESS)) {
        witnesses.add(word.substring(WITNESS.length()));
      }
    }
    boolean valid = !timelines.isEmpty() && !timelines.contains(null);
    return valid ? new Lineage(Long.parseLong(start.group(1)), timelines, witnesses) : null;
  }

  public ByteString value() {
    StringBuilder text = new StringBuilder("v1 revision=").append(revision);
    timelines.forEach(each -> text.append(' ').append(TIMELINE).append(each));
    witnesses.forEach(each -> text.append(' ').append(WITNESS).append(each));
    return ByteString.copyFromUtf8(text.toString());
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
