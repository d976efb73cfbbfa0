package io.picsou.connect.sink.topic;

import io.picsou.core.entry.CorruptEntryException;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.RunningChecksum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Converts records to entries, in the format that {@link EntryHeaders} describes. Any other record
 * fails the task with its topic, partition and offset, because skipping it could leave a gap in the
 * log.
 */
public final class RecordDecoder {
  /**
   * Entries of unpacked records are encoded next to each other in arrays of this size, so that they
   * can be joined without copying. G1 never treats an array this small as humongous.
   */
  private static final int BLOCK_BYTES = 256 << 10;

  private final RsmIdValidator rsmValidator;
  private ByteBuffer block = ByteBuffer.allocate(0);

  /** The last fingerprint and its text. Nearly all records of a log have the same. */
  private LogFingerprint fingerprint = LogFingerprint.UNKNOWN;

  private String fingerprintText = fingerprint.toString();

  /**
   * @param rsm the state machine ID that the records must have; if it is empty, the first record
   *     sets it
   */
  public RecordDecoder(String rsm) {
    this.rsmValidator = new RsmIdValidator(rsm);
  }

  /** Returns the ID of the records' state machine, or an empty string if it is still unknown. */
  public String rsm() {
    return rsmValidator.rsm();
  }

  /**
   * Returns the entries in a record: one entry, or several if the record is packed.
   *
   * @throws InvalidRecordException if the record is invalid
   */
  public Frame toFrame(SinkRecord record) {
    if (record.headers().lastWithName(EntryHeaders.FRAME) == null) {
      return encode(toEntry(record));
    }
    checkRsm(record);
    if (record.value() instanceof Frame frame) {
      return frame;
    }
    byte[] value = bytes(record, "value", record.value());
    try {
      return Frame.verified(ByteBuffer.wrap(value == null ? new byte[0] : value));
    } catch (CorruptEntryException e) {
      throw invalid(record, "has damaged entries (" + e.getMessage() + "). Rewrite the topic");
    }
  }

  private Frame encode(Entry entry) {
    int bytes = (int) EntryCodec.encodedBytes(entry);
    if (block.remaining() < bytes) {
      block = ByteBuffer.allocate(Math.max(bytes, BLOCK_BYTES));
    }
    ByteBuffer encoded = block.slice(block.position(), bytes);
    EntryCodec.encode(entry, block);
    return Frame.trusted(entry.sequence(), 1, encoded);
  }

  /**
   * Returns the entry in an unpacked record, without copying its bytes.
   *
   * @throws InvalidRecordException if the record is invalid
   */
  public Entry toEntry(SinkRecord record) {
    long sequence = sequence(record);
    checkRsm(record);
    Entry entry =
        new Entry(
            sequence,
            bytes(record, "key", record.key()),
            bytes(record, "value", record.value()),
            entryHeaders(record));
    if (EntryCodec.encodedBytes(entry) > EntryCodec.MAX_ENTRY_BYTES) {
      throw invalid(
          record, "is larger than an entry may be, " + EntryCodec.MAX_ENTRY_BYTES + " bytes");
    }
    return entry;
  }

  /**
   * Returns the fingerprint of a record's log, which is unknown unless that is a log file.
   *
   * @throws InvalidRecordException if the header is invalid
   */
  public LogFingerprint fingerprint(SinkRecord record) {
    var header = record.headers().lastWithName(LogFingerprint.HEADER);
    if (header == null) {
      return LogFingerprint.UNKNOWN;
    }
    String text = String.valueOf(header.value());
    if (!text.equals(fingerprintText)) {
      try {
        fingerprint = LogFingerprint.parse(text);
      } catch (IllegalArgumentException e) {
        throw invalid(record, "has an invalid header " + header.key() + ": " + e.getMessage());
      }
      fingerprintText = text;
    }
    return fingerprint;
  }

  /**
   * Returns the checksum of the entries before a record of a log file, and otherwise null.
   *
   * @throws InvalidRecordException if the header is invalid
   */
  public RunningChecksum checksumBefore(SinkRecord record) {
    var header = record.headers().lastWithName(RunningChecksum.HEADER);
    try {
      return header == null ? null : RunningChecksum.parse(String.valueOf(header.value()));
    } catch (IllegalArgumentException e) {
      throw invalid(record, "has an invalid header " + header.key() + ": " + e.getMessage());
    }
  }

  /** Identifies a record in a message by its topic, partition and offset. */
  public static String describe(SinkRecord record) {
    return "Record %s-%s@%s"
        .formatted(record.topic(), record.kafkaPartition(), record.kafkaOffset());
  }

  private static long sequence(SinkRecord record) {
    var header = record.headers().lastWithName(EntryHeaders.SEQUENCE);
    if (header == null) {
      throw invalid(
          record,
          "has no header "
              + EntryHeaders.SEQUENCE
              + ": it was not written by a Picsou source connector. Picsou cannot replicate"
              + " ordinary topics; use MirrorMaker 2 for those. Check the setting topics. If another"
              + " producer has written to a log's topic, see docs/troubleshooting.md#stray-records");
    }
    long sequence = parseLong(header.value());
    if (sequence < 1) {
      throw invalid(
          record,
          "has %s=%s, which is not a sequence from 1. Check the setting header.converter"
              .formatted(EntryHeaders.SEQUENCE, header.value()));
    }
    return sequence;
  }

  /**
   * Returns -1 if the value is not an integer. Header converters may turn decimal text into the
   * smallest integer type that fits.
   */
  private static long parseLong(Object value) {
    if (value instanceof Long
        || value instanceof Integer
        || value instanceof Short
        || value instanceof Byte) {
      return ((Number) value).longValue();
    }
    try {
      return value instanceof String text ? Long.parseLong(text) : -1;
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  private void checkRsm(SinkRecord record) {
    String problem = rsmValidator.check(record.headers());
    if (problem != null) {
      throw misconfigured(record, problem);
    }
  }

  private static byte[] bytes(SinkRecord record, String part, Object value) {
    if (value == null || value instanceof byte[]) {
      return (byte[]) value;
    }
    if (value instanceof ByteBuffer buffer) {
      byte[] copy = new byte[buffer.remaining()];
      buffer.duplicate().get(copy);
      return copy;
    }
    throw misconfigured(
        record,
        "has a %s of type %s instead of bytes. Set %s.converter to"
                .formatted(part, value.getClass().getSimpleName(), part)
            + " org.apache.kafka.connect.converters.ByteArrayConverter, here and at the source"
            + " connector of the topic. What another converter wrote must be rewritten");
  }

  private static List<Header> entryHeaders(SinkRecord record) {
    List<Header> headers = new ArrayList<>();
    for (var header : record.headers()) {
      if (header.key().startsWith(EntryHeaders.OWN)) {
        String name = header.key().substring(EntryHeaders.OWN.length());
        headers.add(new Header(name, entryHeaderValue(record, header.key(), header.value())));
      }
    }
    return headers;
  }

  private static byte[] entryHeaderValue(SinkRecord record, String name, Object value) {
    try {
      return EntryHeaders.fromText(String.valueOf(value));
    } catch (IllegalArgumentException e) {
      throw invalid(
          record, "has a header " + name + " that is not encoded bytes: " + e.getMessage());
    }
  }

  /** A wrong setting affects all partitions, so it fails the task instead of stalling a replica. */
  private static ConnectException misconfigured(SinkRecord record, String problem) {
    return new ConnectException(describe(record) + " " + problem + ".");
  }

  private static InvalidRecordException invalid(SinkRecord record, String problem) {
    return new InvalidRecordException(describe(record) + " " + problem + ".");
  }
}
