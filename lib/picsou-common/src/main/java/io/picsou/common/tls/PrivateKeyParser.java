package io.picsou.common.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Parses private keys in the common PEM formats. Java reads only PKCS#8, so keys in the older
 * formats PKCS#1 (RSA) and SEC1 (EC) are wrapped in a PKCS#8 structure that names their algorithm.
 */
final class PrivateKeyParser {
  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  private static final int SEQUENCE = 0x30;
  private static final int OCTETS = 0x04;

  /** The tag of an EC key's own parameters, {@code [0]}. */
  private static final int PARAMETERS = 0xa0;

  private static final byte[] VERSION = HexFormat.of().parseHex("020100");

  /** OID 1.2.840.113549.1.1.1 with its parameter NULL. */
  private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");

  /** OID 1.2.840.10045.2.1; the curve follows. */
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

  private PrivateKeyParser() {}

  /**
   * Parses a key.
   *
   * @param curve the content of the file's EC PARAMETERS block, or null if it has none
   * @throws IllegalArgumentException if the key cannot be used
   */
  static PrivateKey read(PemBlock block, byte[] curve) {
    return switch (block.type()) {
      case "PRIVATE KEY" -> key(block.content());
      case "RSA PRIVATE KEY" -> key(wrap(RSA, block.content()));
      case "EC PRIVATE KEY" -> {
        byte[] content = block.content();
        yield key(wrap(concat(EC, curve(content, curve)), content));
      }
      default ->
          throw new IllegalArgumentException(
              "TLS cannot use its " + block.type() + "; take an RSA, EC or Ed25519 key");
    };
  }

  /**
   * Parses an encrypted PKCS#8 key.
   *
   * @throws UnrecoverableKeyException if the password is null or wrong
   * @throws IllegalArgumentException if the key cannot be used
   */
  static PrivateKey decrypt(PemBlock block, char[] password) throws UnrecoverableKeyException {
    if (password == null) {
      throw new UnrecoverableKeyException("the password is missing");
    }
    try {
      EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(block.content());
      // For PBES2, which is OpenSSL's default, older JDKs name the cipher only in the parameters.
      String algorithm =
          info.getAlgName().startsWith("PBEWith")
              ? info.getAlgName()
              : String.valueOf(info.getAlgParameters());
      Cipher cipher = Cipher.getInstance(algorithm);
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password)),
          info.getAlgParameters());
      return key(info.getKeySpec(cipher).getEncoded());
    } catch (InvalidKeySpecException e) {
      throw new UnrecoverableKeyException("the password is wrong");
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "Java cannot decrypt its private key; convert it with openssl pkcs8 -topk8 -v2 aes256",
          e);
    }
  }

  private static PrivateKey key(byte[] pkcs8) {
    for (String algorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      } catch (GeneralSecurityException e) {
        // The key is for another algorithm.
      }
    }
    throw new IllegalArgumentException(
        "Java cannot use its private key; take an RSA, Ed25519 or EC key, EC with the named curve"
            + " P-256, P-384 or P-521");
  }

  private static byte[] wrap(byte[] algorithm, byte[] key) {
    return element(SEQUENCE, concat(VERSION, element(SEQUENCE, algorithm), element(OCTETS, key)));
  }

  /**
   * Returns the curve of an EC key, from the key itself or else from the parameters that precede it
   * in the file.
   */
  private static byte[] curve(byte[] key, byte[] before) {
    try {
      ByteBuffer fields = content(ByteBuffer.wrap(key));
      content(fields); // its version
      content(fields); // the secret
      if (fields.hasRemaining() && (fields.get(fields.position()) & 0xff) == PARAMETERS) {
        ByteBuffer curve = content(fields);
        byte[] bytes = new byte[curve.remaining()];
        curve.get(bytes);
        return bytes;
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("its EC PRIVATE KEY is damaged; copy the file again", e);
    }
    if (before == null) {
      throw new IllegalArgumentException(
          "its EC PRIVATE KEY does not name its curve; write a copy by openssl pkcs8 -topk8 -nocrypt");
    }
    return before;
  }

  /** Steps over the next DER element and returns its content. */
  private static ByteBuffer content(ByteBuffer from) {
    from.get();
    int length = from.get() & 0xff;
    if (length > 0x80) {
      int bytes = length - 0x80;
      length = 0;
      for (int i = 0; i < bytes; i++) {
        length = (length << 8) | (from.get() & 0xff);
      }
    }
    ByteBuffer content = from.slice(from.position(), length);
    from.position(from.position() + length);
    return content;
  }

  private static byte[] element(int tag, byte[] content) {
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(tag);
    if (content.length < 0x80) {
      element.write(content.length);
    } else {
      byte[] length = BigInteger.valueOf(content.length).toByteArray();
      int sign = length[0] == 0 ? 1 : 0;
      element.write(0x80 + length.length - sign);
      element.write(length, sign, length.length - sign);
    }
    element.writeBytes(content);
    return element.toByteArray();
  }

  private static byte[] concat(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }
}
