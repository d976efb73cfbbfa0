package io.picsou.it.isolation;

import io.grpc.Server;
import io.picsou.common.tls.StoreSettings;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.TlsFiles;
import io.picsou.transport.grpc.GrpcFactory;
import io.picsou.transport.handshake.TlsContexts;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** A call over the kind of channel and server that a link with TLS has. */
public record TlsCall(Path certificate, Path key, String address) implements Callable<String> {
  @Override
  public String call() {
    TlsContexts tls =
        new TlsContexts(new TlsFiles(certificate, key, certificate, StoreSettings.NONE));
    ConnectionOptions options = ConnectionOptions.defaults();
    Server server =
        GrpcFactory.serve(PlainGrpcCall.service(), address, "test", options, tls.server(), null);
    return PlainGrpcCall.echo(GrpcFactory.channel(address, options, tls.client()), server);
  }
}
