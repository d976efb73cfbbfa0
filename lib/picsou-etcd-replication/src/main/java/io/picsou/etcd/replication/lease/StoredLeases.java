package io.picsou.etcd.replication.lease;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.etcd.replication.codec.StoredNumber;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The parsed contents of all keys under one {@link LeaseKeys} prefix: lease records, TTL tables and
 * source facts. The contents are complete only after {@link #read} has returned normally. Not
 * thread-safe.
 */
public final class StoredLeases {
  /** Reads each page at the then current revision. */
  private static final long CURRENT_REVISION = 0;

  private final LeaseKeys layout;
  private final Page.Reader reader;
  private final Map<ByteString, Stored> records = new LinkedHashMap<>();
  private final NavigableMap<Long, Map<Long, Long>> tables = new TreeMap<>();
  private final Map<SourceFact, Long> facts = new EnumMap<>(SourceFact.class);
  private final List<ByteString> unrecognizedKeys = new ArrayList<>();
  private boolean complete;

  /** A lease record and the mod revision of the key that stores it. */
  public record Stored(LeaseRecord record, long revision) {}

  /** Creates an empty instance without contacting etcd. */
  public StoredLeases(LeaseKeys layout, KeyPages pages) {
    this(layout, pages, layout.prefix());
  }

  /** Creates an instance that reads only the keys with a prefix, such as the TTL tables. */
  public StoredLeases(LeaseKeys layout, KeyPages pages, ByteString prefix) {
    this.layout = layout;
    KeyIntervals keys = KeyIntervals.ofPrefixes(List.of(prefix));
    this.reader = pages.at(CURRENT_REVISION, keys, /* keysOnly= */ false);
  }

  /**
   * Reads and parses all keys, and returns this instance. After an exception, calling it again
   * resumes the read.
   */
  public StoredLeases read() throws InterruptedException {
    while (!complete) {
      Page page = reader.next();
      for (Page.Item item : page.items()) {
        boolean recognized = tryAddRecord(item) || tryAddTable(item) || tryAddFact(item);
        if (!recognized) {
          unrecognizedKeys.add(item.suffix());
        }
      }
      complete = page.last();
    }
    return this;
  }

  private boolean tryAddRecord(Page.Item item) {
    ByteString prefix = layout.records();
    LeaseRecord record = item.suffix().startsWith(prefix) ? LeaseRecord.decode(item.value()) : null;
    if (record != null) {
      records.put(item.suffix().substring(prefix.size()), new Stored(record, item.revision()));
    }
    return record != null;
  }

  private boolean tryAddTable(Page.Item item) {
    if (!KeyInterval.ofPrefix(layout.tables()).contains(item.suffix())) {
      return false;
    }
    try {
      String number = item.suffix().substring(layout.tables().size()).toStringUtf8();
      tables.put(
          HexFormat.fromHexDigitsToLong(number),
          TtlTable.decode(FieldReader.parse(item.value(), FieldReader::rest).toStringUtf8()));
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private boolean tryAddFact(Page.Item item) {
    Long number = StoredNumber.decode(item.value());
    for (SourceFact fact : SourceFact.values()) {
      if (number != null && item.suffix().equals(layout.fact(fact))) {
        facts.put(fact, number);
        return true;
      }
    }
    return false;
  }

  static ByteString encodeTable(Map<Long, Long> ttls) {
    return new FieldWriter().word(TtlTable.encode(ttls)).value();
  }

  /** Returns the lease records in key order, each under the replicated key that it describes. */
  public Map<ByteString, Stored> records() {
    return records;
  }

  /**
   * Returns the TTL tables by table number, in ascending order. Each table maps the source's lease
   * IDs to their granted TTLs in seconds. If several tables have a lease, the last one applies.
   */
  public NavigableMap<Long, Map<Long, Long>> tables() {
    return tables;
  }

  /** Returns the facts about the source. */
  public Map<SourceFact, Long> facts() {
    return facts;
  }

  /**
   * Returns the keys under the prefix that do not hold a valid lease record, TTL table or source
   * fact. They are either damaged or temporary keys of a promotion.
   */
  public List<ByteString> unrecognizedKeys() {
    return unrecognizedKeys;
  }
}
