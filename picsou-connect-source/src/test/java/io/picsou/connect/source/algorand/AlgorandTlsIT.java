package io.picsou.connect.source.algorand;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads from a node that uses TLS with a private certificate authority. */
class AlgorandTlsIT {
  private static final int LAST = 3;

  @TempDir private Path directory;

  @Test
  void trustsOnlyTheConfiguredAuthority() throws Exception {
    X509Bundle bundle =
        new CertificateBuilder()
            .subject("CN=algod")
            .addSanIpAddress("127.0.0.1")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(bundle.toKeyManagerFactory().getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    try (FakeAlgod node = FakeAlgod.start(server, MadeChain.of(1, LAST).answers(), LAST)) {
      Map<String, String> settings = new HashMap<>(node.settings());
      settings.put("algorand.unreachable.timeout.ms", "100");
      assertThatThrownBy(() -> read(settings))
          .isInstanceOf(RsmException.class)
          .hasMessageContainingAll("certification path", "algorand.ssl.ca.path");

      Path authority = directory.resolve("ca.pem");
      Files.writeString(authority, bundle.getCertificatePEM());
      settings.put("algorand.ssl.ca.path", authority.toString());
      settings.remove("algorand.unreachable.timeout.ms");
      assertThat(read(settings)).isEqualTo(LAST);

      X509Bundle other =
          new CertificateBuilder()
              .subject("CN=o")
              .setIsCertificateAuthority(true)
              .buildSelfSigned();
      Files.writeString(authority, other.getCertificatePEM());
      try (CommittedLogReader reader = new AlgorandLog().open(settings, LogPosition.START)) {
        assertThat(reader.read(100_000, Duration.ofSeconds(1))).isNull();
        Files.writeString(authority, bundle.getCertificatePEM());
        assertThat(last(reader)).isEqualTo(LAST);
      }
    }
  }

  /** Returns the last entry that can be read before a timeout. */
  private static long read(Map<String, String> settings) throws InterruptedException {
    try (CommittedLogReader reader = new AlgorandLog().open(settings, LogPosition.START)) {
      return last(reader);
    }
  }

  private static long last(CommittedLogReader reader) throws InterruptedException {
    long last = 0;
    for (int silent = 0; last < LAST && silent < 60; ) {
      var run = reader.read(100_000, Duration.ofSeconds(1));
      silent = run == null ? silent + 1 : 0;
      last = run == null ? last : run.last();
    }
    return last;
  }
}
