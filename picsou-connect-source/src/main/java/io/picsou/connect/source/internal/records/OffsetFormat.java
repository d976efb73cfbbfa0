package io.picsou.connect.source.internal.records;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * The format of a connector's source offsets. The partition is {@code {"rsm": id}}, and the offset
 * is {@code {"seq": last entry read, …}}. Users can read and alter them through the REST API, as
 * docs/configuration.md describes.
 */
public final class OffsetFormat {
  public static final String RSM = "rsm";
  public static final String SEQUENCE = "seq";

  private static final String REMEDY =
      "; correct it with PATCH, or reset it with DELETE, on /connectors/NAME/offsets";

  private final Map<String, Predicate<Object>> fields;

  /** Validates the values of fields that are not in {@link #fields}. */
  private final Predicate<Object> otherFields;

  /**
   * @param fields the optional fields besides the sequence number, each with its validator
   */
  public OffsetFormat(Map<String, Predicate<Object>> fields) {
    this(fields, value -> false);
  }

  private OffsetFormat(Map<String, Predicate<Object>> fields, Predicate<Object> otherFields) {
    this.fields = fields;
    this.otherFields = otherFields;
  }

  /** Allows the named fields, which share one validator. */
  public static OffsetFormat withFields(Set<String> names, Predicate<Object> values) {
    Map<String, Predicate<Object>> fields = new HashMap<>();
    names.forEach(name -> fields.put(name, values));
    return new OffsetFormat(fields);
  }

  /** Allows fields of any name, which share one validator. */
  public static OffsetFormat withAnyFields(Predicate<Object> values) {
    return new OffsetFormat(Map.of(), values);
  }

  /**
   * Returns the source partition of a replica's copy of the log. All tasks of a connector share one
   * offset namespace, so every replica but the first has its number appended to the ID.
   */
  public static Map<String, String> partition(String rsm, int replica) {
    return Map.of(RSM, replica == 0 ? rsm : rsm + "/" + replica);
  }

  /** Returns an offset that contains only a sequence number. */
  public static Map<String, Object> offset(long sequence) {
    return Map.of(SEQUENCE, sequence);
  }

  /**
   * Returns the stored offset of a replica, or one with sequence number 0 if there is none.
   *
   * @throws ConnectException if the stored offset does not have this format
   */
  public Map<String, Object> stored(SourceTaskContext context, String rsm, int replica) {
    Map<String, Object> offset = context.offsetStorageReader().offset(partition(rsm, replica));
    if (offset == null) {
      return offset(0);
    }
    checkOffset(offset);
    return offset;
  }

  /** Returns the sequence number of a valid offset. */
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
    if (!isNonNegativeInteger(offset.get(SEQUENCE))) {
      throw new ConnectException(
          "Source offset " + offset + " must have \"seq\", a whole number from 0" + REMEDY);
    }
    Set<String> others = new TreeSet<>(offset.keySet());
    others.remove(SEQUENCE);
    for (String key : others) {
      if (!fields.getOrDefault(key, otherFields).test(offset.get(key))) {
        throw new ConnectException(
            "Source offset " + offset + " has an unknown or wrong \"" + key + "\"" + REMEDY);
      }
    }
  }

  public static boolean isNonNegativeInteger(Object value) {
    return (value instanceof Long || value instanceof Integer) && ((Number) value).longValue() >= 0;
  }
}
