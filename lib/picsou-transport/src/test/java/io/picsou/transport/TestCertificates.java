package io.picsou.transport;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import io.picsou.common.tls.PemFile;
import io.picsou.common.tls.StoreSettings;
import io.picsou.transport.handshake.PeerCertificate;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A test certificate authority that issues certificates as PEM files. */
public final class TestCertificates {
  private static final Duration DAY = Duration.ofDays(1);

  private final Path directory;
  private final Algorithm algorithm;
  private final X509Bundle authority;
  private final Instant now = Instant.now();
  private final Path authorities;
  private int count;

  public TestCertificates(Path directory, String name) throws Exception {
    this(directory, name, Algorithm.ecp256);
  }

  /** Creates an authority that uses one algorithm for all keys. */
  TestCertificates(Path directory, String name, Algorithm algorithm) throws Exception {
    this.algorithm = algorithm;
    this.directory = Files.createDirectories(directory.resolve(name));
    this.authority =
        new CertificateBuilder()
            .subject("CN=" + name)
            .setIsCertificateAuthority(true)
            .algorithm(algorithm)
            .buildSelfSigned();
    this.authorities = write("ca.pem", authority.getCertificatePEM());
  }

  /** Creates a value for {@code picsou.secret}, on one line. */
  public static String secret() {
    return secret(new CertificateBuilder());
  }

  static String secret(CertificateBuilder builder) {
    try {
      X509Bundle bundle =
          builder.subject("CN=picsou").setIsCertificateAuthority(true).buildSelfSigned();
      return (bundle.getPrivateKeyPEM() + bundle.getCertificatePEM()).replaceAll("\\R", "");
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Issues a certificate for a replica, valid for a day. */
  public TlsFiles of(String cluster, int replica) throws Exception {
    return issue(PeerCertificate.name(cluster, replica), now.plus(DAY));
  }

  TlsFiles expired(String cluster, int replica) throws Exception {
    return issue(PeerCertificate.name(cluster, replica), now.minusSeconds(60));
  }

  TlsFiles withUri(String uri) throws Exception {
    return issue(uri, now.plus(DAY));
  }

  private TlsFiles issue(String uri, Instant end) throws Exception {
    X509Bundle bundle =
        new CertificateBuilder()
            .subject("CN=replica")
            .addSanUriName(uri)
            .algorithm(algorithm)
            .notBefore(now.minus(DAY))
            .notAfter(end)
            .buildIssuedBy(authority);
    int number = ++count;
    return new TlsFiles(
        write(number + "-cert.pem", bundle.getCertificatePathPEM()),
        write(number + "-key.pem", bundle.getPrivateKeyPEM()),
        authorities,
        StoreSettings.NONE);
  }

  /**
   * Converts PEM files to the settings of a key store and a trust store.
   *
   * @param type the type of both stores; PEM is given inline, on one line
   */
  static Map<String, String> stores(TlsFiles files, String type) throws Exception {
    Map<String, String> settings = new HashMap<>();
    settings.put("picsou.ssl.keystore.type", type);
    settings.put("picsou.ssl.truststore.type", type);
    if (type.equals("PEM")) {
      settings.put("picsou.ssl.keystore.key", oneLine(files.key()));
      settings.put("picsou.ssl.keystore.certificate.chain", oneLine(files.certificate()));
      settings.put("picsou.ssl.truststore.certificates", oneLine(files.authorities()));
      return settings;
    }
    char[] password = "sesame".toCharArray();
    for (String name : List.of("keystore", "truststore")) {
      KeyStore store = KeyStore.getInstance(type);
      store.load(null, null);
      if (name.equals("keystore")) {
        store.setKeyEntry(
            "own",
            new PemFile(name, files.key()).privateKey(),
            password,
            new PemFile(name, files.certificate()).certificates());
      } else {
        store.setCertificateEntry("ca", new PemFile(name, files.authorities()).certificates()[0]);
      }
      Path file = Path.of(files.certificate() + "." + name);
      try (OutputStream out = Files.newOutputStream(file)) {
        store.store(out, password);
      }
      settings.put("picsou.ssl." + name + ".location", file.toString());
      settings.put("picsou.ssl." + name + ".password", "sesame");
    }
    return settings;
  }

  private static String oneLine(Path file) throws IOException {
    return String.join(" ", Files.readAllLines(file));
  }

  private Path write(String name, String pem) {
    try {
      return Files.writeString(directory.resolve(name), pem);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
