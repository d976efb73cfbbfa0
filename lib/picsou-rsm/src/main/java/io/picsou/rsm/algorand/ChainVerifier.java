package io.picsou.rsm.algorand;

import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;

/** Checks that blocks follow each other, and remembers by which marks to know the chain again. */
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

  /** The round that comes next. */
  long next() {
    return last + 1;
  }

  /** Takes the genesis hash that the node gives. */
  void belongsTo(String found) {
    if (genesis != null && !genesis.equals(found)) {
      throw RsmException.fatal(
          ("Algorand node %s belongs to the network with genesis hash %s, but this log was read"
                      + " from %s.")
                  .formatted(node, found, genesis)
              + REMEDY);
    }
    genesis = found;
  }

  /** Takes the next block. */
  void append(Block block) {
    if (block.round() != next()) {
      throw wrong("holds round " + block.round());
    }
    if (block.certifiedRound() != next()) {
      throw wrong("has a certificate for round " + block.certifiedRound());
    }
    if (block.certified().length > 0 && !Arrays.equals(block.certified(), block.hash())) {
      throw wrong("is not the block that its certificate is for");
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

  private RsmException wrong(String how) {
    return RsmException.fatal(
        ("Algorand node %s returned a wrong block for round %d: it %s. Repair that node, or"
                + " set algorand.endpoint to another one.")
            .formatted(node, next(), how));
  }

  /** The marks of the block that was appended last. */
  Map<String, String> marks() {
    return Map.of(GENESIS_HASH, genesis, BLOCK_HASH, Base64.getEncoder().encodeToString(hash));
  }
}
