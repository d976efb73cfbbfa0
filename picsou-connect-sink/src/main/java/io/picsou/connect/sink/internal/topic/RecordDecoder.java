package io.picsou.connect.sink.internal.topic;

import io.picsou.core.entry.CorruptEntryException;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Makes records into entries, as {@link EntryHeaders} says. Whatever is not such a record is
 * refused by its topic, partition and offset: skipping it would leave a gap in the log.
 */
public final class RecordDecoder {
  /**
   * Entries of single records lie behind each other in arrays of this size, so nobody has to join
   * them. Collectors do not treat so little as humongous, however small the heap.
   */
  private static final int BLOCK_BYTES = 256 << 10;

  private final RsmIdValidator owner;
  private ByteBuffer block = ByteBuffer.allocate(0);

  /**
   * @param rsm whose entries the records must be; if empty, the first record tells
   */
  public RecordDecoder(String rsm) {
    this.owner = new RsmIdValidator(rsm);
  }

  /** Whose entries the records are; empty if that is not known yet. */
  public String rsm() {
    return owner.rsm();
  }

  /**
   * The run of entries in a record, which is a single one unless they are packed.
   *
   * @throws ConnectException saying which record is wrong and what to do
   */
  public Frame run(SinkRecord record) {
    if (record.headers().lastWithName(EntryHeaders.FRAME) == null) {
      return encoded(of(record));
    }
    checkRsm(record);
    byte[] value = bytes(record, "value", record.value());
    try {
      return Frame.verified(ByteBuffer.wrap(value == null ? new byte[0] : value));
    } catch (CorruptEntryException e) {
      throw bad(record, "has damaged entries (" + e.getMessage() + "). Rewrite the topic");
    }
  }

  private Frame encoded(Entry entry) {
    int bytes = (int) EntryCodec.encodedBytes(entry);
    if (block.remaining() < bytes) {
      block = ByteBuffer.allocate(Math.max(bytes, BLOCK_BYTES));
    }
    ByteBuffer own = block.slice(block.position(), bytes);
    EntryCodec.encode(entry, block);
    return Frame.trusted(entry.sequence(), 1, own);
  }

  /**
   * The entry in a record; shares its bytes.
   *
   * @throws ConnectException saying which record is wrong and what to do
   */
  public Entry of(SinkRecord record) {
    long sequence = sequence(record);
    checkRsm(record);
    Entry entry =
        new Entry(
            sequence,
            bytes(record, "key", record.key()),
            bytes(record, "value", record.value()),
            ownHeaders(record));
    if (EntryCodec.encodedBytes(entry) > EntryCodec.MAX_ENTRY_BYTES) {
      throw bad(record, "is larger than an entry may be, " + EntryCodec.MAX_ENTRY_BYTES + " bytes");
    }
    return entry;
  }

  /** Which record is meant. */
  public static String place(SinkRecord record) {
    return "Record %s-%d@%d"
        .formatted(record.topic(), record.kafkaPartition(), record.kafkaOffset());
  }

  private static long sequence(SinkRecord record) {
    var header = record.headers().lastWithName(EntryHeaders.SEQUENCE);
    if (header == null) {
      throw bad(
          record,
          "has no header "
              + EntryHeaders.SEQUENCE
              + ": it was not written by a Picsou source connector. Check the setting topics, or"
              + " set errors.tolerance=all to skip such records");
    }
    long sequence = whole(header.value());
    if (sequence < 1) {
      throw bad(
          record,
          "has %s=%s, which is not a sequence from 1. Check the setting header.converter"
              .formatted(EntryHeaders.SEQUENCE, header.value()));
    }
    return sequence;
  }

  /** Header converters may hand a decimal text back as the smallest number that it fits in. */
  private static long whole(Object value) {
    if (value instanceof Long || value instanceof Integer) {
      return ((Number) value).longValue();
    }
    if (value instanceof Short || value instanceof Byte) {
      return ((Number) value).longValue();
    }
    try {
      return value instanceof String text ? Long.parseLong(text) : -1;
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  private void checkRsm(SinkRecord record) {
    String problem = owner.check(record.headers());
    if (problem != null) {
      throw bad(record, problem);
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
    throw notBytes(record, part, value);
  }

  private static ConnectException notBytes(SinkRecord record, String part, Object value) {
    return bad(
        record,
        "has a %s of type %s instead of bytes. Set %s.converter to"
                .formatted(part, value.getClass().getSimpleName(), part)
            + " org.apache.kafka.connect.converters.ByteArrayConverter, here and at the source"
            + " connector of the topic. What another converter wrote must be rewritten");
  }

  private static List<Header> ownHeaders(SinkRecord record) {
    List<Header> own = new ArrayList<>();
    for (var header : record.headers()) {
      if (header.key().startsWith(EntryHeaders.OWN)) {
        String name = header.key().substring(EntryHeaders.OWN.length());
        own.add(new Header(name, ownValue(record, header.key(), header.value())));
      }
    }
    return own;
  }

  private static byte[] ownValue(SinkRecord record, String name, Object value) {
    try {
      return EntryHeaders.fromText(String.valueOf(value));
    } catch (IllegalArgumentException e) {
      throw bad(record, "has a header " + name + " that is not encoded bytes: " + e.getMessage());
    }
  }

  private static ConnectException bad(SinkRecord record, String problem) {
    return new ConnectException(place(record) + " " + problem + ".");
  }
}
