package io.picsou.transport.settings;

import io.netty.handler.ssl.SslContext;
import io.picsou.transport.internal.tls.ReloadingSslContext;
import java.util.function.Function;

/**
 * Gives each new connection the current content of the certificate files.
 *
 * @deprecated Links and etcd clients reload their own certificates. For other connections, use the
 *     {@code AdvancedTlsX509KeyManager} of gRPC.
 */
@Deprecated
public final class RenewedTls<T> extends ReloadingSslContext<T> {
  /** Creates the first context. */
  public RenewedTls(Renewed<T> files, Function<T, SslContext> factory) {
    super(files, factory);
  }
}
