package io.picsou.connect.source.algorand;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A block as a node stores it. The certificate is not part of the payload, because each node
 * collects its own votes and so has a different certificate for the same block.
 *
 * @param round the block's number
 * @param payload the bytes of the block, without the certificate
 * @param hash the hash of the block's header, by which the next block refers to it
 * @param transactions the encoding of each transaction, with its signature and its effects
 */
// Instances are never compared with equals.
@SuppressWarnings("ArrayRecordComponent")
record Block(
    long round,
    byte[] payload,
    byte[] hash,
    Header header,
    List<byte[]> transactions,
    Certificate certificate) {
  private static final byte[] NONE = {};
  private static final String TRANSACTIONS = "txns";

  /**
   * The fields of a header that are verified. An array is empty if the header lacks its field.
   *
   * @param previous the hash of the previous block
   * @param commitment the hash that commits to the transactions
   * @param genesisId the network's name, still encoded in MessagePack
   * @param timestamp the block's time in seconds, or 0 if it is not positive
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Header(
      byte[] previous, byte[] commitment, byte[] genesisId, byte[] genesisHash, long timestamp) {}

  /**
   * What the votes of a certificate are for.
   *
   * @param step the step of the agreement protocol
   * @param digest the hash of a block
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Certificate(long round, long step, byte[] digest) {
    /** A network in development mode has no votes, and its certificates name no block. */
    boolean isEmpty() {
      return digest.length == 0;
    }
  }

  /** Returns whether the header commits to exactly these transactions. */
  boolean matchesCommitment() {
    return TransactionCommitment.matches(header, transactions);
  }

  /**
   * Parses a node's response.
   *
   * @throws java.io.EOFException if it is truncated
   * @throws IOException if it is not a block
   */
  static Block parse(byte[] answer) throws IOException {
    MessagePack in = new MessagePack(answer);
    byte[] payload = null;
    Certificate certificate = new Certificate(0, 0, NONE);
    for (int keys = in.map(); keys > 0; keys--) {
      switch (in.text()) {
        case "block" -> payload = in.raw();
        case "cert" -> certificate = readCertificate(in);
        default -> in.skip();
      }
    }
    if (payload == null || !in.isAtEnd()) {
      throw new IOException(payload == null ? "it has no block" : "something follows it");
    }
    return readBlock(payload, certificate);
  }

  /**
   * The header is the block without its transactions. The bytes that neither the header's hash nor
   * its commitment covers must be in canonical form, so that a header has only one payload.
   */
  private static Block readBlock(byte[] payload, Certificate certificate) throws IOException {
    MessagePack in = new MessagePack(payload);
    int keys = in.map();
    requireCanonical(Arrays.equals(in.since(0), MessagePack.mapHead(keys)));
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    List<byte[]> transactions = List.of();
    String before = "";
    long round = 0;
    long timestamp = 0;
    byte[] previous = NONE;
    byte[] commitment = NONE;
    byte[] genesisId = NONE;
    byte[] genesisHash = NONE;
    for (int left = keys; left > 0; left--) {
      int start = in.position();
      String key = in.text();
      requireCanonical(key.compareTo(before) > 0);
      before = key;
      switch (key) {
        case "rnd" -> round = in.unsignedInteger();
        case "ts" -> timestamp = readTimestamp(in);
        case "prev" -> previous = in.bytes();
        case "txn" -> commitment = in.bytes();
        case "gen" -> genesisId = in.raw();
        case "gh" -> genesisHash = in.bytes();
        case TRANSACTIONS -> transactions = readTransactions(in, start);
        default -> in.skip();
      }
      if (!key.equals(TRANSACTIONS)) {
        fields.writeBytes(in.since(start));
      }
    }
    byte[] head = MessagePack.mapHead(transactions.isEmpty() ? keys : keys - 1);
    byte[] hash = Hashes.of("BH", head, fields.toByteArray());
    Header header = new Header(previous, commitment, genesisId, genesisHash, timestamp);
    return new Block(round, payload, hash, header, transactions, certificate);
  }

  private static long readTimestamp(MessagePack in) throws IOException {
    if (in.isAtUnsignedInteger()) {
      return in.unsignedInteger();
    }
    in.skip();
    return 0;
  }

  private static List<byte[]> readTransactions(MessagePack in, int key) throws IOException {
    requireCanonical(Arrays.equals(in.since(key), MessagePack.key(TRANSACTIONS)));
    int start = in.position();
    int count = in.array();
    requireCanonical(count > 0 && Arrays.equals(in.since(start), MessagePack.arrayHead(count)));
    List<byte[]> transactions = new ArrayList<>();
    while (transactions.size() < count) {
      transactions.add(in.raw());
    }
    return transactions;
  }

  private static void requireCanonical(boolean canonical) throws IOException {
    if (!canonical) {
      throw new IOException("its fields or transactions are not in Algorand's canonical encoding");
    }
  }

  private static Certificate readCertificate(MessagePack in) throws IOException {
    long round = 0;
    long step = 0;
    byte[] digest = NONE;
    for (int keys = in.map(); keys > 0; keys--) {
      switch (in.text()) {
        case "rnd" -> round = in.unsignedInteger();
        case "step" -> step = in.unsignedInteger();
        case "prop" -> digest = readProposal(in);
        default -> in.skip();
      }
    }
    return new Certificate(round, step, digest);
  }

  private static byte[] readProposal(MessagePack in) throws IOException {
    byte[] digest = NONE;
    for (int keys = in.map(); keys > 0; keys--) {
      if (in.text().equals("dig")) {
        digest = in.bytes();
      } else {
        in.skip();
      }
    }
    return digest;
  }
}
