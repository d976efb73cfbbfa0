package io.picsou.core.entry;

import java.util.List;

/**
 * One committed entry of a replicated state machine's log (docs/protocol.md, section 2). The byte
 * arrays are not copied, and must not be modified.
 *
 * @param sequence 1, 2, 3 …, identical at every correct replica; a gap is allowed only directly
 *     before a {@link #isStart snapshot start}
 * @param key may be null
 * @param payload may be null (a tombstone) or empty
 * @param headers never null
 */
// Plain arrays avoid a wrapper for each of millions of entries. Entries are never compared with
// equals.
@SuppressWarnings("ArrayRecordComponent")
public record Entry(long sequence, byte[] key, byte[] payload, List<Header> headers) {
  /** The header of an entry that begins a snapshot. */
  public static final String START = "picsou.start";

  public Entry {
    if (sequence < 1) {
      throw new IllegalArgumentException("sequence " + sequence + " is below 1");
    }
    headers = List.copyOf(headers);
  }

  /**
   * Returns whether this entry starts a snapshot. Applying it and all later entries gives the same
   * state as applying the whole log.
   */
  public boolean isStart() {
    for (Header header : headers) {
      if (header.name().equals(START)) {
        return true;
      }
    }
    return false;
  }

  /** An entry without key and headers. */
  public static Entry of(long sequence, byte[] payload) {
    return new Entry(sequence, null, payload, List.of());
  }
}
