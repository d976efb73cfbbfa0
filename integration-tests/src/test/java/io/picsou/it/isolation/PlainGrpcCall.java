package io.picsou.it.isolation;

import com.google.protobuf.StringValue;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** A user's code, which calls a server of its own with plain gRPC, Netty and Protobuf. */
public final class PlainGrpcCall implements Callable<String> {
  static final String ANSWER = "hello from gRPC";

  private static final MethodDescriptor<StringValue, StringValue> ECHO =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(StringValue.getDefaultInstance()),
              ProtoUtils.marshaller(StringValue.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("example/Echo")
          .build();

  @Override
  public String call() throws IOException {
    // This discovers the providers of servers. It is not started, because it would listen on all
    // addresses.
    ServerBuilder.forPort(0).build().shutdownNow();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(service())
            .build()
            .start();
    return echo(
        ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build(),
        server);
  }

  static BindableService service() {
    return () ->
        ServerServiceDefinition.builder("example")
            .addMethod(
                ECHO,
                ServerCalls.asyncUnaryCall((request, response) -> {
                  response.onNext(request);
                  response.onCompleted();
                }))
            .build();
  }

  /** Makes one call, and shuts both ends down. */
  static String echo(ManagedChannel channel, Server server) {
    try {
      CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS);
      return ClientCalls.blockingUnaryCall(channel, ECHO, options, StringValue.of(ANSWER))
          .getValue();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
