package io.picsou.transport.codec;

import io.picsou.core.protocol.Ack;
import io.picsou.transport.Wire;

/**
 * Encodes acknowledgments, and caches the latest result, because a receiver attaches the same
 * acknowledgment to the frames that it forwards to each of its peers. All outboxes of an endpoint
 * share one encoder. Only the driver thread may use it.
 */
public final class AckEncoder {
  private Ack latest;
  private Wire.Ack encoded;

  // This is a cache of the last instance, so identity is enough.
  @SuppressWarnings("ReferenceEquality")
  Wire.Ack encode(Ack ack) {
    if (ack != latest) {
      Wire.Ack.Builder out = Wire.Ack.newBuilder().setDurable(ack.durable()).setHeld(ack.held());
      PhiCodec.encode(ack.phi(), out);
      encoded = out.build();
      latest = ack;
    }
    return encoded;
  }
}
