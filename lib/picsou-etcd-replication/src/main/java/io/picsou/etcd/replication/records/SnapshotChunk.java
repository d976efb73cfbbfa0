package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A snapshot chunk, which is the payload of a marker's entry. It lists all replicated keys in one
 * interval, so a target must delete any other replicated key in that interval.
 *
 * <pre>
 *   byte 2                                     the format's version
 *   varint: number of replicated intervals; for each: first key, end
 *   first key and end of the chunk's interval
 *   for every key in it, in order: key, value
 * </pre>
 *
 * Each key and value is preceded by its length as a varint. An empty first key or end means that
 * there is no bound. Immutable.
 *
 * @param replicated all keys that the log replicates
 * @param interval the interval that this chunk covers
 * @param items the replicated keys in the interval, without their revisions
 */
public record SnapshotChunk(KeyIntervals replicated, KeyInterval interval, List<Page.Item> items) {
  private static final int VERSION = 2;

  public SnapshotChunk {
    items = List.copyOf(items);
  }

  /** Returns whether a payload starts with the version byte of a snapshot chunk. */
  public static boolean isChunk(byte[] payload) {
    return payload != null && payload.length > 0 && payload[0] == VERSION;
  }

  /** Returns whether this is the last chunk of its snapshot. */
  public boolean isLast() {
    return interval.end().isEmpty();
  }

  /** Returns the replicated keys that this chunk covers. */
  public KeyIntervals keys() {
    return replicated.within(interval);
  }

  /** The entry payload. */
  public byte[] encode() {
    List<ByteString> fields = new ArrayList<>();
    replicated.intervals().forEach(each -> Collections.addAll(fields, each.first(), each.end()));
    Collections.addAll(fields, interval.first(), interval.end());
    items.forEach(each -> Collections.addAll(fields, each.suffix(), each.value()));
    int intervals = replicated.intervals().size();
    byte[] payload =
        new byte
            [1
                + CodedOutputStream.computeUInt32SizeNoTag(intervals)
                + fields.stream().mapToInt(CodedOutputStream::computeBytesSizeNoTag).sum()];
    CodedOutputStream out = CodedOutputStream.newInstance(payload);
    try {
      out.writeRawByte((byte) VERSION);
      out.writeUInt32NoTag(intervals);
      for (ByteString each : fields) {
        out.writeBytesNoTag(each);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to a byte array", e);
    }
    return payload;
  }

  /**
   * Decodes an entry payload.
   *
   * @throws IllegalArgumentException if the bytes are not an encoded chunk
   */
  public static SnapshotChunk decode(byte[] payload) {
    if (!isChunk(payload)) {
      throw new IllegalArgumentException("not a snapshot chunk of version " + VERSION);
    }
    CodedInputStream in = CodedInputStream.newInstance(payload, 1, payload.length - 1);
    try {
      List<KeyInterval> replicated = new ArrayList<>();
      for (int left = in.readUInt32(); left > 0; left--) {
        replicated.add(new KeyInterval(in.readBytes(), in.readBytes()));
      }
      KeyInterval interval = new KeyInterval(in.readBytes(), in.readBytes());
      List<Page.Item> items = new ArrayList<>();
      while (!in.isAtEnd()) {
        items.add(new Page.Item(in.readBytes(), in.readBytes(), 0));
      }
      return new SnapshotChunk(new KeyIntervals(replicated), interval, items);
    } catch (IOException e) {
      throw new IllegalArgumentException("snapshot chunk is truncated or corrupt", e);
    }
  }

  /** Returns the size of its keys and values. */
  public long dataBytes() {
    return items.stream()
        .mapToLong(each -> (long) each.suffix().size() + each.value().size())
        .sum();
  }
}
