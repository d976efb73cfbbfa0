package io.picsou.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The value of {@code picsou.secret} for all links of this JVM's containers. Java has no API that
 * creates a certificate, so the JDK's keytool does.
 */
final class LinkSecret {
  static final String VARIABLE = "PICSOU_SECRET";

  /** The value by which a connector refers to the secret. */
  static final String REFERENCE = "${env:" + VARIABLE + "}";

  private static final String ALIAS = "picsou";
  private static final String PASSWORD = "temporary";
  private static final long TIMEOUT_SECONDS = 60;

  private static String secret;

  private LinkSecret() {}

  /** Returns the secret as one line of PEM text. */
  static synchronized String get() {
    if (secret == null) {
      try {
        secret = generate();
      } catch (IOException | GeneralSecurityException e) {
        throw new IllegalStateException("Cannot create the link's secret with keytool", e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }
    return secret;
  }

  private static String generate()
      throws IOException, GeneralSecurityException, InterruptedException {
    Path directory = Files.createTempDirectory("picsou-secret");
    Path file = directory.resolve("store.p12");
    try {
      createStore(file);
      KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
      return pem("PRIVATE KEY", store.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded())
          + pem("CERTIFICATE", store.getCertificate(ALIAS).getEncoded());
    } finally {
      Files.deleteIfExists(file);
      Files.delete(directory);
    }
  }

  private static void createStore(Path file) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
    command.addAll(List.of("-alias", ALIAS, "-dname", "CN=" + ALIAS));
    command.addAll(List.of("-keystore", file.toString(), "-storepass", PASSWORD));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      if (!keytool.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("it has not ended within " + TIMEOUT_SECONDS + " s");
      }
      if (keytool.exitValue() != 0) {
        throw new IOException(new String(keytool.getInputStream().readAllBytes(), UTF_8));
      }
    } finally {
      keytool.destroyForcibly();
    }
  }

  private static String pem(String type, byte[] content) {
    return "-----BEGIN %s-----%s-----END %1$s-----"
        .formatted(type, Base64.getEncoder().encodeToString(content));
  }
}
