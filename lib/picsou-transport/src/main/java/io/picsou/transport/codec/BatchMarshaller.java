package io.picsou.transport.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.picsou.transport.PicsouLinkGrpc;
import io.picsou.transport.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Reads batches with {@link BatchParser}, and writes them as gRPC does. */
public final class BatchMarshaller implements MethodDescriptor.Marshaller<Wire.Batch> {
  /** The only method of the service, with this marshaller for both requests and responses. */
  public static final MethodDescriptor<Wire.Batch, Wire.Batch> EXCHANGE =
      PicsouLinkGrpc.getExchangeMethod().toBuilder(new BatchMarshaller(), new BatchMarshaller())
          .build();

  private final MethodDescriptor.Marshaller<Wire.Batch> standard =
      ProtoUtils.marshaller(Wire.Batch.getDefaultInstance());

  @Override
  public InputStream stream(Wire.Batch batch) {
    return standard.stream(batch);
  }

  @Override
  public Wire.Batch parse(InputStream stream) {
    try {
      return BatchParser.parse(stream);
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL.withDescription("malformed batch").withCause(e).asRuntimeException();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
