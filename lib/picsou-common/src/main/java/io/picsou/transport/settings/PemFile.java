package io.picsou.transport.settings;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;

/**
 * A PEM file that a setting names. It may hold both a certificate and its key. Every method reads
 * the file again, and reports errors as a {@link ConfigException} that names the setting and the
 * file.
 *
 * @param setting the name of the setting, for error messages
 */
public record PemFile(String setting, Path path) {
  /** Far larger than a bundle of all public CA certificates. */
  private static final int MAX_BYTES = 8 << 20;

  private static final String CERTIFICATE_ADVICE =
      "; name the file that has BEGIN CERTIFICATE in it";

  /** Returns the first private key, whatever its form. */
  public PrivateKey privateKey() {
    List<PemBlock> blocks = blocks(read());
    byte[] curve = null;
    for (PemBlock block : blocks) {
      if (block.isPrivateKey()) {
        return privateKey(block, curve);
      }
      if (block.type().equals("EC PARAMETERS")) {
        curve = block.content();
      }
    }
    throw invalid(
        "has no private key, but "
            + found(blocks)
            + "; name the file that has BEGIN PRIVATE KEY, BEGIN RSA PRIVATE KEY or BEGIN EC"
            + " PRIVATE KEY in it");
  }

  private PrivateKey privateKey(PemBlock block, byte[] curve) {
    if (block.isEncrypted()) {
      throw invalid(
          "has a private key with a password; write a copy without one by openssl pkey -in "
              + path.getFileName()
              + " -out NEW-FILE, and name that");
    }
    try {
      return PrivateKeyParser.read(block, curve);
    } catch (IllegalArgumentException e) {
      throw invalid("cannot be used: " + e.getMessage());
    }
  }

  /** Returns all certificates in their order, at least one. */
  public X509Certificate[] certificates() {
    byte[] bytes = read();
    List<PemBlock> blocks = blocks(bytes);
    List<Certificate> certificates = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      if (blocks.isEmpty()) {
        // The file may be in binary DER format.
        certificates.addAll(factory.generateCertificates(new ByteArrayInputStream(bytes)));
      }
      for (PemBlock block : blocks) {
        if (block.isCertificate()) {
          certificates.add(factory.generateCertificate(new ByteArrayInputStream(block.content())));
        } else if (block.type().equals("PKCS7")) {
          certificates.addAll(
              factory.generateCertificates(new ByteArrayInputStream(block.content())));
        }
      }
    } catch (CertificateException | IllegalArgumentException e) {
      throw invalid("has no certificate that can be read: " + e.getMessage() + CERTIFICATE_ADVICE);
    }
    if (certificates.isEmpty()) {
      throw invalid("has no certificate, but " + found(blocks) + CERTIFICATE_ADVICE);
    }
    return certificates.toArray(X509Certificate[]::new);
  }

  private List<PemBlock> blocks(byte[] bytes) {
    try {
      return PemBlock.parse(new String(bytes, StandardCharsets.ISO_8859_1));
    } catch (IllegalArgumentException e) {
      throw invalid("cannot be used: " + e.getMessage());
    }
  }

  private static String found(List<PemBlock> blocks) {
    return blocks.isEmpty()
        ? "no PEM text at all"
        : blocks.stream().map(PemBlock::type).distinct().limit(5).collect(Collectors.joining(", "));
  }

  /** Returns the current content, for detecting changes. It is empty if the file cannot be read. */
  public ByteBuffer content() {
    try {
      return ByteBuffer.wrap(read());
    } catch (ConfigException e) {
      return ByteBuffer.allocate(0);
    }
  }

  private byte[] read() {
    if (Files.isDirectory(path)) {
      throw invalid("is a directory; name the file in it");
    }
    if (!Files.isReadable(path)) {
      throw invalid(
          "there is no readable file; correct the path, or let the user of this process read it");
    }
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw invalid("is larger than " + MAX_BYTES + " bytes, so it is not a PEM file");
      }
      return bytes;
    } catch (IOException e) {
      throw invalid("cannot be read: " + e);
    }
  }

  ConfigException invalid(String why) {
    return new ConfigException(setting, path, why);
  }
}
