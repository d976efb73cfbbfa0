package io.picsou.connect.source.algorand;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Recomputes the field {@code txn} of a header, which commits to the block's transactions, their
 * signatures and their effects.
 *
 * <p>Consensus versions up to 25 hash the whole list, and later ones build a Merkle tree. Either is
 * accepted, because private networks name their own versions, and the two use different hash
 * prefixes. The fields {@code txn256} and {@code txn512} commit to the same data, so they add
 * nothing.
 */
final class TransactionCommitment {
  private static final byte[] NIL = {(byte) 0xc0};
  private static final byte[] TRUE = {(byte) 0xc3};
  private static final byte[] BINARY_OF_32 = {(byte) 0xc4, Hashes.BYTES};

  private TransactionCommitment() {}

  static boolean matches(Block.Header header, List<byte[]> transactions) {
    try {
      return Arrays.equals(header.commitment(), merkleRoot(header, transactions))
          || Arrays.equals(header.commitment(), flat(transactions));
    } catch (IOException notTransactions) {
      return false;
    }
  }

  private static byte[] flat(List<byte[]> transactions) throws IOException {
    List<byte[]> parts = new ArrayList<>();
    parts.add(transactions.isEmpty() ? NIL : MessagePack.arrayHead(transactions.size()));
    parts.addAll(transactions);
    return Hashes.of("PF", parts.toArray(byte[][]::new));
  }

  /** The root of an empty tree is zero, which a header omits. A missing sibling is zero too. */
  private static byte[] merkleRoot(Block.Header header, List<byte[]> transactions)
      throws IOException {
    List<byte[]> level = new ArrayList<>();
    for (byte[] transaction : transactions) {
      level.add(Hashes.of("TL", id(header, transaction), Hashes.of("STIB", transaction)));
    }
    while (level.size() > 1) {
      List<byte[]> parents = new ArrayList<>();
      for (int i = 0; i < level.size(); i += 2) {
        byte[] right = i + 1 < level.size() ? level.get(i + 1) : new byte[Hashes.BYTES];
        parents.add(Hashes.of("MA", level.get(i), right));
      }
      level = parents;
    }
    return level.isEmpty() ? new byte[0] : level.get(0);
  }

  /**
   * Returns the ID of a transaction, which is the hash of what its sender signed. A block omits the
   * genesis hash from each transaction, and replaces the genesis ID with the flag {@code hgi}.
   */
  private static byte[] id(Block.Header header, byte[] transaction) throws IOException {
    Map<String, byte[]> signed = fields(transaction);
    Map<String, byte[]> fields = fields(signed.getOrDefault("txn", NIL));
    if (Arrays.equals(signed.get("hgi"), TRUE)) {
      fields.put("gen", header.genesisId());
    }
    if (header.genesisHash().length > 0) {
      ByteArrayOutputStream hash = new ByteArrayOutputStream();
      hash.writeBytes(BINARY_OF_32);
      hash.writeBytes(header.genesisHash());
      fields.put("gh", hash.toByteArray());
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(MessagePack.mapHead(fields.size()));
    fields.forEach((name, value) -> {
      out.writeBytes(MessagePack.key(name));
      out.writeBytes(value);
    });
    return Hashes.of("TX", out.toByteArray());
  }

  /** Returns the encoded values of a map, sorted by key. */
  private static Map<String, byte[]> fields(byte[] map) throws IOException {
    MessagePack in = new MessagePack(map);
    Map<String, byte[]> fields = new TreeMap<>();
    for (int keys = in.map(); keys > 0; keys--) {
      fields.put(in.text(), in.raw());
    }
    return fields;
  }
}
