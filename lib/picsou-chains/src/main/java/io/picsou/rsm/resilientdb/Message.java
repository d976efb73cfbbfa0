package io.picsou.rsm.resilientdb;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The relevant fields of ResilientDB's {@code Request}, the Protobuf message that replicas use for
 * all communication.
 *
 * @param type the type of the request
 * @param data a batch or a query
 * @param hash the hash of the batch that the message refers to
 */
// Instances are never compared with equals.
@SuppressWarnings("ArrayRecordComponent")
record Message(int type, byte[] data, long view, long sequence, byte[] hash, int sender) {
  static final int PROPOSAL = 3;
  static final int COMMIT = 5;
  private static final int QUERY = 11;

  private static final int VARINT = WireFormat.WIRETYPE_VARINT;
  private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final byte[] NONE = {};

  static Message parse(byte[] bytes) throws IOException {
    int type = 0;
    byte[] data = NONE;
    long view = 0;
    long sequence = 0;
    byte[] hash = NONE;
    int sender = 0;
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | VARINT -> type = in.readInt32();
        case 2 << 3 | BYTES -> data = in.readByteArray();
        case 4 << 3 | VARINT -> view = in.readUInt64();
        case 5 << 3 | VARINT -> sequence = in.readUInt64();
        case 6 << 3 | BYTES -> hash = in.readByteArray();
        case 7 << 3 | VARINT -> sender = in.readInt32();
        default -> in.skipField(tag);
      }
    }
    return new Message(type, data, view, sequence, hash, sender);
  }

  /** Parses a {@code SignatureInfo}. Returns the signer's ID, unless the signature is empty. */
  static OptionalLong signer(byte[] bytes) throws IOException {
    long node = 0;
    boolean signed = false;
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 2 << 3 | VARINT -> node = in.readInt64();
        case 3 << 3 | BYTES -> signed = !in.readBytes().isEmpty();
        default -> in.skipField(tag);
      }
    }
    return signed ? OptionalLong.of(node) : OptionalLong.empty();
  }

  /** Encodes a query for the batches in an inclusive range of sequence numbers. */
  static byte[] query(long from, long to) throws IOException {
    ByteArrayOutputStream range = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(range);
    out.writeUInt64(1, from);
    out.writeUInt64(2, to);
    out.flush();
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    out = CodedOutputStream.newInstance(request);
    out.writeInt32(1, QUERY);
    out.writeByteArray(2, range.toByteArray());
    out.flush();
    return wrap(request.toByteArray());
  }

  /** Wraps a request in the envelope that every message on a connection has. */
  private static byte[] wrap(byte[] content) throws IOException {
    ByteArrayOutputStream envelope = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(envelope);
    out.writeByteArray(1, content);
    out.flush();
    return envelope.toByteArray();
  }

  /** Parses the response to a {@link #query}. Releases up to 1.7 send no hashes. */
  static List<Batch> answer(byte[] envelope) throws IOException {
    List<Batch> batches = new ArrayList<>();
    for (byte[] content : firstFieldValues(envelope)) {
      for (byte[] each : firstFieldValues(content)) {
        Message message = parse(each);
        batches.add(
            message.hash().length == 0
                ? Batch.of(message.sequence(), message.data())
                : new Batch(message.sequence(), message.data(), message.hash()));
      }
    }
    return batches;
  }

  /** Returns all values of field 1. */
  private static List<byte[]> firstFieldValues(byte[] bytes) throws IOException {
    List<byte[]> values = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == (1 << 3 | BYTES)) {
        values.add(in.readByteArray());
      } else {
        in.skipField(tag);
      }
    }
    return values;
  }
}
