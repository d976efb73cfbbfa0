package io.picsou.common.isolation;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;

/**
 * Selects the TLS implementation of gRPC connections. Netty uses OpenSSL if it finds
 * netty-tcnative, whose version must match Netty's, and whose native library only one Netty can
 * load. So the copy on a worker's class path must not be used. Thread-safe.
 */
public final class GrpcTls {
  private static final boolean TCNATIVE_IS_FOREIGN =
      isForeign("io.netty.internal.tcnative.SSLContext");

  private GrpcTls() {}

  /**
   * Configures a builder for gRPC. The context uses the JDK's TLS, unless a user has installed
   * netty-tcnative beside Netty.
   */
  public static SslContextBuilder configure(SslContextBuilder builder) {
    return TCNATIVE_IS_FOREIGN
        ? GrpcSslContexts.configure(builder, SslProvider.JDK)
        : GrpcSslContexts.configure(builder);
  }

  /** Returns whether Netty would get this class from another class loader than its own. */
  @SuppressWarnings("ReferenceEquality") // Class loaders have only an identity.
  private static boolean isForeign(String name) {
    ClassLoader netty = SslContextBuilder.class.getClassLoader();
    try {
      return Class.forName(name, false, netty).getClassLoader() != netty;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }
}
