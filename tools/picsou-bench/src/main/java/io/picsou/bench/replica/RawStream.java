package io.picsou.bench.replica;

import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import io.picsou.transport.BatchOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * One gRPC stream of opaque messages as large as a full batch, over a connection like that of a
 * link: what this machine can carry at best, to compare with.
 */
public final class RawStream {
  /** The receiver's host:port. */
  public static final String ADDRESS = "address";

  /** How many bytes of the stream count as one entry. */
  public static final String ENTRY_BYTES = "entry.bytes";

  static final String SERVICE = "picsou.bench.RawStream";
  static final int MESSAGE_BYTES = BatchOptions.defaults().batchBytes();

  static final MethodDescriptor<byte[], byte[]> WRITE =
      MethodDescriptor.<byte[], byte[]>newBuilder()
          .setType(MethodDescriptor.MethodType.CLIENT_STREAMING)
          .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Write"))
          .setRequestMarshaller(new Bytes())
          .setResponseMarshaller(new Bytes())
          .build();

  private RawStream() {}

  /** One copy on either side, as for batches. */
  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new Whole(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        // Asked for a new array, a stream would read small ones first, and join them.
        byte[] value = new byte[stream.available()];
        stream.readNBytes(value, 0, value.length);
        return value;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Goes out in one piece. From other streams gRPC copies through a small buffer. */
  private static final class Whole extends ByteArrayInputStream implements Drainable {
    Whole(byte[] value) {
      super(value);
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int bytes = available();
      target.write(buf, pos, bytes);
      pos += bytes;
      return bytes;
    }
  }
}
