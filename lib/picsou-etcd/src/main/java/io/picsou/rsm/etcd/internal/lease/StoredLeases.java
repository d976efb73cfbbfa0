package io.picsou.rsm.etcd.internal.lease;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyPages;
import io.picsou.rsm.etcd.keys.Page;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Reads all keys under one {@link LeaseKeys} prefix. Not thread-safe. */
public final class StoredLeases {
  private static final String TABLE_VERSION = "v1 ";

  private final LeaseKeys layout;
  private final Page.Reader pages;
  private final Map<ByteString, Stored> records = new LinkedHashMap<>();
  private final NavigableMap<Long, Map<Long, Long>> tables = new TreeMap<>();
  private final Map<SourceFact, Long> facts = new EnumMap<>(SourceFact.class);
  private final List<ByteString> others = new ArrayList<>();
  private boolean complete;

  /** A record with its mod revision. */
  public record Stored(LeaseRecord record, long revision) {}

  /** Prepares to read; no request is sent yet. */
  public StoredLeases(LeaseKeys layout, KeyPages pages) {
    this.layout = layout;
    this.pages = pages.at(0, KeyIntervals.ofPrefixes(List.of(layout.prefix())), false);
  }

  /** Reads all keys. After an exception, the next call resumes. */
  public StoredLeases read() throws InterruptedException {
    while (!complete) {
      Page page = pages.next();
      for (Page.Item item : page.items()) {
        if (!addRecord(item) && !addTable(item) && !addFact(item)) {
          others.add(item.rest());
        }
      }
      complete = page.last();
    }
    return this;
  }

  private boolean addRecord(Page.Item item) {
    ByteString prefix = layout.records();
    LeaseRecord record = item.rest().startsWith(prefix) ? LeaseRecord.decode(item.value()) : null;
    if (record != null) {
      records.put(item.rest().substring(prefix.size()), new Stored(record, item.revision()));
    }
    return record != null;
  }

  private boolean addTable(Page.Item item) {
    String text = item.value().toStringUtf8();
    if (!KeyInterval.ofPrefix(layout.tables()).contains(item.rest())
        || !text.startsWith(TABLE_VERSION)) {
      return false;
    }
    try {
      String number = item.rest().substring(layout.tables().size()).toStringUtf8();
      tables.put(
          HexFormat.fromHexDigitsToLong(number),
          TtlTable.decode(text.substring(TABLE_VERSION.length())));
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private boolean addFact(Page.Item item) {
    Long number = SourceFact.decode(item.value());
    for (SourceFact fact : SourceFact.values()) {
      if (number != null && item.rest().equals(layout.fact(fact))) {
        facts.put(fact, number);
        return true;
      }
    }
    return false;
  }

  static ByteString encodeTable(Map<Long, Long> ttls) {
    return ByteString.copyFromUtf8(TABLE_VERSION + TtlTable.encode(ttls));
  }

  /** The records by their keys, in key order. */
  public Map<ByteString, Stored> records() {
    return records;
  }

  /** The TTL tables by their numbers. */
  public NavigableMap<Long, Map<Long, Long>> tables() {
    return tables;
  }

  /** The facts about the source. */
  public Map<SourceFact, Long> facts() {
    return facts;
  }

  /** Keys that are none of these: damaged ones, and those of a promotion. */
  public List<ByteString> others() {
    return others;
  }
}
