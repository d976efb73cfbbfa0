package io.picsou.common.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/**
 * The file that a TLS setting names, or the PEM text that it contains. Every method reads the file
 * again. Errors are a {@link ConfigException} that names the setting, and never shows inline text.
 *
 * @param path null for inline text
 * @param text null for a file
 */
public record TlsSource(String setting, Path path, Password text) {
  /** Far larger than a bundle of all public CA certificates. */
  private static final int MAX_BYTES = 8 << 20;

  private static final String CERTIFICATE_ADVICE = "; it must have BEGIN CERTIFICATE in it";

  /**
   * The message that is signed to check a key pair. It is not empty, because Java's EdDSA fails to
   * verify its own signature of an empty message.
   */
  private static final byte[] PROBE = {1};

  public static TlsSource file(String setting, Path path) {
    return new TlsSource(setting, path, null);
  }

  public static TlsSource inline(String setting, Password text) {
    return new TlsSource(setting, null, text);
  }

  /**
   * Returns the first private key, whatever its form.
   *
   * @param password null if there is none
   * @throws UnrecoverableKeyException if the key is encrypted, and the password is missing or wrong
   */
  public PrivateKey privateKey(char[] password) throws UnrecoverableKeyException {
    List<PemBlock> blocks = blocks(read());
    byte[] curve = null;
    try {
      for (PemBlock block : blocks) {
        if (block.isPrivateKey()) {
          return block.isEncrypted()
              ? PrivateKeyParser.decrypt(block, password)
              : PrivateKeyParser.read(block, curve);
        }
        if (block.type().equals("EC PARAMETERS")) {
          curve = block.content();
        }
      }
    } catch (IllegalArgumentException e) {
      throw invalid("cannot be used: " + e.getMessage());
    }
    throw invalid(
        "has no private key, but "
            + found(blocks)
            + "; it must have BEGIN PRIVATE KEY, BEGIN RSA PRIVATE KEY or BEGIN EC PRIVATE KEY in"
            + " it");
  }

  /**
   * Checks that the key from this source belongs to a certificate.
   *
   * @param origin where the certificate came from, for the error message
   */
  public void requireKeyPair(PrivateKey key, X509Certificate certificate, String origin) {
    if (!isKeyPair(key, certificate.getPublicKey())) {
      throw invalid(
          "is not the key of the first certificate in "
              + origin
              + "; name its own key, and put its certificate in front of the authorities'");
    }
  }

  private static boolean isKeyPair(PrivateKey privateKey, PublicKey publicKey) {
    if (privateKey instanceof RSAKey one && publicKey instanceof RSAKey other) {
      return one.getModulus().equals(other.getModulus());
    }
    String algorithm = privateKey.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA";
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(privateKey);
      signature.update(PROBE);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(PROBE);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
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

  /** Returns the whole content. */
  public byte[] read() {
    if (path == null) {
      return text.value().getBytes(StandardCharsets.UTF_8);
    }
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
        throw invalid("is larger than " + MAX_BYTES + " bytes, so it is no PEM file or store");
      }
      return bytes;
    } catch (IOException e) {
      throw invalid("cannot be read: " + e);
    }
  }

  public ConfigException invalid(String why) {
    return new ConfigException(setting, path == null ? Password.HIDDEN : path, why);
  }
}
