package io.picsou.lab.bench.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.WritableByteChannel;
import java.util.function.BooleanSupplier;

/**
 * Drops single IPv4 packets from the frames of a {@link DelayLine}. Not thread-safe.
 *
 * <p>One frame may hold 45 TCP segments, which a real line would lose independently. Turning
 * segmentation offload off would make every segment cost as much CPU time as a whole frame, also
 * within a region. So a frame is split only where it loses a segment.
 */
final class PacketLoss {
  // Offsets in struct virtio_net_hdr, which has the machine's byte order.
  private static final int GSO_TYPE = 1;
  private static final int HEADER_LENGTH = 2;
  private static final int GSO_SIZE = 4;

  private static final int ETHERNET = 10;
  private static final int ETHER_TYPE = ETHERNET + 12;
  private static final int IP = ETHERNET + 14;
  private static final int IP_LENGTH = IP + 2;
  private static final int IP_CHECKSUM = IP + 10;

  /** The hosts send no IP options. */
  private static final int TCP = IP + 20;

  private static final int TCP_SEQUENCE = TCP + 4;
  private static final int TCP_DATA_OFFSET = TCP + 12;
  private static final int TCP_FLAGS = TCP + 13;
  private static final int TCP_CHECKSUM = TCP + 16;

  private static final int IPV4 = 0x0800;
  private static final byte GSO_NONE = 0;
  private static final int GSO_TCPV4 = 1;
  private static final int GSO_ECN = 0x80;
  private static final int FIN_AND_PSH = 0x09;

  private final WritableByteChannel out;
  private final BooleanSupplier losesNext;
  private final ByteBuffer part = ByteBuffer.allocateDirect(EthernetQueue.MAX_FRAME_BYTES);

  PacketLoss(WritableByteChannel out, BooleanSupplier losesNext) {
    this.out = out;
    this.losesNext = losesNext;
  }

  /** Writes what is left of a frame, which must start at index 0. */
  void forward(ByteBuffer frame) throws IOException {
    if ((Byte.toUnsignedInt(frame.get(GSO_TYPE)) & ~GSO_ECN) != GSO_TCPV4) {
      if (frame.getShort(ETHER_TYPE) != IPV4 || !losesNext.getAsBoolean()) {
        out.write(frame);
      }
      return;
    }
    int headers = TCP + 4 * (Byte.toUnsignedInt(frame.get(TCP_DATA_OFFSET)) >> 4);
    int segment = virtio(frame).getChar(GSO_SIZE);
    int from = headers;
    for (int at = headers; at < frame.limit(); at += segment) {
      if (losesNext.getAsBoolean()) {
        writePart(frame, headers, from, at);
        from = at + segment;
      }
    }
    if (from == headers) {
      out.write(frame);
    } else {
      writePart(frame, headers, from, frame.limit());
    }
  }

  /** Writes the payload between two indexes as a frame of its own. */
  private void writePart(ByteBuffer frame, int headers, int from, int to) throws IOException {
    if (from >= to) {
      return;
    }
    part.clear().put(frame.slice(0, headers)).put(frame.slice(from, to - from)).flip();
    int removed = frame.limit() - part.limit();
    virtio(part).putChar(HEADER_LENGTH, (char) (headers - ETHERNET));
    if (to - from <= virtio(frame).getChar(GSO_SIZE)) {
      // The kernel drops a frame that asks for segmentation, but holds only one segment.
      part.put(GSO_TYPE, GSO_NONE).putChar(GSO_SIZE, (char) 0);
    }
    part.putChar(IP_LENGTH, (char) (part.limit() - IP));
    part.putInt(TCP_SEQUENCE, frame.getInt(TCP_SEQUENCE) + from - headers);
    addToChecksum(IP_CHECKSUM, removed);
    // An offloaded checksum is the sum of the pseudo-header alone, and is not inverted yet.
    addToChecksum(TCP_CHECKSUM, -removed);
    if (to < frame.limit()) {
      part.put(TCP_FLAGS, (byte) (frame.get(TCP_FLAGS) & ~FIN_AND_PSH));
    }
    out.write(part);
  }

  private void addToChecksum(int index, int amount) {
    part.putChar(index, (char) Math.floorMod(part.getChar(index) + amount, 0xffff));
  }

  private static ByteBuffer virtio(ByteBuffer frame) {
    return frame.duplicate().order(ByteOrder.nativeOrder());
  }
}
