package io.picsou.transport.settings;

import io.picsou.transport.internal.tls.ReloadingValue;
import java.util.List;
import java.util.function.Supplier;

/**
 * A value that is read from PEM files, and reloaded when they change.
 *
 * @deprecated Links and etcd clients reload their own certificates. For other connections, use the
 *     {@code AdvancedTlsX509KeyManager} of gRPC.
 */
@Deprecated
public final class Renewed<T> extends ReloadingValue<T> {
  /** Reads the files for the first time. */
  public Renewed(List<PemFile> files, Supplier<T> reader) {
    super(files, reader);
  }
}
