package io.picsou.transport.codec;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import com.google.protobuf.InvalidProtocolBufferException;
import io.picsou.transport.Wire;
import io.picsou.transport.config.LinkKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Expands the batches that a {@link BatchCompressor} has compressed. The peer may be Byzantine, so
 * the window and the size of a batch are checked before memory is allocated for them.
 *
 * <p>An event loop expands batches while the driver thread may close the connection. The methods
 * are synchronized, so that native memory is never used after it was freed.
 */
public final class BatchDecompressor implements AutoCloseable {
  /** The magic number, the frame header descriptor and the window descriptor (RFC 8878, 3.1.1). */
  private static final int HEADER_BYTES = 6;

  /** A window descriptor holds the window's logarithm minus 10, above three bits of mantissa. */
  private static final int MAX_WINDOW_DESCRIPTOR = (BatchCompressor.WINDOW_LOG - 10) << 3;

  /**
   * A batch may be parsed into as many objects as one of this multiple of its compressed size.
   * Every frame has a checksum that does not compress, so valid messages stay well below that.
   */
  private static final long MAX_OBJECT_RATIO = 64;

  private static final ScratchBuffer PLAIN = new ScratchBuffer();

  private final int maxBytes;

  /** Holds native memory, so it is created on first use. */
  private ZstdDecompressCtx stream;

  private boolean closed;

  /**
   * @param maxBytes the largest size to which a batch may expand
   */
  public BatchDecompressor(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  public static boolean isCompressed(Wire.Batch batch) {
    return batch.getExpandedBytes() != 0 || !batch.getZstd().isEmpty();
  }

  /**
   * Returns the batch that a compressed batch carries.
   *
   * @throws IOException if it is malformed or exceeds a limit; the stream is unusable then
   */
  public Wire.Batch expand(Wire.Batch compressed) throws IOException {
    int bytes = compressed.getExpandedBytes();
    if (bytes < 0 || bytes > maxBytes) {
      throw new InvalidProtocolBufferException(
          "it expands to %s bytes, but %s is %s"
              .formatted(Integer.toUnsignedString(bytes), LinkKeys.MAX_MESSAGE, maxBytes));
    }
    if (compressed.getZstdRestart()) {
      discardStream();
    }
    ByteBuffer plain = expand(BatchCodec.arrayOf(compressed.getZstd()).slice(), bytes);
    CompactFrames.restore(plain);
    int budgetBytes = (int) Math.min(bytes, MAX_OBJECT_RATIO * compressed.getZstd().size());
    Wire.Batch batch =
        BatchParser.parse(
            new ByteArrayInputStream(plain.array(), plain.arrayOffset(), bytes), budgetBytes);
    // Parsing discards repeated fields, which would cost CPU time without counting against any
    // limit.
    if (batch.getSerializedSize() < bytes / 2) {
      throw new InvalidProtocolBufferException("it consists mostly of repeated fields");
    }
    if (isCompressed(batch)) {
      throw new InvalidProtocolBufferException("it is compressed twice");
    }
    return batch;
  }

  private synchronized ByteBuffer expand(ByteBuffer in, int bytes) throws IOException {
    if (closed) {
      throw new InvalidProtocolBufferException("its connection is closed");
    }
    if (stream == null) {
      checkHeader(in);
      stream = new ZstdDecompressCtx();
    }
    ByteBuffer out = PLAIN.take(bytes);
    ByteBuffer excess = ByteBuffer.allocate(1);
    try {
      // zstd stops at the end of a frame, so it never reads a second header, which is unchecked.
      boolean ended =
          stream.decompressByteBufferStream(out, in)
              || stream.decompressByteBufferStream(excess, in);
      if (ended || out.hasRemaining() || in.hasRemaining() || !excess.hasRemaining()) {
        close();
        throw new InvalidProtocolBufferException(
            ended ? "it ends the zstd frame" : "it does not expand to its " + bytes + " bytes");
      }
    } catch (ZstdException e) {
      close();
      throw new InvalidProtocolBufferException("zstd cannot expand it: " + e.getMessage());
    }
    return out.flip();
  }

  /**
   * Accepts only the kind of header that the compressor writes. That excludes frames whose window
   * is their content size, and zstd's legacy formats.
   */
  private static void checkHeader(ByteBuffer in) throws InvalidProtocolBufferException {
    if (in.remaining() < HEADER_BYTES
        || in.order(ByteOrder.LITTLE_ENDIAN).getInt(0) != Zstd.magicNumber()
        || in.get(4) != 0
        || Byte.toUnsignedInt(in.get(5)) > MAX_WINDOW_DESCRIPTOR) {
      throw new InvalidProtocolBufferException(
          "it does not start a zstd stream with a window of at most 1 MiB");
    }
  }

  /** Frees the native memory. */
  @Override
  public synchronized void close() {
    closed = true;
    discardStream();
  }

  private synchronized void discardStream() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }
}
