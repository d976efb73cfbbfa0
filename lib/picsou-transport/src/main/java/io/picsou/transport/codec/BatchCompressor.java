package io.picsou.transport.codec;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.picsou.transport.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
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

  private static final ScratchBuffer PLAIN = new ScratchBuffer();
  private static final ScratchBuffer COMPRESSED = new ScratchBuffer();

  private final CompressionPolicy policy;
  private int streamLevel;

  /** Holds native memory, so it is created on first use. */
  private ZstdCompressCtx stream;

  public BatchCompressor(CompressionPolicy policy) {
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
    ByteBuffer plain = serialize(batch);
    if (!CompactFrames.compact(plain)) {
      return batch; // The receiver reports the malformed frame.
    }
    Wire.Batch compressed = compress(plain, policy.level(nowNanos));
    policy.compressed(bytes, compressed.getSerializedSize(), policy.cpuNanos() - start, nowNanos);
    return compressed;
  }

  private static ByteBuffer serialize(Wire.Batch batch) {
    ByteBuffer plain = PLAIN.take(batch.getSerializedSize());
    try {
      batch.writeTo(CodedOutputStream.newInstance(plain));
    } catch (IOException e) {
      throw new UncheckedIOException("in memory", e);
    }
    return plain.rewind();
  }

  /** Returns the batch that carries the given bytes in compressed form. */
  Wire.Batch compress(byte[] plain) {
    return compress(ByteBuffer.wrap(plain), CompressionPolicy.FAST_LEVEL);
  }

  private Wire.Batch compress(ByteBuffer plain, int level) {
    boolean restart = stream != null && level != streamLevel;
    if (restart) {
      stream.close();
    }
    if (stream == null || restart) {
      streamLevel = level;
      stream = new ZstdCompressCtx();
      stream.setLevel(level).setWindowLog(WINDOW_LOG);
    }
    ByteBuffer out = COMPRESSED.take(Math.toIntExact(Zstd.compressBound(plain.limit())));
    while (!stream.compressByteBufferStream(out, plain, EndDirective.FLUSH)) {
      // The bound is guaranteed only for a whole frame, not for a part of a stream.
      out = ByteBuffer.allocate(2 * out.limit()).put(out.flip());
    }
    return Wire.Batch.newBuilder()
        .setZstdRestart(restart)
        .setExpandedBytes(plain.limit())
        .setZstd(ByteString.copyFrom(out.flip()))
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
