package io.picsou.connect.source.algorand;

import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Verifies each block, and that it follows the previous one. It tracks the hashes by which the same
 * chain is recognized after a restart of the reader or the node.
 *
 * <p>A block must continue the hash chain of the same network, and its transactions must match the
 * commitment in its header. Its certificate must name its round and hash, unless the network is in
 * development mode and has empty certificates. Its encoding must be canonical, so that one header
 * has exactly one payload. The votes are not verified, because the voters' stakes and keys are in
 * the node's ledger and not in its blocks.
 *
 * <p>A restarted reader may notice a recreated network only when that network reaches its round,
 * but it never delivers one of its blocks.
 */
final class ChainVerifier {
  static final String GENESIS_HASH = "genesis_hash";
  static final String BLOCK_HASH = "block_hash";

  private static final String REMEDY =
      " The address now belongs to another network, or the network was recreated. Set"
          + " algorand.endpoint to a node of the old network, or start a new log with another"
          + " rsm.id.";

  /** The step of Algorand's agreement whose votes commit a block. */
  private static final int CERT_STEP = 2;

  /** How many hashes are kept. */
  private static final int MAX_KNOWN = 1024;

  private final String node;
  private String genesis;
  private long last;

  /** The hashes of the oldest known block and of the latest ones, by round. */
  private final TreeMap<Long, byte[]> known = new TreeMap<>();

  /** The timestamp of the last block, or 0 if it is not known. */
  private long timestamp;

  /** Whether the network is known to vote on its blocks. */
  private boolean certified;

  /** Whether the block before the reader's start has been requested. */
  private boolean resumed;

  /**
   * Whether the node has just returned the last block, so that its older blocks are of this chain.
   */
  private boolean confirmed;

  ChainVerifier(String node, long last, LogPosition after) {
    this.node = node;
    this.last = last;
    this.genesis = after.marks().get(GENESIS_HASH);
    String hash = after.marks().get(BLOCK_HASH);
    if (hash != null) {
      known.put(last, Base64.getDecoder().decode(hash));
    }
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

  /** Returns whether a node at a round lacks blocks that have been read. */
  boolean isAheadOf(long newest) {
    return newest < last && known.containsKey(last);
  }

  /**
   * Returns the earlier rounds to pass to {@link #compare}, in order. A network that is recreated
   * from the same genesis file has the same genesis hash, so only its blocks reveal it. The next
   * block does that by itself, if the node has one.
   *
   * @param newest the node's current round
   */
  List<Long> roundsToCompare(long newest) {
    Set<Long> rounds = new LinkedHashSet<>();
    confirmed = false;
    if (newest >= last && !resumed) {
      resumed = true;
      rounds.addAll(List.of(last, Math.min(1, last)));
    } else if (newest <= last && !known.isEmpty()) {
      rounds.addAll(List.of(newest, Math.min(newest, known.firstKey())));
    }
    rounds.remove(0L);
    return List.copyOf(rounds);
  }

  /** Fails if a block of an earlier round shows that the node has another chain. */
  void compare(long round, Block block) {
    if (block.round() != round || defect(block) != null) {
      return;
    }
    byte[] hash = known.get(round);
    // Timestamps never decrease along a chain.
    boolean tooNew = timestamp > 0 && block.header().timestamp() > timestamp;
    if (tooNew || (hash != null && !Arrays.equals(hash, block.hash()))) {
      throw RsmException.fatal(
          "Round %s of Algorand node %s is not part of the chain that was read up to round %s."
                  .formatted(round, node, last)
              + REMEDY);
    }
    if (round == last) {
      remember(block);
      confirmed = true;
    } else if (confirmed && round < known.firstKey()) {
      known.put(round, block.hash());
    }
  }

  /** Verifies the next block, and advances the chain. */
  void append(Block block) {
    if (block.round() != next()) {
      throw invalidBlock("holds round " + block.round());
    }
    String defect = defect(block);
    if (defect != null) {
      throw invalidBlock(defect);
    }
    byte[] previous = known.get(last);
    if (previous != null && !Arrays.equals(previous, block.header().previous())) {
      throw RsmException.fatal(
          "Round %s of Algorand node %s does not follow round %s as it was read before."
                  .formatted(next(), node, last)
              + REMEDY);
    }
    if (certified && block.certificate().isEmpty()) {
      throw invalidBlock("has an empty certificate, unlike the blocks before it");
    }
    if (block.header().genesisHash().length > 0) {
      verifyGenesis(Base64.getEncoder().encodeToString(block.header().genesisHash()));
    }
    remember(block);
  }

  /** Returns how a block contradicts its own header or certificate, or null. */
  private static String defect(Block block) {
    Block.Certificate certificate = block.certificate();
    if (certificate.round() != block.round()) {
      return "has a certificate for round " + certificate.round();
    }
    if (!certificate.isEmpty() && !Arrays.equals(certificate.digest(), block.hash())) {
      return "is not the block that its certificate is for";
    }
    if (!certificate.isEmpty() && certificate.step() != CERT_STEP) {
      return "has votes of step %s, which commit nothing, as its certificate"
          .formatted(certificate.step());
    }
    if (!block.matchesCommitment()) {
      return "has other transactions than its header commits to";
    }
    return null;
  }

  private void remember(Block block) {
    last = block.round();
    timestamp = block.header().timestamp();
    certified |= !block.certificate().isEmpty();
    known.put(last, block.hash());
    if (known.size() > MAX_KNOWN) {
      known.remove(known.higherKey(known.firstKey()));
    }
  }

  private RsmException invalidBlock(String how) {
    return RsmException.fatal(
        ("Algorand node %s returned a wrong block for round %s: it %s. Repair that node, or"
                + " set algorand.endpoint to another one.")
            .formatted(node, next(), how));
  }

  /** Returns the offset metadata of the block that was appended last. */
  Map<String, String> marks() {
    return Map.of(
        GENESIS_HASH, genesis, BLOCK_HASH, Base64.getEncoder().encodeToString(known.get(last)));
  }
}
