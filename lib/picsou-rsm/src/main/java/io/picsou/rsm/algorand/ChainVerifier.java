package io.picsou.rsm.algorand;

import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;

/**
 * Verifies that each block follows the previous one. It tracks the hashes by which a restarted
 * reader recognizes the same chain.
 */
final class ChainVerifier {
  static final String GENESIS_HASH = "genesis_hash";
  static final String BLOCK_HASH = "block_hash";

  private static final String REMEDY =
      " The address now belongs to another network, or the network was recreated. Set"
          + " algorand.endpoint to a node of the old network, or start a new log with another"
          + " rsm.id.";

  private final String node;
  private String genesis;
  private long last;

  /** The hash of the last block; null if it is not known. */
  private byte[] hash;

  ChainVerifier(String node, long last, LogPosition after) {
    this.node = node;
    this.last = last;
    this.genesis = after.marks().get(GENESIS_HASH);
    String text = after.marks().get(BLOCK_HASH);
    this.hash = text == null ? null : Base64.getDecoder().decode(text);
  }

  /** Returns the next expected round. */
  long next() {
    return last + 1;
  }

  /** Checks the node's genesis hash against the known one, or adopts it if none is known. */
  void verifyGenesis(String found) {
    if (genesis != null && !genesis.equals(found)) {
      throw RsmException.fatal(
          ("Algorand node %s belongs to the network with genesis hash %s, but this log was read"
                      + " from %s.")
                  .formatted(node, found, genesis)
              + REMEDY);
    }
    genesis = found;
  }

  /**
   * Verifies the next block against its certificate and the previous block, and advances the chain.
   */
  void append(Block block) {
    if (block.round() != next()) {
      throw invalidBlock("holds round " + block.round());
    }
    if (block.certifiedRound() != next()) {
      throw invalidBlock("has a certificate for round " + block.certifiedRound());
    }
    if (block.certified().length > 0 && !Arrays.equals(block.certified(), block.hash())) {
      throw invalidBlock("is not the block that its certificate is for");
    }
    if (hash != null && !Arrays.equals(hash, block.previous())) {
      throw RsmException.fatal(
          "Round %d of Algorand node %s does not follow round %d as it was read before."
                  .formatted(next(), node, last)
              + REMEDY);
    }
    hash = block.hash();
    last = block.round();
  }

  private RsmException invalidBlock(String how) {
    return RsmException.fatal(
        ("Algorand node %s returned a wrong block for round %d: it %s. Repair that node, or"
                + " set algorand.endpoint to another one.")
            .formatted(node, next(), how));
  }

  /** Returns the offset metadata of the block that was appended last. */
  Map<String, String> marks() {
    return Map.of(GENESIS_HASH, genesis, BLOCK_HASH, Base64.getEncoder().encodeToString(hash));
  }
}
