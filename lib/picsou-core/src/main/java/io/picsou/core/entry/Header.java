package io.picsou.core.entry;

import java.util.Objects;

/**
 * A named annotation of an entry. The value is not copied, and must not be modified.
 *
 * @param name at most {@link #MAX_NAME_BYTES} bytes of UTF-8
 * @param value may be null
 */
// A plain array avoids a wrapper for each of millions of entries. Headers are never compared with
// equals.
@SuppressWarnings("ArrayRecordComponent")
public record Header(String name, byte[] value) {
  /** The longest name, in bytes of UTF-8. */
  public static final int MAX_NAME_BYTES = 0xffff;

  public Header {
    Objects.requireNonNull(name, "name");
  }
}
