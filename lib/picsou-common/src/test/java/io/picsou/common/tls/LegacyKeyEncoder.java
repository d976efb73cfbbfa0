package io.picsou.common.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.util.Base64;
import java.util.stream.Stream;

/** Writes keys as older tools do; the JDK writes PKCS#8 only. */
final class LegacyKeyEncoder {
  private LegacyKeyEncoder() {}

  static String pem(String type, byte[] content) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n";
  }

  /** As {@code openssl genrsa -traditional}. */
  static String pkcs1(PrivateKey key) {
    RSAPrivateCrtKey rsa = (RSAPrivateCrtKey) key;
    byte[][] numbers =
        Stream.of(
                BigInteger.ZERO,
                rsa.getModulus(),
                rsa.getPublicExponent(),
                rsa.getPrivateExponent(),
                rsa.getPrimeP(),
                rsa.getPrimeQ(),
                rsa.getPrimeExponentP(),
                rsa.getPrimeExponentQ(),
                rsa.getCrtCoefficient())
            .map(number -> element(0x02, number.toByteArray()))
            .toArray(byte[][]::new);
    return pem("RSA PRIVATE KEY", element(0x30, numbers));
  }

  /** As {@code openssl ecparam -genkey}, with the curve within the key or only in front of it. */
  static String sec1(PrivateKey key, boolean curveWithin)
      throws GeneralSecurityException, IOException {
    ECPrivateKey ec = (ECPrivateKey) key;
    AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
    parameters.init(ec.getParams());
    byte[] curve = parameters.getEncoded();
    byte[] content =
        element(
            0x30,
            element(0x02, new byte[] {1}),
            element(0x04, fixed(ec.getS(), (ec.getParams().getOrder().bitLength() + 7) / 8)),
            curveWithin ? element(0xa0, curve) : new byte[0]);
    return pem("EC PARAMETERS", curve) + pem("EC PRIVATE KEY", content);
  }

  private static byte[] fixed(BigInteger number, int size) {
    byte[] bytes = number.toByteArray();
    byte[] fixed = new byte[size];
    int taken = Math.min(size, bytes.length);
    System.arraycopy(bytes, bytes.length - taken, fixed, size - taken, taken);
    return fixed;
  }

  private static byte[] element(int tag, byte[]... contents) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    Stream.of(contents).forEach(content::writeBytes);
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(tag);
    int size = content.size();
    if (size >= 0x100) {
      element.writeBytes(new byte[] {(byte) 0x82, (byte) (size >> 8)});
    } else if (size >= 0x80) {
      element.write(0x81);
    }
    element.write(size);
    element.writeBytes(content.toByteArray());
    return element.toByteArray();
  }
}
