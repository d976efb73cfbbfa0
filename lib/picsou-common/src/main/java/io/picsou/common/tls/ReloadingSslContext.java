package io.picsou.common.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * An {@link SslContext} that gives each new connection the current content of the certificate
 * files. Existing connections are not affected. Thread-safe.
 *
 * @param <T> the value that is read from the files
 */
public class ReloadingSslContext<T> extends SslContext {
  private final ReloadingValue<T> files;
  private final Function<T, SslContext> factory;
  private T contextSource;
  private SslContext context;

  /**
   * @param factory creates a new context whenever the files have changed, so that no earlier TLS
   *     session is resumed
   */
  public ReloadingSslContext(ReloadingValue<T> files, Function<T, SslContext> factory) {
    this.files = files;
    this.factory = factory;
    context();
  }

  @SuppressWarnings("ReferenceEquality") // Reloaded files are a new instance.
  private synchronized SslContext context() {
    T current = files.get();
    if (current != contextSource) {
      context = factory.apply(current);
      contextSource = current;
    }
    return context;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return context().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    return context().newEngine(allocator, host, port);
  }

  @Override
  public boolean isClient() {
    return context().isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return context().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // the method is deprecated but abstract in Netty
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return context().applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return context().sessionContext();
  }
}
