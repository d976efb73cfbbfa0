package io.picsou.rsm.algorand;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * A block as a node stores it. The certificate is not part of the payload, because each node
 * collects its own votes and so has a different certificate for the same block.
 *
 * @param round the block's number
 * @param payload the bytes of the block, without the certificate
 * @param hash the hash of the block's header, by which the next block refers to it
 * @param previous the hash of the previous block; empty for the first block
 * @param certifiedRound the round that the certificate is for
 * @param certified the hash that the certificate is for; empty if it names none, as in a network
 *     without votes
 */
// Instances are never compared with equals.
@SuppressWarnings("ArrayRecordComponent")
record Block(
    long round,
    byte[] payload,
    byte[] hash,
    byte[] previous,
    long certifiedRound,
    byte[] certified) {
  private static final byte[] NONE = {};

  /** The prefix that Algorand hashes before a block's header. */
  private static final byte[] HASH_PREFIX = {'B', 'H'};

  /** Collects the fields, in whatever order they come. */
  private static final class Parser {
    private final byte[] answer;
    private final MessagePack in;
    private long round;
    private byte[] payload;
    private byte[] hash;
    private byte[] previous = NONE;
    private long certifiedRound;
    private byte[] certified = NONE;

    private Parser(byte[] answer) {
      this.answer = answer;
      this.in = new MessagePack(answer);
    }

    private Block read() throws IOException {
      for (int keys = in.map(); keys > 0; keys--) {
        switch (in.text()) {
          case "block" -> readBlock();
          case "cert" -> readCertificate();
          default -> in.skip();
        }
      }
      if (payload == null || !in.isAtEnd()) {
        throw new IOException(payload == null ? "it has no block" : "something follows it");
      }
      return new Block(round, payload, hash, previous, certifiedRound, certified);
    }

    /** The header is the block without its transactions. */
    private void readBlock() throws IOException {
      int start = in.position();
      int keys = in.map();
      int body = in.position();
      int cut = body;
      int resume = body;
      for (int left = keys; left > 0; left--) {
        int key = in.position();
        switch (in.text()) {
          case "rnd" -> round = in.unsignedInteger();
          case "prev" -> previous = in.bytes();
          case "txns" -> {
            in.skip();
            cut = key;
            resume = in.position();
          }
          default -> in.skip();
        }
      }
      payload = Arrays.copyOfRange(answer, start, in.position());
      MessageDigest digest = sha512t256();
      digest.update(HASH_PREFIX);
      digest.update(MessagePack.mapHead(resume > cut ? keys - 1 : keys));
      digest.update(answer, body, cut - body);
      digest.update(answer, resume, in.position() - resume);
      hash = digest.digest();
    }

    private void readCertificate() throws IOException {
      for (int keys = in.map(); keys > 0; keys--) {
        switch (in.text()) {
          case "rnd" -> certifiedRound = in.unsignedInteger();
          case "prop" -> readProposal();
          default -> in.skip();
        }
      }
    }

    private void readProposal() throws IOException {
      for (int keys = in.map(); keys > 0; keys--) {
        if (in.text().equals("dig")) {
          certified = in.bytes();
        } else {
          in.skip();
        }
      }
    }
  }

  /**
   * Parses a node's response.
   *
   * @throws java.io.EOFException if it is truncated
   * @throws IOException if it is not a block
   */
  static Block parse(byte[] answer) throws IOException {
    return new Parser(answer).read();
  }

  private static MessageDigest sha512t256() {
    try {
      return MessageDigest.getInstance("SHA-512/256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-512/256", e);
    }
  }
}
