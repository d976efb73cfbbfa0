package io.picsou.etcd.replication.lease;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The entry headers of a log that replicates leases. Payloads are the same with and without leases,
 * so other consumers can ignore these headers. All values are ASCII. Stateless.
 */
public final class LeaseHeaders {
  /** Lists the payload's leased keys as {@code INDEX:LEASE:CREATE_REVISION,...}. */
  private static final String LEASES = "picsou.leases";

  /**
   * Holds a {@link TtlTable} or a {@link Heartbeat}. An entry with this header has no operations.
   */
  private static final String TTLS = "picsou.lease.ttls";

  /** Holds the source revision of the entry. */
  private static final String REVISION = "picsou.source.revision";

  /** Holds the size of the source's database in bytes. */
  private static final String SIZE = "picsou.source.size";

  /** The most bytes that one key adds to the {@link #leases} header. */
  public static final int BYTES_PER_KEY = 44;

  private static final Pattern LEASE =
      Pattern.compile("([0-9]{1,9}):([0-9a-f]{1,16}):([0-9]{1,18})");

  private LeaseHeaders() {}

  /**
   * Returns the header for the leases of a payload's keys, which must be given in payload order.
   * The list is empty if no key has a lease.
   */
  public static List<Header> leases(List<KeyLease> leases) {
    StringJoiner text = new StringJoiner(",");
    for (int i = 0; i < leases.size(); i++) {
      KeyLease lease = leases.get(i);
      if (lease.exists()) {
        text.add(i + ":" + Long.toHexString(lease.id()) + ":" + lease.created());
      }
    }
    return text.length() == 0 ? List.of() : List.of(header(LEASES, text));
  }

  /** Returns the header for the text of a {@link TtlTable}. */
  public static Header ttls(String table) {
    return header(TTLS, table);
  }

  /** Returns whether a header holds nothing but a {@link Heartbeat}. */
  public static boolean isHeartbeat(Header header) {
    return header.name().equals(TTLS)
        && header.value() != null
        && Heartbeat.isHeartbeat(new String(header.value(), US_ASCII));
  }

  /** Returns the header by which a sink translates sequence numbers into source revisions. */
  public static Header revision(long revision) {
    return header(REVISION, revision);
  }

  /** Returns the header for the size of the source's database. */
  public static Header size(long bytes) {
    return header(SIZE, bytes);
  }

  private static Header header(String name, Object value) {
    return new Header(name, value.toString().getBytes(US_ASCII));
  }

  /**
   * Returns the leases in an entry's header, by key. Keys without a lease are left out.
   *
   * @param payloadKeys the payload's keys in their order
   * @throws IllegalArgumentException if the header is damaged
   */
  public static Map<ByteString, KeyLease> leasesOf(
      Entry entry, Supplier<List<ByteString>> payloadKeys) {
    String text = text(entry, LEASES);
    if (text == null) {
      return Map.of();
    }
    List<ByteString> keys = payloadKeys.get();
    Map<ByteString, KeyLease> leases = new HashMap<>();
    for (String each : Splitter.on(',').split(text)) {
      Matcher item = LEASE.matcher(each);
      if (!item.matches() || Integer.parseInt(item.group(1)) >= keys.size()) {
        throw new IllegalArgumentException(
            "'%s' in header %s is not the lease of one of %s keys"
                .formatted(each, LEASES, keys.size()));
      }
      leases.put(
          keys.get(Integer.parseInt(item.group(1))),
          new KeyLease(Long.parseUnsignedLong(item.group(2), 16), Long.parseLong(item.group(3))));
    }
    return leases;
  }

  /**
   * Adds the TTLs and source facts in an entry's headers to the changes.
   *
   * @throws IllegalArgumentException if a header is damaged
   */
  public static void addNotes(Entry entry, LeaseChanges changes) {
    String ttls = text(entry, TTLS);
    if (ttls != null) {
      Map<Long, Long> table = TtlTable.decode(ttls);
      Long heartbeat = table.remove(Heartbeat.LEASE);
      if (heartbeat != null) {
        changes.setFact(SourceFact.TIME, Heartbeat.millis(heartbeat));
        changes.setFact(SourceFact.STANDBY, table.remove(Heartbeat.STANDBY_LEASE) == null ? 0 : 1);
      }
      table.forEach(changes::setTtl);
    }
    String revision = text(entry, REVISION);
    if (revision != null) {
      changes.setFact(SourceFact.SHIFT, entry.sequence() - Long.parseLong(revision));
    }
    String size = text(entry, SIZE);
    if (size != null) {
      changes.setFact(SourceFact.SIZE, Long.parseLong(size));
    }
  }

  private static String text(Entry entry, String name) {
    for (Header header : entry.headers()) {
      if (header.name().equals(name) && header.value() != null) {
        return new String(header.value(), US_ASCII);
      }
    }
    return null;
  }
}
