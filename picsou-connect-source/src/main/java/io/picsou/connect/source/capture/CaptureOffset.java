package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.replication.capture.ChangeChecksum;
import io.picsou.etcd.replication.capture.Position;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * The source offset of one prefix. Its stored form is public, and docs/reference/records.md
 * describes it.
 *
 * @param tombstoneDue whether the last change is a deletion whose tombstone was not written yet
 * @param settings the text of its {@link Coverage}, or null. Tasks read this field, but store the
 *     coverage in the {@link PrefixList}
 */
public record CaptureOffset(Position position, boolean tombstoneDue, String settings) {
  private static final String PREFIX = "prefix";
  private static final String CLUSTER_ID = "cluster_id";
  static final String REVISION = "revision";
  private static final String INDEX = "index";
  private static final String SNAPSHOT_REVISION = "snapshot_revision";
  private static final String SNAPSHOT_KEY = "snapshot_key";
  private static final String LAST_CHANGE = "last_change";
  private static final String TOMBSTONE_DUE = "tombstone_due";
  static final String SETTINGS = "settings";

  private static final List<String> FIELDS =
      List.of(
          CLUSTER_ID,
          REVISION,
          INDEX,
          SNAPSHOT_REVISION,
          SNAPSHOT_KEY,
          LAST_CHANGE,
          TOMBSTONE_DUE,
          SETTINGS);

  /** Returns the source partition of a prefix. */
  public static Map<String, String> partition(ByteString prefix) {
    return Map.of(PREFIX, prefix.toStringUtf8());
  }

  /** Returns the stored form. */
  public Map<String, Object> toMap() {
    Map<String, Object> offset = new LinkedHashMap<>();
    if (position.clusterId() != null) {
      offset.put(CLUSTER_ID, position.clusterId());
    }
    offset.put(REVISION, position.revision());
    if (position.index() != Position.WHOLE) {
      offset.put(INDEX, position.index());
    }
    if (position.snapshot() != null) {
      offset.put(SNAPSHOT_REVISION, position.snapshot().revision());
      offset.put(SNAPSHOT_KEY, KeyText.of(position.snapshot().nextKey()));
    }
    if (position.lastChange() != null) {
      offset.put(LAST_CHANGE, position.lastChange().toString());
    }
    if (tombstoneDue) {
      offset.put(TOMBSTONE_DUE, true);
    }
    if (settings != null) {
      offset.put(SETTINGS, settings);
    }
    return offset;
  }

  /** Returns this offset with the given settings, unless it has its own. */
  CaptureOffset orWith(String listed) {
    return settings == null ? new CaptureOffset(position, tombstoneDue, listed) : this;
  }

  /** Returns null if the offset does not record what it covers. */
  Coverage coverage() {
    return settings == null ? null : Coverage.parse(settings);
  }

  /**
   * Parses the stored form.
   *
   * @throws ConnectException if the offset is invalid
   */
  public static CaptureOffset parse(Map<String, ?> offset) {
    try {
      for (String field : offset.keySet()) {
        require(FIELDS.contains(field), field + " is not one of the fields " + FIELDS);
      }
      boolean inRevision = offset.containsKey(INDEX);
      long revision = number(offset, REVISION, inRevision ? 2 : 1, Long.MAX_VALUE - 1);
      Position position =
          new Position(
              offset.containsKey(CLUSTER_ID) ? text(offset, CLUSTER_ID) : null,
              revision,
              inRevision ? (int) number(offset, INDEX, 0, Integer.MAX_VALUE) : Position.WHOLE,
              snapshot(offset, revision),
              offset.containsKey(LAST_CHANGE)
                  ? ChangeChecksum.parse(text(offset, LAST_CHANGE))
                  : null);
      String settings =
          offset.containsKey(SETTINGS) ? Coverage.parse(text(offset, SETTINGS)).text() : null;
      return new CaptureOffset(position, tombstoneDue(offset, position.lastChange()), settings);
    } catch (IllegalArgumentException e) {
      throw invalid(offset, e);
    }
  }

  static ConnectException invalid(Map<String, ?> offset, IllegalArgumentException cause) {
    return new ConnectException(
        "The source offset %s is invalid: %s.".formatted(offset, cause.getMessage()), cause);
  }

  private static Position.Snapshot snapshot(Map<String, ?> offset, long revision) {
    if (!offset.containsKey(SNAPSHOT_REVISION) && !offset.containsKey(SNAPSHOT_KEY)) {
      return null;
    }
    return new Position.Snapshot(
        number(offset, SNAPSHOT_REVISION, 1, revision), KeyText.parse(text(offset, SNAPSHOT_KEY)));
  }

  private static boolean tombstoneDue(Map<String, ?> offset, ChangeChecksum lastChange) {
    if (!offset.containsKey(TOMBSTONE_DUE)) {
      return false;
    }
    require(
        Boolean.TRUE.equals(offset.get(TOMBSTONE_DUE))
            && lastChange != null
            && lastChange.isDeletion(),
        TOMBSTONE_DUE + " can only be true, and only if " + LAST_CHANGE + " is a deletion");
    return true;
  }

  private static long number(Map<String, ?> offset, String field, long min, long max) {
    Object value = offset.get(field);
    long number =
        value instanceof Long || value instanceof Integer ? ((Number) value).longValue() : -1;
    require(
        min <= number && number <= max,
        field + " must be an integer from " + min + (number > max ? " to " + max : ""));
    return number;
  }

  private static String text(Map<String, ?> offset, String field) {
    require(offset.get(field) instanceof String, field + " must be a string");
    return (String) offset.get(field);
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
