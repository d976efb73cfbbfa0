package io.picsou.rsm.etcd.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.Page;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A part of a snapshot, the payload of a marker's entry: of the keys that the log carries, exactly
 * these are in an interval.
 *
 * <pre>
 *   byte 2                                     the format's version
 *   varint: number of intervals that the log carries; for each: first key, end
 *   first key and end of the part's interval
 *   for every key in it, in order: key, value
 * </pre>
 *
 * Keys and values are a varint (their length) and that many bytes. An empty first key is the first
 * one there is, an empty end is none. Immutable.
 *
 * @param carried all keys that the log carries
 * @param interval what this part is about
 * @param items the keys in both; revisions are not kept
 */
public record SnapshotPart(KeyIntervals carried, KeyInterval interval, List<Page.Item> items) {
  private static final int VERSION = 2;

  public SnapshotPart {
    items = List.copyOf(items);
  }

  /** Whether a payload is a part of a snapshot, of this version at least. */
  public static boolean isPart(byte[] payload) {
    return payload != null && payload.length > 0 && payload[0] == VERSION;
  }

  /** Whether no part follows. */
  public boolean isLast() {
    return interval.end().isEmpty();
  }

  /** The keys that this part is about. */
  public KeyIntervals keys() {
    return carried.within(interval);
  }

  /** The entry payload. */
  public byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(1024);
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeRawByte((byte) VERSION);
      out.writeUInt32NoTag(carried.intervals().size());
      for (KeyInterval each : carried.intervals()) {
        write(out, each.first(), each.end());
      }
      write(out, interval.first(), interval.end());
      for (Page.Item each : items) {
        write(out, each.rest(), each.value());
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("an array cannot be written to", e);
    }
    return bytes.toByteArray();
  }

  private static void write(CodedOutputStream out, ByteString one, ByteString other)
      throws IOException {
    out.writeBytesNoTag(one);
    out.writeBytesNoTag(other);
  }

  /**
   * Reads an entry payload.
   *
   * @throws IllegalArgumentException if the bytes are not an encoded part
   */
  public static SnapshotPart decode(byte[] payload) {
    if (!isPart(payload)) {
      throw new IllegalArgumentException("not a snapshot chunk of version " + VERSION);
    }
    CodedInputStream in = CodedInputStream.newInstance(payload, 1, payload.length - 1);
    try {
      List<KeyInterval> carried = new ArrayList<>();
      for (int left = in.readUInt32(); left > 0; left--) {
        carried.add(new KeyInterval(in.readBytes(), in.readBytes()));
      }
      KeyInterval interval = new KeyInterval(in.readBytes(), in.readBytes());
      List<Page.Item> items = new ArrayList<>();
      while (!in.isAtEnd()) {
        items.add(new Page.Item(in.readBytes(), in.readBytes(), 0));
      }
      return new SnapshotPart(new KeyIntervals(carried), interval, items);
    } catch (IOException e) {
      throw new IllegalArgumentException("snapshot chunk is truncated or corrupt", e);
    }
  }
}
