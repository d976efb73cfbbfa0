package io.picsou.common;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

/** Creates the pools of network buffers, whose size does not depend on the number of CPUs. */
public final class BufferPools {
  /**
   * An arena keeps its first chunk for good, and each new thread uses another arena. With Netty's
   * default of two arenas per CPU, an idle process would therefore grow with each reconnect. Event
   * loops cache small buffers, so they rarely contend for an arena.
   */
  private static final int ARENAS = 2;

  private static final int PAGE_BYTES = 8192;

  private BufferPools() {}

  /** Returns a pool that grows by chunks of the given size, which must be a power of two. */
  // The longer constructors would replace Netty's defaults for the caches.
  @SuppressWarnings("deprecation")
  public static ByteBufAllocator withChunksOf(int bytes) {
    // Netty's defaults are lower if the JVM has little memory, or if a system property sets them.
    return new PooledByteBufAllocator(
        true,
        Math.min(ARENAS, PooledByteBufAllocator.defaultNumHeapArena()),
        Math.min(ARENAS, PooledByteBufAllocator.defaultNumDirectArena()),
        PAGE_BYTES,
        Integer.numberOfTrailingZeros(bytes / PAGE_BYTES));
  }
}
