package io.picsou.transport.internal.codec;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.google.protobuf.UnsafeByteOperations;
import io.picsou.transport.Wire;
import java.nio.ByteBuffer;

/**
 * Compresses the batches of one connection as one zstd frame that never ends. It flushes after each
 * batch, so no batch waits for the next, and yet each can refer to the bytes of earlier ones. Only
 * the driver thread may use it.
 */
public final class BatchCompressor implements AutoCloseable {
  /** A batch can refer to the last 1 MiB. Receivers refuse a larger window. */
  static final int WINDOW_LOG = 20;

  /** Smaller batches, such as probes, would only grow. */
  private static final int MIN_BYTES = 64;

  private final CompressionPolicy policy;
  private final boolean compact;
  private int streamLevel;

  /** Holds native memory, so it is created on first use. */
  private ZstdCompressCtx stream;

  /** Creates a compressor for the format that all releases with compression read. */
  public BatchCompressor(CompressionPolicy policy) {
    this(policy, false);
  }

  /**
   * @param compact whether the receiver expects {@link CompactFrames}, and accepts a new zstd
   *     frame, which zstd needs to change its level
   */
  public BatchCompressor(CompressionPolicy policy, boolean compact) {
    this.compact = compact;
    this.policy = policy;
  }

  /**
   * Returns the batch to send instead, which is the same one if compression is not worthwhile. The
   * caller must send every result, in order.
   */
  public Wire.Batch compress(Wire.Batch batch, long nowNanos) {
    int bytes = batch.getSerializedSize();
    if (bytes < MIN_BYTES || !policy.allows(nowNanos)) {
      return batch;
    }
    long start = policy.cpuNanos();
    byte[] plain = batch.toByteArray();
    if (compact && !CompactFrames.compact(plain)) {
      return batch; // The receiver reports the malformed frame.
    }
    Wire.Batch compressed = compact ? compress(plain, policy.level(nowNanos)) : compress(plain);
    policy.compressed(bytes, compressed.getSerializedSize(), policy.cpuNanos() - start, nowNanos);
    return compressed;
  }

  /** Returns the batch that carries the given bytes in compressed form. */
  Wire.Batch compress(byte[] plain) {
    return compress(plain, CompressionPolicy.FAST_LEVEL);
  }

  private Wire.Batch compress(byte[] plain, int level) {
    boolean restart = stream != null && level != streamLevel;
    if (restart) {
      stream.close();
    }
    if (stream == null || restart) {
      streamLevel = level;
      stream = new ZstdCompressCtx();
      stream.setLevel(level).setWindowLog(WINDOW_LOG);
    }
    ByteBuffer in = ByteBuffer.wrap(plain);
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(Zstd.compressBound(plain.length)));
    while (!stream.compressByteBufferStream(out, in, EndDirective.FLUSH)) {
      // The bound is guaranteed only for a whole frame, not for a part of a stream.
      out = ByteBuffer.allocate(2 * out.capacity()).put(out.flip());
    }
    return Wire.Batch.newBuilder()
        .setZstdRestart(restart)
        .setExpandedBytes(plain.length)
        .setZstd(UnsafeByteOperations.unsafeWrap(out.array(), 0, out.position()))
        .build();
  }

  /** Frees the native memory. The compressor must not be used afterwards. */
  @Override
  public void close() {
    if (stream != null) {
      stream.close();
    }
  }
}
