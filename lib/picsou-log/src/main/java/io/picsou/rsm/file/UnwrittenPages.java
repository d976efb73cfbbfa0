package io.picsou.rsm.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides whether zeros in a file are final. On a network file system, the later pages of an append
 * can become visible first, and the earlier ones read as zeros until they arrive.
 *
 * <p>Nothing distinguishes such pages from zeros that were written, so a reader waits at them. One
 * wait covers all bytes that the file had when it began. Real zeros therefore delay entries, but do
 * not limit the throughput. Not thread-safe.
 */
final class UnwrittenPages {
  /** How long an append may take to become visible. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int PAGE_BYTES = 4096;

  /** A shorter run of zeros counts only at the end of a page, where a missing part always ends. */
  private static final int MIN_RUN_BYTES = 16;

  private static final long NONE = -1;

  /** This is null if all bytes are final. */
  private final LongSupplier nanoTime;

  /** All bytes before this position are final. */
  private long finalEnd;

  /** The size of the file when the current wait began, or {@link #NONE}. */
  private long awaitedEnd = NONE;

  private long awaitedSinceNanos;
  private boolean hasFound;

  UnwrittenPages(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Returns an instance that takes all bytes as they are. */
  static UnwrittenPages ignored() {
    UnwrittenPages none = new UnwrittenPages(null);
    none.finalEnd = Long.MAX_VALUE;
    return none;
  }

  /** Must be called before each attempt to read, so that only fresh bytes count as final. */
  void beginRead() {
    hasFound = false;
    if (awaitedEnd != NONE && nanoTime.getAsLong() - awaitedSinceNanos >= TIMEOUT.toNanos()) {
      finalEnd = awaitedEnd;
      awaitedEnd = NONE;
    }
  }

  /** Returns whether the last attempt to read has found zeros that may still change. */
  boolean hasFound() {
    return hasFound;
  }

  /**
   * Returns how many of the bytes that were read at a position precede any zeros that may still
   * change.
   */
  int finalBytes(FileChannel file, long position, byte[] bytes, int length) throws IOException {
    int run = 0;
    for (int at = (int) Math.max(0, Math.min(length, finalEnd - position)); at < length; at++) {
      run = bytes[at] == 0 ? run + 1 : 0;
      if (run > 0 && (run == MIN_RUN_BYTES || (position + at + 1) % PAGE_BYTES == 0)) {
        if (awaitedEnd == NONE) {
          awaitedEnd = file.size();
          awaitedSinceNanos = nanoTime.getAsLong();
        }
        hasFound = true;
        return at + 1 - run;
      }
    }
    return length;
  }

  /** Returns whether a range of a file has zeros that may still change. */
  boolean mayChange(FileChannel file, long from, long to) throws IOException {
    for (long at = Math.max(from, finalEnd); at < to && !hasFound; at += FileBytes.PIECE_BYTES) {
      byte[] piece = new byte[(int) Math.min(FileBytes.PIECE_BYTES, to - at)];
      FileBytes.read(file, ByteBuffer.wrap(piece), at);
      finalBytes(file, at, piece, piece.length);
    }
    return hasFound;
  }
}
