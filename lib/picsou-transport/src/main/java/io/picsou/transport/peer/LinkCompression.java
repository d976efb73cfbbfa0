package io.picsou.transport.peer;

import io.picsou.core.protocol.Side;
import io.picsou.transport.Wire;
import io.picsou.transport.codec.BatchCompressor;
import io.picsou.transport.codec.BatchDecompressor;
import io.picsou.transport.codec.CompressionPolicy;
import io.picsou.transport.handshake.EndpointIdentity;
import java.util.concurrent.atomic.LongAdder;

/**
 * Sets up compression on the sessions of one endpoint, and counts what it saves. Only batches from
 * a sender to a receiver are compressed, and only if the hellos of both offer it.
 */
public final class LinkCompression {
  /**
   * The sizes of all batches from senders to receivers, including those that were not compressed.
   * The component names are metric names.
   */
  public record Metrics(
      long bytesBeforeCompression, long bytesAfterCompression, double compressionRatio) {}

  private final EndpointIdentity identity;
  private final CompressionPolicy policy;
  private final LongAdder before = new LongAdder();
  private final LongAdder after = new LongAdder();

  LinkCompression(EndpointIdentity identity, long nowNanos) {
    this.identity = identity;
    this.policy = new CompressionPolicy(nowNanos);
  }

  /**
   * Prepares a session whose hello is valid. Call this before it reads or writes further batches.
   */
  void negotiate(PeerSession session, Wire.Hello theirs) {
    if (!theirs.getZstd() || !identity.offersCompression()) {
      return;
    }
    if (identity.self().side() == Side.SENDING) {
      session.compressWith(new BatchCompressor(policy));
    } else if (theirs.getSide() == Wire.Side.SENDING) {
      session.expandWith(new BatchDecompressor(identity.options().connection().maxMessageBytes()));
    }
  }

  void count(long plainBytes, long wireBytes) {
    before.add(plainBytes);
    after.add(wireBytes);
  }

  /** Any thread may call this. */
  public Metrics metrics() {
    long wire = after.sum();
    long plain = before.sum();
    return new Metrics(plain, wire, wire == 0 ? 1 : (double) plain / wire);
  }
}
