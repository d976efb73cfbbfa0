package io.picsou.core.picsou;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.EntryStore;
import io.picsou.core.proof.ProofVerifier;
import java.nio.ByteBuffer;

/**
 * Finds entries that differ from the stored entries with the same sequence numbers. Commit proofs
 * are ignored, because different replicas may have signed the same entry.
 */
public final class EquivocationDetector {
  public static final long NONE = 0;

  private EquivocationDetector() {}

  /**
   * Returns the first sequence number in a frame that is stored with different content, or {@link
   * #NONE}.
   */
  static long find(Frame frame, EntryStore store) {
    for (long next = frame.first(); next <= frame.last(); ) {
      Frame held = store.find(next);
      if (held == null) {
        next++;
        continue;
      }
      long conflict = find(frame, held);
      if (conflict != NONE) {
        return conflict;
      }
      next = held.last() + 1;
    }
    return NONE;
  }

  /** Returns the first sequence number at which two frames differ, or {@link #NONE}. */
  public static long find(Frame frame, Frame held) {
    long first = Math.max(held.first(), frame.first());
    long last = Math.min(held.last(), frame.last());
    return first > last ? NONE : compare(held.slice(first, last), frame.slice(first, last));
  }

  private static long compare(Frame held, Frame other) {
    if (held.bytes().equals(other.bytes())) {
      return NONE;
    }
    if (held.count() == 1) {
      return content(held).equals(content(other)) ? NONE : held.first();
    }
    long middle = held.first() + held.count() / 2;
    long first =
        compare(held.slice(held.first(), middle - 1), other.slice(held.first(), middle - 1));
    return first != NONE
        ? first
        : compare(held.slice(middle, held.last()), other.slice(middle, held.last()));
  }

  private static ByteBuffer content(Frame entry) {
    int from = EntryCodec.PREFIX_BYTES;
    ByteBuffer bytes = entry.bytes();
    return bytes.slice(from, ProofVerifier.contentEnd(bytes, 0, bytes.limit()) - from);
  }
}
