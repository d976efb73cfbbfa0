package io.picsou.rsm.etcd.keys;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * A set of keys as intervals that do not overlap, in order. Immutable.
 *
 * @param intervals may be none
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

  /** These keys but for those that begin with any of some prefixes. */
  public KeyIntervals without(List<ByteString> prefixes) {
    KeyIntervals left = this;
    for (ByteString each : prefixes) {
      left = left.without(each);
    }
    return left;
  }

  /** As the other {@code without}, for one prefix. */
  public KeyIntervals without(ByteString prefix) {
    KeyInterval gone = KeyInterval.ofPrefix(prefix);
    List<KeyInterval> left = new ArrayList<>();
    for (KeyInterval each : intervals) {
      if (!gone.first().isEmpty()) {
        left.add(each.with(new KeyInterval(ByteString.EMPTY, gone.first())));
      }
      if (!gone.end().isEmpty()) {
        left.add(each.with(new KeyInterval(gone.end(), ByteString.EMPTY)));
      }
    }
    return new KeyIntervals(left.stream().filter(Objects::nonNull).toList());
  }

  /** Those of these keys that are in an interval. */
  public KeyIntervals within(KeyInterval limits) {
    return new KeyIntervals(
        intervals.stream().map(each -> each.with(limits)).filter(Objects::nonNull).toList());
  }

  /** Eight hexadecimal digits by which to notice that two sets differ. */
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
