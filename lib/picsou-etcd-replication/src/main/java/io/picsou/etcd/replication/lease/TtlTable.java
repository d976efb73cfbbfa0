package io.picsou.etcd.replication.lease;

import com.google.common.base.Splitter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes and decodes a map from lease IDs to granted TTLs. The IDs are hexadecimal and the TTLs
 * are in seconds, as in {@code 694d81:60,694d85:3600}.
 *
 * <p>A stored table is deleted when the last of its leases has ended.
 */
public final class TtlTable {
  private static final Pattern ITEM = Pattern.compile("([0-9a-f]{1,16}):([1-9][0-9]{0,9})");

  private static final Splitter ITEMS = Splitter.on(',').omitEmptyStrings();

  private TtlTable() {}

  /** Encodes TTLs by lease ID. The TTLs must be positive. */
  public static String encode(Map<Long, Long> ttls) {
    StringJoiner text = new StringJoiner(",");
    ttls.forEach((lease, ttl) -> text.add(Long.toHexString(lease) + ":" + ttl));
    return text.toString();
  }

  /** Returns whether {@link #decode} accepts a text. */
  public static boolean isTable(String text) {
    return ITEMS.splitToStream(text).allMatch(ITEM.asMatchPredicate());
  }

  /**
   * Decodes a table into TTLs by lease ID.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static Map<Long, Long> decode(String text) {
    Map<Long, Long> ttls = new LinkedHashMap<>();
    for (String each : ITEMS.split(text)) {
      Matcher item = ITEM.matcher(each);
      if (!item.matches()) {
        throw new IllegalArgumentException("'" + each + "' is not a lease ID with a TTL");
      }
      ttls.put(Long.parseUnsignedLong(item.group(1), 16), Long.valueOf(item.group(2)));
    }
    return ttls;
  }
}
