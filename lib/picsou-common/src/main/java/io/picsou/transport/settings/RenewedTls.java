package io.picsou.transport.settings;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * TLS in which every connection begins with what files have then. Connections that exist go on.
 * Thread-safe.
 *
 * @param <T> what the files say
 */
public final class RenewedTls<T> extends SslContext {
  private final Renewed<T> files;
  private final Function<T, SslContext> maker;
  private T used;
  private SslContext context;

  /**
   * @param maker called anew when the files have changed, so that no session of before is resumed
   */
  public RenewedTls(Renewed<T> files, Function<T, SslContext> maker) {
    this.files = files;
    this.maker = maker;
    context();
  }

  private synchronized SslContext context() {
    T now = files.get();
    if (now != used) {
      context = maker.apply(now);
      used = now;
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
  @SuppressWarnings("deprecation") // Netty declares it so
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return context().applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return context().sessionContext();
  }
}
