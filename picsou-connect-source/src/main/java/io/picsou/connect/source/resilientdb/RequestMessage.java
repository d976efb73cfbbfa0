package io.picsou.connect.source.resilientdb;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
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
record RequestMessage(int type, byte[] data, long view, long sequence, byte[] hash, int sender) {
  static final int PROPOSAL = 3;
  static final int COMMIT = 5;
  private static final int QUERY = 11;

  static RequestMessage parse(byte[] bytes) throws IOException {
    return of(UnknownFieldSet.parseFrom(bytes));
  }

  private static RequestMessage of(UnknownFieldSet request) {
    return new RequestMessage(
        (int) number(request, 1),
        bytes(request, 2),
        number(request, 4),
        number(request, 5),
        bytes(request, 6),
        (int) number(request, 7));
  }

  /** Parses a {@code SignatureInfo}. Returns the signer's ID, unless the signature is empty. */
  static OptionalLong signer(byte[] bytes) throws IOException {
    UnknownFieldSet info = UnknownFieldSet.parseFrom(bytes);
    return bytes(info, 3).length > 0 ? OptionalLong.of(number(info, 2)) : OptionalLong.empty();
  }

  /** Encodes a query for an inclusive range of batches, in the envelope that every message has. */
  static byte[] query(long from, long to) {
    ByteString range = encode(Field.newBuilder().addVarint(from), Field.newBuilder().addVarint(to));
    ByteString request =
        encode(Field.newBuilder().addVarint(QUERY), Field.newBuilder().addLengthDelimited(range));
    return encode(Field.newBuilder().addLengthDelimited(request)).toByteArray();
  }

  /** Encodes a message whose fields are numbered from 1. */
  private static ByteString encode(Field.Builder... fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i++) {
      message.addField(i + 1, fields[i].build());
    }
    return message.build().toByteString();
  }

  /** Parses the response to a {@link #query}. Releases up to 1.7 send no hashes. */
  static List<CommittedBatch> answer(byte[] envelope) throws IOException {
    List<CommittedBatch> batches = new ArrayList<>();
    for (ByteString content : values(UnknownFieldSet.parseFrom(envelope), 1)) {
      for (ByteString each : values(UnknownFieldSet.parseFrom(content), 1)) {
        RequestMessage message = of(UnknownFieldSet.parseFrom(each));
        batches.add(
            message.hash().length == 0
                ? CommittedBatch.of(message.sequence(), message.data())
                : new CommittedBatch(message.sequence(), message.data(), message.hash()));
      }
    }
    return batches;
  }

  private static List<ByteString> values(UnknownFieldSet message, int field) {
    return message.getField(field).getLengthDelimitedList();
  }

  private static byte[] bytes(UnknownFieldSet message, int field) {
    List<ByteString> values = values(message, field);
    return values.isEmpty() ? new byte[0] : values.get(values.size() - 1).toByteArray();
  }

  private static long number(UnknownFieldSet message, int field) {
    List<Long> values = message.getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.get(values.size() - 1);
  }
}
