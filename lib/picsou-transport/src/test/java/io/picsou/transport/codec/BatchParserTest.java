package io.picsou.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Message;
import io.picsou.transport.Loopback;
import io.picsou.transport.Wire;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares the parser with Protobuf's own, which serves as the reference. */
class BatchParserTest {
  /** A field of a later release. */
  private static final UnknownFieldSet LATER =
      UnknownFieldSet.newBuilder()
          .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(7).build())
          .build();

  @Example
  @SuppressWarnings("ReferenceEquality") // The array must not be copied.
  void eachFrameFillsTheArrayThatTheStreamWroteTo() throws IOException {
    List<Message> sent =
        List.of(
            new Message.Probe(1, 2),
            new Message.Data(Loopback.run(1, 3, 10_000), true, 7),
            new Message.Forward(Loopback.run(4, 5, 10_000), new Ack(1, 2, new long[] {4})));
    byte[] bytes = BatchCodec.encode(new Epochs(3, 4), sent, new AckEncoder()).toByteArray();
    List<byte[]> written = new ArrayList<>();
    var stream =
        new ByteArrayInputStream(bytes) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            written.add(into);
            return super.read(into, offset, length);
          }
        };

    List<Message> got = BatchCodec.decode(BatchParser.parse(stream)).messages();

    for (Frame frame :
        List.of(((Message.Data) got.get(1)).frame(), ((Message.Forward) got.get(2)).frame())) {
      byte[] array = frame.sharedBytes().array();
      assertThat(array).hasSize(frame.sizeBytes());
      assertThat(written).anyMatch(each -> each == array);
    }
  }

  @Property(tries = 500, seed = "1")
  void fieldsMayComeInAnyOrder(@ForAll Random random) throws IOException {
    byte[] bytes = batch(random);
    assertThat(parse(bytes)).isEqualTo(Wire.Batch.parseFrom(bytes));
  }

  @Property(tries = 3_000, seed = "2")
  void handlesCorruptInputAsProtobufDoes(@ForAll Random random) throws IOException {
    byte[] whole = batch(random);
    int length = random.nextInt(4) == 0 ? 1 + random.nextInt(whole.length) : whole.length;
    byte[] bytes = Arrays.copyOf(whole, length);
    bytes[random.nextInt(length)] = (byte) random.nextInt();
    Wire.Batch expected;
    try {
      expected = Wire.Batch.parseFrom(bytes);
    } catch (InvalidProtocolBufferException refused) {
      assertThatThrownBy(() -> parse(bytes)).isInstanceOf(InvalidProtocolBufferException.class);
      return;
    }
    assertThat(parse(bytes)).isEqualTo(expected);
  }

  @Example
  void refusesALengthBeyondWhatWasSent() throws IOException {
    for (int length : new int[] {1_000, Integer.MAX_VALUE, -1}) {
      byte[] bytes = new byte[1_000];
      CodedOutputStream out = CodedOutputStream.newInstance(bytes);
      out.writeTag(Wire.Batch.MESSAGES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(length);
      assertThatThrownBy(() -> parse(bytes)).hasMessageContaining("longer than its message");
    }
  }

  private static Wire.Batch parse(byte[] bytes) throws IOException {
    return BatchParser.parse(new ByteArrayInputStream(bytes));
  }

  private static byte[] batch(Random random) {
    ByteString bytes = ByteString.EMPTY;
    for (int left = 1 + random.nextInt(60); left > 0; left--) {
      Wire.Batch.Builder batch = Wire.Batch.newBuilder();
      bytes =
          bytes.concat(
              switch (random.nextInt(60)) {
                case 0 -> LATER.toByteString();
                case 1 -> batch.setPing(true).build().toByteString();
                case 2, 3 -> batch.setSendingEpoch(random.nextLong()).build().toByteString();
                case 4, 5 -> batch.setReceivingEpoch(random.nextLong()).build().toByteString();
                default -> field(Wire.Batch.MESSAGES_FIELD_NUMBER, message(random));
              });
    }
    return bytes.toByteArray();
  }

  private static ByteString message(Random random) {
    ByteString bytes = ByteString.EMPTY;
    for (int left = random.nextInt(3); left > 0; left--) {
      bytes =
          bytes.concat(
              switch (random.nextInt(4)) {
                case 0 -> field(Wire.Message.DATA_FIELD_NUMBER, frames(random));
                case 1 -> field(Wire.Message.FORWARD_FIELD_NUMBER, frames(random));
                case 2 -> field(Wire.Message.PROBE_FIELD_NUMBER, LATER.toByteString());
                default -> LATER.toByteString();
              });
    }
    return bytes;
  }

  /** Generates mostly small frames, so that corruption often hits a tag or a length. */
  private static ByteString frames(Random random) {
    ByteString bytes = ByteString.EMPTY;
    for (int left = random.nextInt(4); left > 0; left--) {
      byte[] frame = new byte[random.nextInt(random.nextInt(50) == 0 ? 9_000 : 40)];
      random.nextBytes(frame);
      ByteString next = field(Wire.Data.FRAME_FIELD_NUMBER, ByteString.copyFrom(frame));
      bytes = bytes.concat(random.nextInt(4) == 0 ? LATER.toByteString() : next);
    }
    return bytes;
  }

  private static ByteString field(int number, ByteString value) {
    var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build();
    return UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
  }
}
