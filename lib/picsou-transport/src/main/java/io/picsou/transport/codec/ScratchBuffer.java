package io.picsou.transport.codec;

import io.picsou.core.pace.BatchLimit;
import java.nio.ByteBuffer;

/**
 * Holds the intermediate bytes of one batch at a time. Each thread reuses its own array, because a
 * new one for each batch would double the work of the garbage collector.
 */
final class ScratchBuffer {
  /** The largest batch of small entries fits, even if compression makes it larger. */
  private static final int MAX_RETAINED_BYTES = BatchLimit.MAX_BYTES + BatchLimit.DEFAULT_BYTES;

  private final ThreadLocal<byte[]> arrays = ThreadLocal.withInitial(() -> new byte[0]);

  /**
   * Returns a buffer with the given limit and arbitrary content, which begins at the start of its
   * array. It is valid until this thread's next call.
   */
  ByteBuffer take(int bytes) {
    if (bytes > MAX_RETAINED_BYTES) {
      return ByteBuffer.allocate(bytes);
    }
    if (arrays.get().length < bytes) {
      arrays.set(new byte[Math.min(MAX_RETAINED_BYTES, 2 * bytes)]);
    }
    return ByteBuffer.wrap(arrays.get(), 0, bytes);
  }
}
