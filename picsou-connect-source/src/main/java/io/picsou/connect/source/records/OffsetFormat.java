package io.picsou.connect.source.records;

import io.picsou.common.connect.RsmSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * The format of a connector's source offsets. The partition is {@code {"rsm": id}}, and the offset
 * is {@code {"seq": last entry read, …}}. Users can read and alter them through the REST API, as
 * docs/reference/records.md describes.
 */
public final class OffsetFormat implements OffsetValidator {
  public static final String RSM = "rsm";
  public static final String SEQUENCE = "seq";

  /** The settings that identify the source state machine. Each connector has one of them. */
  private static final List<String> RSM_ID_SETTINGS =
      List.of(RsmSettings.ID, "picsou.sending.cluster");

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

  /** Returns a format that allows one more field. */
  public OffsetFormat and(String name, Predicate<Object> values) {
    Map<String, Predicate<Object>> more = new HashMap<>(fields);
    more.put(name, values);
    return new OffsetFormat(more, otherFields);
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

  @Override
  public void check(Map<String, String> settings, Map<String, ?> partition, Map<String, ?> offset) {
    if (!partition.keySet().equals(Set.of(RSM)) || !(partition.get(RSM) instanceof String named)) {
      throw new ConnectException(
          "Source partition " + partition + " must be {\"rsm\": \"id of the log's owner\"}");
    }
    checkOffset(offset);
    String withoutReplica = named.replaceFirst("/[0-9]+$", "");
    for (String key : RSM_ID_SETTINGS) {
      String rsm = settings.get(key);
      if (rsm != null && !rsm.trim().equals(withoutReplica) && !rsm.trim().equals(named)) {
        throw new ConnectException(
            "Source partition %s is not this connector's: its %s is '%s'. Correct one of them."
                .formatted(partition, key, rsm));
      }
    }
  }

  private void checkOffset(Map<String, ?> offset) {
    if (!isNonNegativeInteger(offset.get(SEQUENCE))) {
      throw new ConnectException(
          "Source offset " + offset + " must have \"seq\", a whole number from 0" + REMEDY);
    }
    Set<String> names = new TreeSet<>(offset.keySet());
    names.remove(SEQUENCE);
    for (String key : names) {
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
