package io.picsou.connect.source.internal.records;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * The form of source offsets, which users see and may alter by REST (docs/configuration.md):
 * partition {@code {"rsm": id}}, offset {@code {"seq": last sequence read, …}}.
 */
public final class OffsetFormat {
  public static final String RSM = "rsm";
  public static final String SEQUENCE = "seq";

  private static final String REMEDY =
      "; correct it with PATCH, or reset it with DELETE, on /connectors/NAME/offsets";

  private final Map<String, Predicate<Object>> extras;

  /** Which values extras of other names may take. */
  private final Predicate<Object> free;

  /**
   * @param extras what an offset may have besides the sequence, and which values it may take
   */
  public OffsetFormat(Map<String, Predicate<Object>> extras) {
    this(extras, value -> false);
  }

  private OffsetFormat(Map<String, Predicate<Object>> extras, Predicate<Object> free) {
    this.extras = extras;
    this.free = free;
  }

  /** Offsets that may have extras of these names, whose values are alike. */
  public static OffsetFormat marks(Set<String> names, Predicate<Object> values) {
    Map<String, Predicate<Object>> extras = new HashMap<>();
    names.forEach(name -> extras.put(name, values));
    return new OffsetFormat(extras);
  }

  /** Offsets that may have extras of any name. */
  public static OffsetFormat open(Predicate<Object> values) {
    return new OffsetFormat(Map.of(), values);
  }

  /**
   * The source partition of a replica's copy of a log. All replicas of a connector store offsets
   * under its name, so only the first has the plain id.
   */
  public static Map<String, String> partition(String rsm, int replica) {
    return Map.of(RSM, replica == 0 ? rsm : rsm + "/" + replica);
  }

  /** The offset of the record of one entry. */
  public static Map<String, Object> offset(long sequence) {
    return Map.of(SEQUENCE, sequence);
  }

  /**
   * The offset stored for a log; its sequence is 0 if there is none.
   *
   * @throws ConnectException if it is not such an offset
   */
  public Map<String, Object> stored(SourceTaskContext context, String rsm, int replica) {
    Map<String, Object> offset = context.offsetStorageReader().offset(partition(rsm, replica));
    if (offset == null) {
      return offset(0);
    }
    checkOffset(offset);
    return offset;
  }

  /** The sequence of an offset that was checked. */
  public static long sequence(Map<String, ?> offset) {
    return ((Number) offset.get(SEQUENCE)).longValue();
  }

  /**
   * Checks offsets that a user wants to set.
   *
   * @throws ConnectException naming what is wrong
   */
  public void check(Map<Map<String, ?>, Map<String, ?>> altered) {
    altered.forEach(
        (partition, offset) -> {
          if (offset != null) {
            checkPartition(partition);
            checkOffset(offset);
          }
        });
  }

  private static void checkPartition(Map<String, ?> partition) {
    if (!partition.keySet().equals(Set.of(RSM)) || !(partition.get(RSM) instanceof String)) {
      throw new ConnectException(
          "Source partition " + partition + " must be {\"rsm\": \"id of the log's owner\"}");
    }
  }

  private void checkOffset(Map<String, ?> offset) {
    if (!isWhole(offset.get(SEQUENCE))) {
      throw new ConnectException(
          "Source offset " + offset + " must have \"seq\", a whole number from 0" + REMEDY);
    }
    Set<String> others = new TreeSet<>(offset.keySet());
    others.remove(SEQUENCE);
    for (String key : others) {
      if (!extras.getOrDefault(key, free).test(offset.get(key))) {
        throw new ConnectException(
            "Source offset " + offset + " has an unknown or wrong \"" + key + "\"" + REMEDY);
      }
    }
  }

  /** Whether a value is a number without fraction that is not negative. */
  public static boolean isWhole(Object value) {
    return (value instanceof Long || value instanceof Integer) && ((Number) value).longValue() >= 0;
  }
}
