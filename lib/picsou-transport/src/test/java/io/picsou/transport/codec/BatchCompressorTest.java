package io.picsou.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import com.google.protobuf.ByteString;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Message;
import io.picsou.transport.Loopback;
import io.picsou.transport.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BatchCompressorTest {
  private final BatchCompressor compressor = new BatchCompressor(new CompressionPolicy(() -> 0, 0));
  private final BatchDecompressor decompressor = new BatchDecompressor(4 << 20);

  @AfterEach
  void close() {
    compressor.close();
    decompressor.close();
  }

  @Test
  void batchesOfAnySizeSurvive() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      Wire.Batch batch = data(1 + random.nextInt(3), 64 + random.nextInt(2 << random.nextInt(21)));
      assertThat(decompressor.expand(compressor.compress(batch, 0))).isEqualTo(batch);
    }
  }

  @Test
  void laterBatchesDoNotOverwriteEarlierResults() throws IOException {
    List<Wire.Batch> batches = List.of(data(1, 9_000), data(2, 3_500_000), data(3, 5_000));
    List<Wire.Batch> sent = batches.stream().map(each -> compressor.compress(each, 0)).toList();

    List<Wire.Batch> received = new ArrayList<>();
    for (Wire.Batch each : sent) {
      received.add(decompressor.expand(each));
    }

    assertThat(received).isEqualTo(batches);
  }

  @Test
  void aBatchRefersToEarlierOnesAndAddsFewBytes() {
    Wire.Batch batch = data(1, 1_000);
    assertThat(compressor.compress(batch, 0).getSerializedSize())
        .isLessThan(batch.getSerializedSize() + 20);
    assertThat(compressor.compress(batch, 0).getSerializedSize()).isLessThan(25);
  }

  @Test
  void aProbeIsNotCompressed() {
    Wire.Batch probe = encode(new Message.Probe(1, 2));
    assertThat(compressor.compress(probe, 0)).isSameAs(probe);
  }

  @Test
  void refusesALargerWindow() {
    Wire.Batch batch = compressor.compress(data(1, 100), 0);
    byte[] bytes = batch.getZstd().toByteArray();
    bytes[5]++;
    assertRefused(batch.toBuilder().setZstd(ByteString.copyFrom(bytes)).build(), "window");
  }

  /** Otherwise a second frame could follow, with any window. */
  @Test
  void refusesTheEndOfTheFrame() throws IOException {
    decompressor.expand(compressor.compress(data(1, 100), 0));
    ByteString emptyLastBlock = ByteString.copyFrom(new byte[] {1, 0, 0});
    ByteString nextFrame = ByteString.copyFrom(Zstd.compress(new byte[10]));
    assertRefused(
        Wire.Batch.newBuilder()
            .setExpandedBytes(10)
            .setZstd(emptyLastBlock.concat(nextFrame))
            .build(),
        "ends the zstd frame");
  }

  @Test
  void refusesABatchThatIsCompressedTwice() {
    assertRefused(
        compressor.compress(Wire.Batch.newBuilder().setExpandedBytes(1).build().toByteArray()),
        "twice");
  }

  @Test
  void refusesAFewBytesThatExpandToRepeatedFields() {
    byte[] field = Wire.Batch.newBuilder().setSendingEpoch(1).build().toByteArray();
    byte[] plain = new byte[1 << 20];
    for (int i = 0; i < plain.length; i++) {
      plain[i] = field[i % field.length];
    }

    assertRefused(compressor.compress(plain), "repeated fields");
  }

  @Test
  void refusesAFewBytesThatExpandToManyObjects() {
    Wire.Batch.Builder batch = Wire.Batch.newBuilder();
    Wire.Data padding =
        Wire.Data.newBuilder().setFrame(ByteString.copyFrom(new byte[3 << 20])).build();
    batch.addMessages(Wire.Message.newBuilder().setData(padding));
    for (int i = 0; i < 300_000; i++) {
      batch.addMessages(Wire.Message.getDefaultInstance());
    }

    assertRefused(compressor.compress(batch.build().toByteArray()), "too many fields");
  }

  @Test
  void refusesBatchesAfterItsMemoryWasFreed() throws IOException {
    decompressor.expand(compressor.compress(data(1, 100), 0));
    decompressor.close();
    assertRefused(compressor.compress(data(2, 100), 0), "closed");
  }

  private void assertRefused(Wire.Batch batch, String reason) {
    assertThatThrownBy(() -> decompressor.expand(batch)).hasMessageContaining(reason);
  }

  private static Wire.Batch data(long sequence, int payloadBytes) {
    return encode(new Message.Data(Loopback.run(sequence, sequence, payloadBytes), false, 0));
  }

  private static Wire.Batch encode(Message message) {
    return BatchCodec.encode(new Epochs(0, 0), List.of(message), new AckEncoder());
  }
}
