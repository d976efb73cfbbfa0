package io.picsou.transport.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Limits how many objects one batch may be parsed into. Two bytes on the wire can become an empty
 * message of about 50 bytes on the heap, and Protobuf sets no limit on their number.
 */
final class ObjectBudget {
  /**
   * The allowance of every batch. It is four times what a batch of the default size needs if it
   * holds only control messages.
   */
  private static final int BASE = 1 << 16;

  /**
   * The allowance grows with the batch. The densest valid message, a forwarded frame with one empty
   * entry, is three objects in more than 30 bytes.
   */
  private static final int BYTES_PER_OBJECT = 10;

  /** The cost of an unknown field, which Protobuf stores in a map entry with five lists. */
  private static final int UNKNOWN_FIELD = 16;

  private long remaining;

  /**
   * @param bytes the size of the batch
   */
  ObjectBudget(int bytes) {
    remaining = BASE + (long) bytes / BYTES_PER_OBJECT;
  }

  void spend(long objects) throws InvalidProtocolBufferException {
    remaining -= objects;
    if (remaining < 0) {
      throw new InvalidProtocolBufferException("a batch has too many fields for its size");
    }
  }

  /**
   * Charges the fields of an encoded message to the budget. Call this before Protobuf parses them.
   */
  void spendOn(byte[] fields, Descriptor type) throws IOException {
    scan(CodedInputStream.newInstance(fields), type);
  }

  /** No message of the protocol contains its own type, so the recursion is shallow. */
  private void scan(CodedInputStream in, Descriptor type) throws IOException {
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      int wireType = WireFormat.getTagWireType(tag);
      if (field != null
          && field.getType() == FieldDescriptor.Type.MESSAGE
          && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        spend(1);
        int outer = in.pushLimit(in.readRawVarint32());
        scan(in, field.getMessageType());
        in.popLimit(outer);
        continue;
      }
      int start = in.getTotalBytesRead();
      if (!in.skipField(tag)) {
        throw new InvalidProtocolBufferException("an end-group tag without a start-group tag");
      }
      spend(cost(field, wireType, in.getTotalBytesRead() - start));
    }
  }

  private static long cost(FieldDescriptor field, int wireType, long bytes) {
    if (wireType == WireFormat.WIRETYPE_START_GROUP) {
      return UNKNOWN_FIELD * bytes; // it may be full of unknown fields
    } else if (field == null) {
      return UNKNOWN_FIELD;
    } else if (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      // Each byte may become a long. The lists of the other types grow much less.
      return field.getType() == FieldDescriptor.Type.UINT64 ? bytes : 0;
    } else if (wireType != field.getLiteType().getWireType()) {
      return UNKNOWN_FIELD;
    }
    return field.isRepeated() || wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED ? 1 : 0;
  }
}
