package io.picsou.cli.log;

import io.picsou.core.proof.CommitProver;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.runner.TextFile;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The signing keys of a cluster's replicas for one epoch. The directory contains {@code
 * cluster.properties} (rsm, epoch, signers) and {@code replica-N.key} (PKCS#8 in Base64). It is for
 * experiments only, because whoever can read it can sign for every replica.
 */
final class KeyDirectory {
  private static final String ALGORITHM = "Ed25519";

  private final Path directory;

  KeyDirectory(Path directory) {
    this.directory = directory;
  }

  /**
   * Generates the keys, and returns the public ones as X.509 in Base64.
   *
   * @param signers the number of replicas that sign each block
   */
  List<String> create(String rsm, long epoch, int replicas, int signers)
      throws IOException, GeneralSecurityException {
    Files.createDirectories(directory);
    Path cluster = Files.createFile(directory.resolve("cluster.properties"));
    List<String> keys = new ArrayList<>();
    for (int replica = 0; replica < replicas; replica++) {
      KeyPair pair = KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
      var owner = PosixFilePermissions.fromString("rw-------");
      Path file = Files.createFile(keyFile(replica), PosixFilePermissions.asFileAttribute(owner));
      Files.writeString(file, base64(pair.getPrivate().getEncoded()) + "\n");
      keys.add(base64(pair.getPublic().getEncoded()));
    }
    Properties properties = new Properties();
    properties.setProperty("rsm", rsm);
    properties.setProperty("epoch", Long.toString(epoch));
    properties.setProperty("signers", Integer.toString(signers));
    try (Writer out = Files.newBufferedWriter(cluster)) {
      properties.store(out, null);
    }
    return keys;
  }

  /**
   * Returns a prover with the keys of the first {@code signers} replicas.
   *
   * @throws InvalidConfigurationException if a file is missing or invalid
   */
  CommitProver prover() {
    Path cluster = directory.resolve("cluster.properties");
    Properties properties = TextFile.properties(cluster);
    String rsm = properties.getProperty("rsm", "").trim();
    if (rsm.isEmpty()) {
      throw invalid(cluster, "rsm is missing; give it the id of the sending cluster");
    }
    long epoch = number(cluster, properties, "epoch", 0);
    long signers = number(cluster, properties, "signers", 1);
    Map<Integer, PrivateKey> keys = new TreeMap<>();
    for (int i = 0; i < signers; i++) {
      keys.put(i, key(keyFile(i)));
    }
    return new CommitProver(rsm, epoch, keys);
  }

  private static long number(Path file, Properties properties, String name, long least) {
    String text = properties.getProperty(name, "").trim();
    if (!text.matches("\\d{1,18}") || Long.parseLong(text) < least) {
      throw invalid(file, name + " is '" + text + "'; give it a number of at least " + least);
    }
    return Long.parseLong(text);
  }

  private static PrivateKey key(Path file) {
    try {
      byte[] encoded = Base64.getDecoder().decode(TextFile.read(file).trim());
      return KeyFactory.getInstance(ALGORITHM).generatePrivate(new PKCS8EncodedKeySpec(encoded));
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      throw invalid(
          file,
          "this is not an Ed25519 key in PKCS#8 and Base64; generate new keys with 'log"
              + " keygen'");
    }
  }

  private static InvalidConfigurationException invalid(Path file, String problem) {
    return new InvalidConfigurationException(List.of(file + ": " + problem));
  }

  private Path keyFile(int replica) {
    return directory.resolve("replica-" + replica + ".key");
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
