package io.picsou.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.sun.management.ThreadMXBean;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.transport.Loopback;
import io.picsou.transport.Wire;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Checks that any input is either decoded or rejected, with bounded memory. It measures all
 * allocations of the thread, including garbage, which is an upper bound of the peak.
 */
@Tag("slow")
class WireFuzzTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int MULTIPLE = 32;

  /** The base of {@link ObjectBudget}, and the limit on decoded φ-lists. */
  private static final long CONSTANT = (16 << 20) + BatchCodec.MAX_PHI_BYTES;

  private static final int LARGE = 2 << 20;
  private static final Ack ACK = new Ack(1, 2, new long[] {4, 0, 7});
  private static final List<Message> VALID =
      List.of(
          new Message.Data(Loopback.run(1, 1, 0), true, 7),
          new Message.Data(Loopback.run(1, 5, 200), false, 0),
          new Message.Forward(Loopback.run(4, 4, 0), ACK),
          new Message.Acknowledge(ACK, new long[] {5}),
          new Message.Probe(1, 2, 1, new long[] {2}),
          new Message.Fetch(1, 2, ACK),
          new Message.View(1),
          new Message.Doubt(1, 2));

  @Property(tries = 5_000, seed = "1")
  void mutatedBatches(@ForAll Random random) throws IOException {
    byte[] bytes = encode(VALID);
    for (int left = 1 + random.nextInt(6); left > 0; left--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length) : bytes.length;
    assertBounded(Arrays.copyOf(bytes, length));
  }

  @Property(tries = 5_000, seed = "2")
  void randomFields(@ForAll Random random) throws IOException {
    ByteString messages = field(Wire.Batch.MESSAGES_FIELD_NUMBER, fields(random, 3));
    assertBounded(
        repeated(messages.concat(fields(random, 1)), random.nextInt(2_000)).toByteArray());
  }

  /** A few bytes, repeated at a random depth, cost the most memory for their size. */
  @Property(tries = 80, seed = "3")
  void repeatedFields(@ForAll Random random) throws IOException {
    ByteString bytes = repeated(fields(random, random.nextInt(3)), LARGE);
    int depth = random.nextInt(4);
    for (int level = depth; level > 0; level--) {
      bytes = field(level == 1 ? Wire.Batch.MESSAGES_FIELD_NUMBER : 1 + random.nextInt(7), bytes);
    }
    assertBounded(bytes.toByteArray());
  }

  @Example
  void theMostExpensiveKnownShapes() throws IOException {
    Wire.Ack longList = Wire.Ack.newBuilder().addPhiRuns(LinkOptions.MAX_PHI).build();
    ByteString zeros = ByteString.copyFrom(new byte[LARGE]);
    ByteString emptyRun = field(Wire.Vouch.RUNS_FIELD_NUMBER, ByteString.EMPTY);
    List<ByteString> messages =
        List.of(
            ByteString.EMPTY,
            field(Wire.Message.DATA_FIELD_NUMBER, ByteString.EMPTY),
            field(Wire.Message.ACKNOWLEDGE_FIELD_NUMBER, field(1, longList.toByteString())),
            field(Wire.Message.ACKNOWLEDGE_FIELD_NUMBER, field(1, field(4, zeros))),
            field(Wire.Message.PROBE_FIELD_NUMBER, field(Wire.Probe.STARTS_FIELD_NUMBER, zeros)),
            field(Wire.Message.VOUCH_FIELD_NUMBER, repeated(emptyRun, LARGE)));
    for (ByteString message : messages) {
      assertBounded(
          repeated(field(Wire.Batch.MESSAGES_FIELD_NUMBER, message), LARGE).toByteArray());
    }
  }

  @Example
  void fullBatchesOfTheSmallestValidMessagesPass() throws IOException {
    for (Message message : VALID) {
      boolean entries = message instanceof Message.Data || message instanceof Message.Forward;
      int count = (entries ? 8 << 20 : 1 << 20) / BatchCodec.wireBytes(message);
      byte[] bytes = encode(Collections.nCopies(count, message));
      assertThat(BatchCodec.decode(BatchParser.parse(new ByteArrayInputStream(bytes))).messages())
          .hasSize(count);
    }
  }

  /** The mutation hits the frame header, the blocks or the declared size of a stream's batches. */
  @Property(tries = 1_000, seed = "4")
  void mutatedCompressedBatches(@ForAll Random random) throws IOException {
    try (BatchCompressor compressor = new BatchCompressor(null);
        BatchDecompressor decompressor = new BatchDecompressor(LARGE)) {
      for (int left = random.nextInt(3); left > 0; left--) {
        assertThat(expands(decompressor, compressor.compress(encode(VALID)))).isTrue();
      }
      Wire.Batch.Builder batch = compressor.compress(encode(VALID)).toBuilder();
      byte[] bytes = batch.getZstd().toByteArray();
      for (int left = random.nextInt(4); left > 0; left--) {
        bytes[random.nextInt(1 + random.nextInt(bytes.length))] = (byte) random.nextInt();
      }
      int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length) : bytes.length;
      if (random.nextInt(4) == 0) {
        batch.setExpandedBytes(random.nextInt() >>> random.nextInt(32));
      }
      expands(decompressor, batch.setZstd(ByteString.copyFrom(bytes, 0, length)).build());
    }
  }

  /** A few kilobytes on the wire stand for more than the limit, whatever size they declare. */
  @Example
  void batchesThatExpandBeyondTheLimit() throws IOException {
    Wire.Batch huge;
    try (BatchCompressor compressor = new BatchCompressor(null)) {
      huge = compressor.compress(new byte[128 << 20]);
    }
    for (int declared : new int[] {huge.getExpandedBytes(), -1, LARGE + 1, LARGE, 1, 0}) {
      try (BatchDecompressor decompressor = new BatchDecompressor(LARGE)) {
        assertThat(expands(decompressor, huge.toBuilder().setExpandedBytes(declared).build()))
            .isFalse();
      }
    }
  }

  @Property(tries = 20, seed = "5")
  void compressedRepeatedFields(@ForAll Random random) throws IOException {
    ByteString message = field(Wire.Batch.MESSAGES_FIELD_NUMBER, fields(random, random.nextInt(3)));
    try (BatchCompressor compressor = new BatchCompressor(null);
        BatchDecompressor decompressor = new BatchDecompressor(LARGE)) {
      expands(decompressor, compressor.compress(repeated(message, LARGE / 2).toByteArray()));
    }
  }

  /** Returns whether a compressed batch is accepted, and checks the memory that this takes. */
  private static boolean expands(BatchDecompressor decompressor, Wire.Batch batch)
      throws IOException {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    boolean accepted = true;
    try {
      BatchCodec.decode(decompressor.expand(batch));
    } catch (InvalidProtocolBufferException refused) {
      accepted = false;
    }
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    long expanded = Math.min(LARGE, Integer.toUnsignedLong(batch.getExpandedBytes()));
    assertThat(allocated).isLessThan(CONSTANT + MULTIPLE * expanded);
    return accepted;
  }

  private static void assertBounded(byte[] input) throws IOException {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    try {
      Wire.Batch batch = BatchParser.parse(new ByteArrayInputStream(input));
      BatchCodec.Decoded decoded = BatchCodec.decode(batch);
      assertThat(decoded.messages().size() + decoded.corrupt()).isEqualTo(batch.getMessagesCount());
    } catch (InvalidProtocolBufferException refused) {
      assertThat(refused.getMessage()).hasSizeLessThan(1_000);
    }
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    assertThat(allocated).isLessThan(CONSTANT + (long) MULTIPLE * input.length);
  }

  private static byte[] encode(List<Message> messages) {
    return BatchCodec.encode(new Epochs(3, 4), messages, new AckEncoder()).toByteArray();
  }

  /** Well-formed fields with random numbers and types. */
  private static ByteString fields(Random random, int depth) {
    ByteString bytes = ByteString.EMPTY;
    for (int left = 1 + random.nextInt(2); left > 0; left--) {
      UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
      switch (random.nextInt(8)) {
        case 0, 1 -> field.addVarint(random.nextLong() >>> random.nextInt(64));
        case 2 -> field.addFixed64(random.nextLong());
        case 3 -> field.addGroup(UnknownFieldSet.getDefaultInstance());
        default ->
            field.addLengthDelimited(depth == 0 ? ByteString.EMPTY : fields(random, depth - 1));
      }
      bytes = bytes.concat(encode(1 + random.nextInt(1 + random.nextInt(9)), field));
    }
    return bytes;
  }

  private static ByteString field(int number, ByteString value) {
    return encode(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(value));
  }

  private static ByteString encode(int number, UnknownFieldSet.Field.Builder field) {
    return UnknownFieldSet.newBuilder().addField(number, field.build()).build().toByteString();
  }

  private static ByteString repeated(ByteString unit, int bytes) {
    byte[] once = unit.toByteArray();
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    do {
      all.writeBytes(once);
    } while (all.size() < bytes);
    return ByteString.copyFrom(all.toByteArray());
  }
}
