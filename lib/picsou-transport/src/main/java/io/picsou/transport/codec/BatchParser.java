package io.picsou.transport.codec;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.picsou.transport.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * Parses a batch, and copies each frame straight from the network into its own array. A Kafka
 * record can then use that array as its value, and retaining one frame does not keep other frames
 * in memory.
 *
 * <p>Protobuf's parser either copies twice, or leaves all frames in one array. This parser
 * therefore walks the fields that lead to frames itself, and passes all other fields to Protobuf.
 * The result equals that of Protobuf's parser.
 */
final class BatchParser {
  /** The read buffer is small, so that most bytes of a frame bypass it. */
  private static final int BUFFER_BYTES = 512;

  private static final int END = 0;
  private static final int SENDING_EPOCH = varintTag(Wire.Batch.SENDING_EPOCH_FIELD_NUMBER);
  private static final int RECEIVING_EPOCH = varintTag(Wire.Batch.RECEIVING_EPOCH_FIELD_NUMBER);
  private static final int EXPANDED_BYTES = varintTag(Wire.Batch.EXPANDED_BYTES_FIELD_NUMBER);
  private static final int ZSTD = delimitedTag(Wire.Batch.ZSTD_FIELD_NUMBER);
  static final int MESSAGE = delimitedTag(Wire.Batch.MESSAGES_FIELD_NUMBER);
  static final int DATA = delimitedTag(Wire.Message.DATA_FIELD_NUMBER);
  static final int DATA_FRAME = delimitedTag(Wire.Data.FRAME_FIELD_NUMBER);
  private static final int FORWARD = delimitedTag(Wire.Message.FORWARD_FIELD_NUMBER);
  private static final int FORWARD_FRAME = delimitedTag(Wire.Forward.FRAME_FIELD_NUMBER);

  private final CodedInputStream in;
  private final ObjectBudget budget;

  private BatchParser(CodedInputStream in, int bytes) {
    this.in = in;
    this.budget = new ObjectBudget(bytes);
  }

  /**
   * Reads a stream to its end. All of it must be {@link InputStream#available}, as gRPC's are.
   *
   * @throws InvalidProtocolBufferException if the batch is malformed, or exceeds its {@link
   *     ObjectBudget}
   */
  static Wire.Batch parse(InputStream stream) throws IOException {
    return parse(stream, stream.available());
  }

  /**
   * @param budgetBytes the size for which the batch gets its {@link ObjectBudget}
   */
  static Wire.Batch parse(InputStream stream, int budgetBytes) throws IOException {
    int bytes = stream.available();
    if (bytes <= BUFFER_BYTES) {
      return requireEndOfStream(Wire.Batch.parseFrom(stream.readNBytes(bytes)), stream);
    }
    CodedInputStream in = CodedInputStream.newInstance(stream, BUFFER_BYTES);
    in.pushLimit(bytes);
    return requireEndOfStream(new BatchParser(in, budgetBytes).batch(), stream);
  }

  private static Wire.Batch requireEndOfStream(Wire.Batch batch, InputStream stream)
      throws IOException {
    if (stream.read() >= 0) {
      throw new IOException("a batch of unknown length");
    }
    return batch;
  }

  private Wire.Batch batch() throws IOException {
    Wire.Batch.Builder batch = Wire.Batch.newBuilder();
    for (int tag = in.readTag(); tag != END; tag = in.readTag()) {
      if (tag == MESSAGE) {
        budget.spend(1);
        batch.addMessages(message());
      } else if (tag == SENDING_EPOCH) {
        batch.setSendingEpoch(in.readUInt64());
      } else if (tag == RECEIVING_EPOCH) {
        batch.setReceivingEpoch(in.readUInt64());
      } else if (tag == EXPANDED_BYTES) {
        batch.setExpandedBytes(in.readUInt32());
      } else if (tag == ZSTD) {
        budget.spend(1);
        batch.setZstd(bytes());
      } else {
        mergeRest(tag, batch);
      }
    }
    return batch.build();
  }

  private Wire.Message message() throws IOException {
    int outer = in.pushLimit(length(in));
    Wire.Message.Builder message = Wire.Message.newBuilder();
    int tag = in.readTag();
    if (tag == DATA) {
      Wire.Data.Builder data = message.getDataBuilder();
      mergeWithFrame(DATA_FRAME, data::setFrame, data);
      tag = in.readTag();
    } else if (tag == FORWARD) {
      Wire.Forward.Builder forward = message.getForwardBuilder();
      mergeWithFrame(FORWARD_FRAME, forward::setFrame, forward);
      tag = in.readTag();
    }
    mergeRest(tag, message);
    in.popLimit(outer);
    return message.build();
  }

  /** Reads a nested message whose first field is usually a frame. */
  private void mergeWithFrame(int frameTag, Consumer<ByteString> frame, Message.Builder builder)
      throws IOException {
    budget.spend(1);
    int outer = in.pushLimit(length(in));
    int tag = in.readTag();
    if (tag == frameTag) {
      frame.accept(bytes());
      tag = in.readTag();
    }
    mergeRest(tag, builder);
    in.popLimit(outer);
  }

  private ByteString bytes() throws IOException {
    return UnsafeByteOperations.unsafeWrap(in.readRawBytes(length(in)));
  }

  /**
   * Lets Protobuf parse the field whose tag was just read, and the rest of the enclosing message.
   */
  private void mergeRest(int tag, Message.Builder builder) throws IOException {
    if (tag == END) {
      return;
    }
    byte[] rest = in.readRawBytes(in.getBytesUntilLimit());
    byte[] fields = new byte[CodedOutputStream.computeUInt32SizeNoTag(tag) + rest.length];
    CodedOutputStream out = CodedOutputStream.newInstance(fields);
    out.writeUInt32NoTag(tag);
    out.writeRawBytes(rest);
    budget.spendOn(fields, builder.getDescriptorForType());
    builder.mergeFrom(fields);
  }

  /**
   * Reads and checks a field's length, so that a peer cannot make us allocate more memory than it
   * has sent.
   */
  static int length(CodedInputStream in) throws IOException {
    int length = in.readRawVarint32();
    if (length < 0 || length > in.getBytesUntilLimit()) {
      throw new InvalidProtocolBufferException(
          "a field of " + Integer.toUnsignedString(length) + " bytes is longer than its message");
    }
    return length;
  }

  private static int varintTag(int field) {
    return field << 3 | WIRETYPE_VARINT;
  }

  private static int delimitedTag(int field) {
    return field << 3 | WIRETYPE_LENGTH_DELIMITED;
  }
}
