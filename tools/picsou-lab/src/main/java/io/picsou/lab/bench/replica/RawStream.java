package io.picsou.lab.bench.replica;

import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import io.picsou.transport.BatchOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * The definition of one gRPC stream of opaque messages, each as large as a full batch. Its
 * connection is configured like a link's, so its throughput is the ceiling for a link's connection.
 */
public final class RawStream {
  /** The setting for the receiver's host:port. */
  public static final String ADDRESS = "address";

  /** The setting for the number of bytes that count as one entry. */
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

  /** Copies a message once at each end, as the transport does with a batch. */
  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new DrainableBytes(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        // readAllBytes() would read into small arrays first, and then join them.
        byte[] value = new byte[stream.available()];
        stream.readNBytes(value, 0, value.length);
        return value;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Lets gRPC write the message in one piece. It copies other streams through a small buffer. */
  private static final class DrainableBytes extends ByteArrayInputStream implements Drainable {
    DrainableBytes(byte[] value) {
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
