package io.picsou.rsm.etcd.internal.lease;

import com.google.protobuf.ByteString;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A number that a standby keeps about its source, stored as {@code v1 NUMBER}. */
public enum SourceFact {
  /** A log's sequence number minus the source revision of the same entry. */
  SHIFT,
  /** A revision that the source has reached. A mirror updates it while it lags. */
  REVISION,
  /** The size of the source's database in bytes. */
  SIZE;

  private static final Pattern FORM = Pattern.compile("v1 (-?[0-9]{1,18})");

  /**
   * A snapshot after a gap renumbers a log with sequence numbers above the time in microseconds.
   */
  private static final long RENUMBERED = 1_000_000_000_000_000L;

  /**
   * The source revision of a log's entry; 0 if it is unknown.
   *
   * @param shift the {@link #SHIFT}; null if the log has not sent it, which assumes the default of
   *     {@code etcd.base.revision}
   */
  public static long revisionOf(long sequence, Long shift) {
    long revision = shift == null ? sequence + 1 : sequence - shift;
    return revision < 1 || revision >= RENUMBERED ? 0 : revision;
  }

  /** The stored form. It is never a bare number, which would be taken for a checkpoint. */
  public static ByteString encode(long number) {
    return ByteString.copyFromUtf8("v1 " + number);
  }

  /** The number in a stored value; null if the value has another form. */
  public static Long decode(ByteString value) {
    Matcher form = FORM.matcher(value.toStringUtf8());
    return form.matches() ? Long.valueOf(form.group(1)) : null;
  }
}
