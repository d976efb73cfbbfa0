package io.picsou.common.tls;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One block of a PEM file. Text around the blocks, line endings and line lengths are ignored.
 *
 * @param type as in {@code -----BEGIN TYPE-----}
 * @param body the text between the BEGIN and END lines
 */
record PemBlock(String type, String body) {
  private static final String BEGIN = "-----BEGIN ";
  private static final String END = "-----END ";
  private static final String DASHES = "-----";

  /** Messages show the type. A longer one has lost its dashes, and may contain a private key. */
  private static final int MAX_TYPE_LENGTH = 40;

  /**
   * Returns the blocks of a text in their order.
   *
   * @throws IllegalArgumentException if a block has no end
   */
  static List<PemBlock> parse(String text) {
    List<PemBlock> blocks = new ArrayList<>();
    for (int start = text.indexOf(BEGIN); start >= 0; ) {
      int type = start + BEGIN.length();
      int body = text.indexOf(DASHES, type);
      int end = text.indexOf(END, type);
      if (body < 0 || end < body + DASHES.length()) {
        throw new IllegalArgumentException("a block has no end; copy the whole file again");
      }
      String name = body - type > MAX_TYPE_LENGTH ? "a damaged block" : text.substring(type, body);
      blocks.add(new PemBlock(name, text.substring(body + DASHES.length(), end)));
      start = text.indexOf(BEGIN, end);
    }
    return blocks;
  }

  boolean isCertificate() {
    return type.endsWith("CERTIFICATE");
  }

  boolean isPrivateKey() {
    return type.endsWith("PRIVATE KEY");
  }

  /** Whether a password protects the content, in either of the two forms that OpenSSL writes. */
  boolean isEncrypted() {
    return type.startsWith("ENCRYPTED") || body.contains("ENCRYPTED");
  }

  /**
   * Decodes the content.
   *
   * @throws IllegalArgumentException if it is damaged
   */
  byte[] content() {
    // Lines with a colon are headers.
    String base64 =
        body.lines()
            .filter(line -> line.indexOf(':') < 0)
            .map(line -> line.replaceAll("\\s", ""))
            .collect(Collectors.joining());
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the " + type + " is damaged; copy the file again", e);
    }
  }
}
