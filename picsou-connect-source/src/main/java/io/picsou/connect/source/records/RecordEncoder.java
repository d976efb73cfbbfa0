package io.picsou.connect.source.records;

import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.TaskHost;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import io.picsou.core.entry.Header;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.core.vouch.SenderOrigins;
import io.picsou.etcd.replication.history.LogActivity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Converts entries to records, individually or packed, in the format that {@link EntryHeaders}
 * describes. Only the worker's thread uses this class.
 */
public final class RecordEncoder {
  /** The maximum size of a packed record. It is well below Kafka's default limit of 1 MiB. */
  public static final int PACKED_BYTES = 512_000;

  private static final int NOT_PACKED = 0;

  /** Provides the source offsets of records. */
  @FunctionalInterface
  public interface Offsets {
    /**
     * Returns the offset from which to resume after a record. It is called once per record, in
     * order.
     *
     * @param last the sequence number of the record's last entry
     * @param bytes the encoded size of its entries
     */
    Map<String, ?> after(long last, long bytes);
  }

  private final String topic;

  /** The maximum size of a packed record, or {@link #NOT_PACKED}. */
  private final int packedBytes;

  /** See {@link TaskHost#PASSES_FRAMES}. */
  private final boolean passesFrames;

  private final LogActivity activity = new LogActivity();

  /** Each replica's copy of the log is one partition, so its records keep their order. */
  private final int partition;

  /** The headers that all records share. Each header is immutable. */
  private final ConnectHeaders commonHeaders = new ConnectHeaders();

  /** Whether the records may carry a fingerprint. */
  private final boolean identifiesLog;

  private LogFingerprint fingerprint = LogFingerprint.UNKNOWN;

  /** That of the encoded entries. It is null unless the log is a file. */
  private RunningChecksum checksum;

  private SenderOrigins origins = SenderOrigins.NONE;

  private final OffsetLink offsetLink;
  private final Map<String, String> sourcePartition;

  /**
   * @param maxPackedBytes the size limit for a packed record, if the configuration enables packing
   */
  public RecordEncoder(AbstractConfig config, String rsm, int replica, int maxPackedBytes) {
    this.topic = config.getString(RecordSettings.TOPIC);
    this.partition = replica;

    this.offsetLink = OffsetLink.of(config);
    EntryHeaders.rsm(rsm).forEach(commonHeaders::addString);
    String link = RecordSettings.linkHeader(config.getString(RecordSettings.LINK_ID));
    if (link != null) {
      commonHeaders.addString(RecordSettings.LINK_HEADER, link);
    }
    this.identifiesLog = !RecordSettings.hasTransformations(config.originals());
    this.sourcePartition = OffsetFormat.partition(rsm, replica);
    this.packedBytes = config.getBoolean(RecordSettings.PACKED) ? maxPackedBytes : NOT_PACKED;
    this.passesFrames = config.originals().containsKey(TaskHost.PASSES_FRAMES);
  }

  /** Returns whether a frame becomes the value of one record, whatever its size. */
  public boolean passesFrames() {
    return passesFrames;
  }

  /**
   * Converts a frame to records.
   *
   * @param before the previous entry in this replica's log. If there is a gap after it, the first
   *     record gets a gap header
   */
  public List<SourceRecord> encode(Frame frame, long before, Offsets offsets) {
    activity.add(frame, System.nanoTime());
    boolean packed = packedBytes != NOT_PACKED;
    List<SourceRecord> records = new ArrayList<>(packed ? 1 : frame.count());
    int maxBytes = passesFrames ? Integer.MAX_VALUE : packedBytes;
    for (Frame part : packed ? Frames.parts(frame, maxBytes) : List.of(frame)) {
      if (passesFrames || (packed && part.count() > 1)) {
        records.add(pack(part, offsets.after(part.last(), part.sizeBytes())));
        continue;
      }
      part.cut(
          (sequence, bytes) -> sequence,
          (sequence, bytes) -> 1,
          (entry, sequence) ->
              records.add(encode(entry, offsets.after(sequence, entry.sizeBytes()))));
    }
    if (frame.first() > before + 1) {
      records.get(0).headers().addString(EntryHeaders.GAP, Long.toString(before));
    }
    return records;
  }

  /** Sets the fingerprint of the following records. */
  public void identifyLog(LogFingerprint grown) {
    if (identifiesLog && !grown.equals(fingerprint)) {
      fingerprint = grown;
      commonHeaders.remove(LogFingerprint.HEADER);
      commonHeaders.addString(LogFingerprint.HEADER, grown.toString());
    }
  }

  /** Sets the checksum of the entries before the following records, which may be null. */
  public void continueChecksum(RunningChecksum before) {
    checksum = before;
  }

  /** Sets what a receiver's following offsets hold beside the checksum. */
  public void storeOrigins(SenderOrigins ofSenders) {
    origins = ofSenders;
  }

  /** Returns the checksum of the entries that were encoded, or null. */
  public RunningChecksum checksum() {
    return checksum;
  }

  /** See {@link LogActivity#lastActive}. */
  public long lastActive() {
    return activity.lastActive();
  }

  /** Converts one entry to a record. */
  private SourceRecord encode(Frame single, Map<String, ?> sourceOffset) {
    Entry entry = single.entries().get(0);
    ConnectHeaders headers = headers(EntryHeaders.SEQUENCE, entry.sequence());
    for (Header header : entry.headers()) {
      headers.addString(EntryHeaders.OWN + header.name(), EntryHeaders.toText(header.value()));
    }
    return record(single, entry.key(), entry.payload(), headers, sourceOffset);
  }

  private SourceRecord pack(Frame entries, Map<String, ?> sourceOffset) {
    Object value = passesFrames ? entries : value(entries);
    return record(entries, null, value, headers(EntryHeaders.FRAME, entries.last()), sourceOffset);
  }

  /**
   * Connect accepts only whole arrays. A frame from a link fills its array unless it was sliced.
   */
  // The array is used only if the buffer covers all of it.
  @SuppressWarnings("ByteBufferBackingArray")
  private static byte[] value(Frame entries) {
    ByteBuffer bytes = entries.sharedBytes();
    if (bytes.hasArray() && bytes.array().length == bytes.remaining()) {
      return bytes.array();
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    return copy;
  }

  private ConnectHeaders headers(String name, long sequence) {
    ConnectHeaders headers = new ConnectHeaders();
    headers.addString(name, Long.toString(sequence));
    commonHeaders.forEach(headers::add);
    return headers;
  }

  private SourceRecord record(
      Frame entries,
      byte[] key,
      Object value,
      ConnectHeaders headers,
      Map<String, ?> sourceOffset) {
    Map<String, ?> offset = sourceOffset;
    if (checksum != null) {
      if (checksum.last() != entries.first() - 1) {
        checksum = RunningChecksum.after(entries.first() - 1);
      }
      if (identifiesLog) {
        headers.addString(RunningChecksum.HEADER, checksum.toString());
      }
      checksum = checksum.append(entries);
      Map<String, Object> longer = new HashMap<>(sourceOffset);
      longer.put(OffsetChecksum.FIELD, new OffsetChecksum(checksum, origins).toString());
      offset = longer;
    }
    return new SourceRecord(
        sourcePartition,
        offsetLink.addTo(offset),
        topic,
        partition,
        Schema.OPTIONAL_BYTES_SCHEMA,
        key,
        Schema.OPTIONAL_BYTES_SCHEMA,
        value,
        null,
        headers);
  }
}
