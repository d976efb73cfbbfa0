package io.picsou.connect.source.resilientdb;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generated batches, and the messages with which replicas agree on them. */
public final class MadeBatches {
  private MadeBatches() {}

  /** Generates batches from sequence number 1. Every tenth is a no-op from a view change. */
  public static List<CommittedBatch> of(long seed, int count) {
    Random random = new Random(seed);
    List<CommittedBatch> batches = new ArrayList<>();
    for (int sequence = 1; sequence <= count; sequence++) {
      byte[] data = new byte[sequence % 10 == 0 ? 0 : 1 + random.nextInt(5000)];
      random.nextBytes(data);
      batches.add(CommittedBatch.of(sequence, data));
    }
    return batches;
  }

  /** Returns the expected payloads of the entries. */
  public static List<ByteBuffer> payloads(long seed, int count) {
    return of(seed, count).stream().map(batch -> ByteBuffer.wrap(batch.data())).toList();
  }

  static byte[] message(int type, CommittedBatch batch, long view, int sender) {
    return encode(out -> {
      out.writeInt32(1, type);
      if (type == RequestMessage.PROPOSAL) {
        out.writeByteArray(2, batch.data());
      }
      out.writeUInt64(4, view);
      out.writeUInt64(5, batch.sequence());
      out.writeByteArray(6, batch.hash());
      out.writeInt32(7, sender);
      out.writeInt64(8, 5);
      out.writeBool(9, false);
    });
  }

  /** A node's signature of a message, which the replica that logs it has verified. */
  static byte[] signature(int signer) {
    return encode(out -> {
      out.writeInt32(1, 2);
      out.writeInt64(2, signer);
      out.writeByteArray(3, new byte[64]);
    });
  }

  /**
   * What a replica answers to a query. Protobuf omits empty fields.
   *
   * @param withHashes false for releases up to 1.7
   */
  static byte[] answer(List<CommittedBatch> batches, boolean withHashes) {
    byte[] response =
        encode(out -> {
          for (CommittedBatch batch : batches) {
            out.writeByteArray(1, encode(request -> write(batch, withHashes, request)));
          }
        });
    return batches.isEmpty() ? response : encode(out -> out.writeByteArray(1, response));
  }

  private static void write(CommittedBatch batch, boolean withHash, CodedOutputStream out)
      throws IOException {
    if (batch.data().length > 0) {
      out.writeByteArray(2, batch.data());
    }
    out.writeUInt64(5, batch.sequence());
    if (withHash) {
      out.writeByteArray(6, batch.hash());
      out.writeInt64(8, 5);
    }
  }

  /** Prefixes each part with its length, as on connections and in log files. */
  static byte[] framed(byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      ByteBuffer length = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      out.writeBytes(length.putLong(part.length).array());
      out.writeBytes(part);
    }
    return out.toByteArray();
  }

  private interface Writer {
    void write(CodedOutputStream out) throws IOException;
  }

  private static byte[] encode(Writer writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      writer.write(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
