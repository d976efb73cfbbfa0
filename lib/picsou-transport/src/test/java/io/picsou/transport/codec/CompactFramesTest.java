package io.picsou.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.core.protocol.Message;
import io.picsou.transport.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class CompactFramesTest {
  @Property(tries = 300, seed = "1")
  void framesSurvive(@ForAll Random random) throws IOException {
    Wire.Batch batch = batch(frame(random), frame(random));
    byte[] bytes = batch.toByteArray();

    assertThat(CompactFrames.compact(ByteBuffer.wrap(bytes))).isTrue();
    CompactFrames.restore(ByteBuffer.wrap(bytes));

    assertThat(bytes).isEqualTo(batch.toByteArray());
  }

  @Property(tries = 500, seed = "2")
  void aFrameThatIsCorruptAtTheSenderIsDroppedAlone(@ForAll Random random) throws IOException {
    byte[] corrupt = frame(random).toByteArray();
    corrupt[random.nextInt(corrupt.length)] ^= (byte) (1 << random.nextInt(8));
    ByteString intact = frame(random);
    try (BatchCompressor compressor = compressor();
        BatchDecompressor decompressor = new BatchDecompressor(1 << 20)) {
      Wire.Batch sent = compressor.compress(batch(ByteString.copyFrom(corrupt), intact), 0);

      BatchCodec.Decoded decoded =
          BatchCodec.decode(
              BatchDecompressor.isCompressed(sent) ? decompressor.expand(sent) : sent);

      assertThat(decoded.corrupt()).isOne();
      assertThat(frames(decoded)).isEqualTo(List.of(intact));
    }
  }

  @Property(tries = 3_000, seed = "3")
  void aMutatedBatchYieldsNoOtherFrames(@ForAll Random random) throws IOException {
    ByteString one = frame(random);
    ByteString other = frame(random);
    byte[] bytes = batch(one, other).toByteArray();
    assertThat(CompactFrames.compact(ByteBuffer.wrap(bytes))).isTrue();
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      bytes[random.nextInt(1 + random.nextInt(bytes.length))] = (byte) random.nextInt();
    }
    if (random.nextInt(8) == 0) {
      bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length));
    }

    List<ByteString> accepted;
    try {
      CompactFrames.restore(ByteBuffer.wrap(bytes));
      accepted = frames(BatchCodec.decode(Wire.Batch.parseFrom(bytes)));
    } catch (InvalidProtocolBufferException refused) {
      accepted = List.of();
    }

    assertThat(accepted).isSubsetOf(List.of(one, other));
  }

  @Example
  void savesMoreThanTheChecksums() {
    Wire.Batch batch = equalEntries(1_000);
    try (BatchCompressor compact = compressor()) {
      assertThat(compact.compress(batch, 0).getSerializedSize()).isLessThan(200);
    }
  }

  @Example
  void aNewLevelRestartsTheFrame() throws IOException {
    Wire.Batch sample = equalEntries(1_000);
    try (BatchCompressor compressor = compressor();
        BatchDecompressor decompressor = new BatchDecompressor(1 << 20)) {
      for (int i = 0; i < 3; i++) {
        Wire.Batch sent = compressor.compress(sample, i * 2_000_000_000L);
        assertThat(sent.getZstdRestart()).isEqualTo(i == 1);
        assertThat(decompressor.expand(sent)).isEqualTo(sample);
      }
    }
  }

  @Example
  void aRestartCannotEnlargeTheWindow() throws IOException {
    try (BatchCompressor compressor = compressor();
        BatchDecompressor decompressor = new BatchDecompressor(1 << 20)) {
      Wire.Batch first = compressor.compress(equalEntries(1), 0);
      decompressor.expand(first);
      byte[] bytes = first.getZstd().toByteArray();
      bytes[5]++;
      Wire.Batch larger =
          first.toBuilder().setZstdRestart(true).setZstd(ByteString.copyFrom(bytes)).build();

      assertThatThrownBy(() -> decompressor.expand(larger)).hasMessageContaining("window");
    }
  }

  private static BatchCompressor compressor() {
    return new BatchCompressor(new CompressionPolicy(() -> 0, 0));
  }

  private static Wire.Batch equalEntries(int count) {
    List<Entry> entries =
        LongStream.rangeClosed(1, count).mapToObj(i -> Entry.of(i, new byte[100])).toList();
    return batch(ByteString.copyFrom(Frame.of(entries).bytes()));
  }

  private static ByteString frame(Random random) {
    List<Entry> entries = new ArrayList<>();
    long first = 1 + (random.nextLong() >>> 2);
    for (int left = 1 + random.nextInt(6); left > 0; left--) {
      List<Header> headers =
          random.nextBoolean() ? List.of() : List.of(new Header("h", bytesOrNull(random)));
      entries.add(
          new Entry(first + entries.size(), bytesOrNull(random), bytesOrNull(random), headers));
    }
    return ByteString.copyFrom(Frame.of(entries).bytes());
  }

  private static byte[] bytesOrNull(Random random) {
    byte[] bytes = new byte[random.nextInt(40)];
    random.nextBytes(bytes);
    return random.nextInt(4) == 0 ? null : bytes;
  }

  private static Wire.Batch batch(ByteString... frames) {
    Wire.Batch.Builder batch = Wire.Batch.newBuilder().setSendingEpoch(3);
    for (ByteString frame : frames) {
      batch.addMessages(Wire.Message.newBuilder().setProbe(Wire.Probe.newBuilder().setOffered(9)));
      batch.addMessages(
          Wire.Message.newBuilder().setData(Wire.Data.newBuilder().setFrame(frame).setQuacked(7)));
    }
    return batch.build();
  }

  private static List<ByteString> frames(BatchCodec.Decoded decoded) {
    List<ByteString> frames = new ArrayList<>();
    for (Message message : decoded.messages()) {
      if (message instanceof Message.Data data) {
        frames.add(ByteString.copyFrom(data.frame().bytes()));
      }
    }
    return frames;
  }
}
