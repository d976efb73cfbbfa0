package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import java.util.Comparator;

/**
 * A half-open interval of keys. Immutable.
 *
 * @param first the first key, inclusive; empty for no lower bound
 * @param end the end, exclusive; empty for no upper bound
 */
public record KeyInterval(ByteString first, ByteString end) {
  /** The order in which etcd keeps keys. */
  public static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  /**
   * In a request, a single zero byte is the lowest possible key, or as a range end means no upper
   * bound.
   */
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  /** The keys that begin with a prefix. */
  public static KeyInterval ofPrefix(ByteString prefix) {
    for (int last = prefix.size() - 1; last >= 0; last--) {
      int value = prefix.byteAt(last) & 0xFF;
      if (value < 0xFF) {
        byte[] next = {(byte) (value + 1)};
        return new KeyInterval(prefix, prefix.substring(0, last).concat(ByteString.copyFrom(next)));
      }
    }
    return new KeyInterval(prefix, ByteString.EMPTY);
  }

  /** The next possible key. */
  public static ByteString after(ByteString key) {
    return key.concat(ALL);
  }

  /** Returns the length of the common prefix of two keys. */
  public static int common(ByteString one, ByteString other) {
    int same = one.asReadOnlyByteBuffer().mismatch(other.asReadOnlyByteBuffer());
    return same < 0 ? one.size() : same;
  }

  /** Whether a key is in it. */
  public boolean contains(ByteString key) {
    return ORDER.compare(first, key) <= 0 && (end.isEmpty() || ORDER.compare(key, end) < 0);
  }

  /** Returns the intersection with another interval, or null if it is empty. */
  public KeyInterval with(KeyInterval other) {
    ByteString from = ORDER.compare(first, other.first) >= 0 ? first : other.first;
    boolean otherEnds =
        !other.end.isEmpty() && (end.isEmpty() || ORDER.compare(other.end, end) < 0);
    ByteString to = otherEnds ? other.end : end;
    return to.isEmpty() || ORDER.compare(from, to) < 0 ? new KeyInterval(from, to) : null;
  }

  /** Returns the first key in the form that etcd's requests use. */
  public ByteString requestKey() {
    return first.isEmpty() ? ALL : first;
  }

  /** Returns the end in the form that etcd's requests use. */
  public ByteString requestEnd() {
    return end.isEmpty() ? ALL : end;
  }

  /** The end of the range that a request asks for; empty if there is none. */
  static ByteString endOf(RangeRequest request) {
    return request.getRangeEnd().equals(ALL) ? ByteString.EMPTY : request.getRangeEnd();
  }

  /** Returns a range request for these keys. */
  public RangeRequest.Builder request() {
    return RangeRequest.newBuilder().setKey(requestKey()).setRangeEnd(requestEnd());
  }
}
