package io.picsou.transport.codec;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads zstd's native library on first use, and logs once if that fails. Thread-safe. */
public final class ZstdLibrary {
  private static final Logger LOG = LoggerFactory.getLogger(ZstdLibrary.class);
  private static final boolean AVAILABLE = load();

  private ZstdLibrary() {}

  public static boolean isAvailable() {
    return AVAILABLE;
  }

  /** Makes one call, which also fails if the class path has a version that is too old. */
  private static boolean load() {
    try (ZstdCompressCtx context = new ZstdCompressCtx()) {
      return context.compressByteBufferStream(
          ByteBuffer.allocate(64), ByteBuffer.allocate(0), EndDirective.END);
    } catch (LinkageError | RuntimeException e) {
      LOG.warn(
          "Links are not compressed, because zstd's native library cannot be loaded: {}. Set the"
              + " system property ZstdTempFolder to a writable directory that is not mounted noexec",
          e.toString().lines().findFirst().orElse(""));
      return false;
    }
  }
}
