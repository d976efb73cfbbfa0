package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * A set of keys, as sorted intervals that do not overlap. Immutable.
 *
 * @param intervals empty for the empty set
 */
public record KeyIntervals(List<KeyInterval> intervals) {
  /** All keys. */
  public static final KeyIntervals ALL =
      new KeyIntervals(List.of(new KeyInterval(ByteString.EMPTY, ByteString.EMPTY)));

  public KeyIntervals {
    intervals = List.copyOf(intervals);
  }

  /** The keys that begin with any of some prefixes. */
  public static KeyIntervals ofPrefixes(List<ByteString> prefixes) {
    List<ByteString> outer = new ArrayList<>();
    for (ByteString prefix : prefixes.stream().sorted(KeyInterval.ORDER).toList()) {
      if (outer.stream().noneMatch(prefix::startsWith)) {
        outer.add(prefix);
      }
    }
    return new KeyIntervals(outer.stream().map(KeyInterval::ofPrefix).toList());
  }

  /** Returns this set without the keys that have any of the prefixes. */
  public KeyIntervals without(List<ByteString> prefixes) {
    KeyIntervals remaining = this;
    for (ByteString each : prefixes) {
      remaining = remaining.without(each);
    }
    return remaining;
  }

  /** Returns this set without the keys that have the prefix. */
  public KeyIntervals without(ByteString prefix) {
    KeyInterval excluded = KeyInterval.ofPrefix(prefix);
    List<KeyInterval> remaining = new ArrayList<>();
    for (KeyInterval each : intervals) {
      if (!excluded.first().isEmpty()) {
        remaining.add(each.with(new KeyInterval(ByteString.EMPTY, excluded.first())));
      }
      if (!excluded.end().isEmpty()) {
        remaining.add(each.with(new KeyInterval(excluded.end(), ByteString.EMPTY)));
      }
    }
    return new KeyIntervals(remaining.stream().filter(Objects::nonNull).toList());
  }

  /** Returns the intersection with an interval. */
  public KeyIntervals within(KeyInterval limits) {
    return new KeyIntervals(
        intervals.stream().map(each -> each.with(limits)).filter(Objects::nonNull).toList());
  }

  /** Returns a checksum of the set as eight hexadecimal digits, to detect that two sets differ. */
  public String digest() {
    CRC32C checksum = new CRC32C();
    for (KeyInterval each : intervals) {
      for (ByteString key : List.of(each.first(), each.end())) {
        checksum.update(ByteBuffer.allocate(Integer.BYTES).putInt(key.size()).flip());
        checksum.update(key.asReadOnlyByteBuffer());
      }
    }
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }

  /** Whether a key is among them. */
  public boolean contains(ByteString key) {
    return intervals.stream().anyMatch(each -> each.contains(key));
  }
}
