package io.picsou.transport;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.netty.handler.ssl.SslContext;
import io.picsou.transport.internal.grpc.GrpcFactory;
import java.io.UncheckedIOException;

/**
 * Creates gRPC channels and servers with the same tuning as those of a link. Thread-safe.
 *
 * @deprecated The tuning is an implementation detail of links. Use the builders of gRPC.
 */
@Deprecated
public final class Grpc {
  /** How many bytes a stream may buffer before it reports that it is not ready for more. */
  public static final int READY_BYTES = GrpcFactory.READY_BYTES;

  private Grpc() {}

  /**
   * Creates a channel to host:port, which connects when it is first used. The caller must shut it
   * down.
   *
   * @param tls null for plaintext
   * @throws IllegalArgumentException if the address is malformed
   */
  public static ManagedChannel channel(String address, ConnectionOptions options, SslContext tls) {
    return GrpcFactory.channel(address, options, tls);
  }

  /**
   * Starts a server that accepts one call at a time on each connection. The caller must shut it
   * down.
   *
   * @param owner names the user of the address in log and error messages
   * @param tls null for plaintext
   * @throws IllegalArgumentException if the address is malformed
   * @throws UncheckedIOException if the address cannot be bound
   */
  public static Server serve(
      BindableService service,
      String address,
      String owner,
      ConnectionOptions options,
      SslContext tls) {
    return GrpcFactory.serve(service, address, owner, options, tls, null);
  }
}
