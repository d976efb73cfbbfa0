package io.picsou.lab.bench.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PacketLossTest {
  private static final int SEGMENT = 1448;
  private static final int HEADERS = 10 + 14 + 20 + 32;

  @Test
  void eachRunOfSurvivingSegmentsBecomesTheFrameThatASenderWouldBuild() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      byte[] payload = new byte[1 + random.nextInt(45 * SEGMENT)];
      random.nextBytes(payload);
      Queue<Boolean> losses = new ArrayDeque<>();
      ByteArrayOutputStream expected = new ByteArrayOutputStream();
      for (int from = 0; from < payload.length; ) {
        int to = Math.min(payload.length, from + random.nextInt(12) * SEGMENT);
        for (int at = from; at < to; at += SEGMENT) {
          losses.add(false);
        }
        losses.add(true);
        if (to > from) {
          expected.writeBytes(frame(payload, from, to));
        }
        from = to + SEGMENT;
      }
      ByteArrayOutputStream out = new ByteArrayOutputStream();

      new PacketLoss(Channels.newChannel(out), losses::remove)
          .forward(ByteBuffer.wrap(frame(payload, 0, payload.length)));

      assertThat(out.toByteArray()).isEqualTo(expected.toByteArray());
    }
  }

  @Test
  void losesAcknowledgmentsButNotArp() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PacketLoss loss = new PacketLoss(Channels.newChannel(out), () -> true);

    loss.forward(ByteBuffer.allocate(HEADERS).putShort(22, (short) 0x0800));
    assertThat(out.size()).isZero();
    loss.forward(ByteBuffer.allocate(52).putShort(22, (short) 0x0806));
    assertThat(out.size()).isEqualTo(52);
  }

  /** Builds a frame whose sequence numbers wrap around, with a FIN after the whole payload. */
  private static byte[] frame(byte[] payload, int from, int to) {
    int length = to - from;
    ByteBuffer frame = ByteBuffer.allocate(HEADERS + length).order(ByteOrder.nativeOrder());
    frame.putChar(2, (char) 66);
    if (length > SEGMENT) {
      frame.put(1, (byte) 1).putChar(4, (char) SEGMENT);
    }
    frame.order(ByteOrder.BIG_ENDIAN).putShort(22, (short) 0x0800);
    frame.put(24, (byte) 0x45).putChar(26, (char) (52 + length));
    frame.putChar(34, (char) Math.floorMod(-(0x4500 + 52 + length), 0xffff));
    frame.putInt(48, from - 5_000).put(56, (byte) 0x80);
    frame.put(57, (byte) (to == payload.length ? 0x19 : 0x10));
    frame.putChar(60, (char) (6 + 32 + length));
    return frame.put(HEADERS, payload, from, length).array();
  }
}
