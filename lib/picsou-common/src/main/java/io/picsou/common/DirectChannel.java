package io.picsou.common;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Builds gRPC channels that connect directly to a host. gRPC's default resolver rejects host names
 * with underscores, and uses the JVM-wide {@code https.proxyHost}. That proxy is meant for web
 * traffic: Kafka's clients bypass it, and so do links and etcd connections.
 */
public final class DirectChannel {
  private static final String SCHEME = "picsou-direct";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Provider());
  }

  private DirectChannel() {}

  /**
   * Returns a builder for a channel to an address. The channel resolves the host each time it
   * connects.
   */
  public static NettyChannelBuilder builder(HostPort address) {
    return builder(address, address.host());
  }

  /**
   * Returns a builder for a channel that connects to the given host, but asks for the address's
   * name in TLS and HTTP/2. Use it to reach one of several IP addresses of that name.
   */
  public static NettyChannelBuilder builder(HostPort address, String host) {
    try {
      // The rotation of addresses starts at random, because a link creates a new channel for
      // each attempt.
      AtomicInteger lookUps = new AtomicInteger(ThreadLocalRandom.current().nextInt(1 << 16));
      return NettyChannelBuilder.forTarget(new URI(SCHEME, "", "/" + address, null).toASCIIString())
          .setNameResolverArg(DirectResolver.LOOK_UPS, lookUps)
          .setNameResolverArg(DirectResolver.HOST, host);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("not an address: " + address, e);
    }
  }

  private static final class Provider extends NameResolverProvider {
    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return SCHEME.equals(target.getScheme())
          ? new DirectResolver(HostPort.parse(target.getPath().substring(1)), args)
          : null;
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    /** The lowest priority, so that targets without a scheme still use gRPC's own resolver. */
    @Override
    protected int priority() {
      return 0;
    }

    @Override
    public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
      return Set.of(InetSocketAddress.class);
    }
  }
}
