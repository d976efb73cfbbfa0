package io.picsou.connect.source.algorand;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * A generated chain, as a node would serve it. Its blocks have 5 to 24 fields, and some have
 * transactions. It shares no encoding or hashing code with the reader.
 *
 * <p>The golden files hold blocks from {@link #of}, so its result for a seed must not change.
 */
public final class MadeChain {
  private static final String NAME = "made-v1";
  private static final String VERSION = "a consensus version with a name as long as a URL";
  private static final long START_TIME = 1_700_000_000L;
  private static final byte[] NIL = {(byte) 0xc0};
  private static final byte[] GENESIS = Base64.getDecoder().decode(FakeAlgod.GENESIS);

  private final Random random;
  private final List<byte[]> answers = new ArrayList<>();
  private final List<Map<String, Object>> blocks = new ArrayList<>();
  private final List<Map<String, Object>> certificates = new ArrayList<>();
  private byte[] previous;
  private int firstMerkleRound;

  private MadeChain(long seed) {
    this.random = new Random(seed);
  }

  /** Generates the rounds from the genesis block, round 0, up to {@code last}. */
  public static MadeChain of(long seed, int last) {
    return of(seed, last, START_TIME);
  }

  static MadeChain of(long seed, int last, long startTime) {
    return new MadeChain(seed).extendTo(last, startTime);
  }

  /**
   * Generates a chain whose first headers commit to the flat list of transactions, as consensus
   * versions up to 25 do. All other chains use Merkle trees from the start.
   */
  static MadeChain upgraded(long seed, int firstMerkleRound, int last) {
    MadeChain chain = new MadeChain(seed);
    chain.firstMerkleRound = firstMerkleRound;
    return chain.extendTo(last, START_TIME);
  }

  /** Generates a chain that shares the rounds up to {@code common} with {@link #of}. */
  static MadeChain forked(long seed, int common, int last) {
    MadeChain chain = of(seed, common);
    chain.random.setSeed(~seed);
    return chain.extendTo(last, START_TIME);
  }

  private MadeChain extendTo(int last, long startTime) {
    for (int round = blocks.size(); round <= last; round++) {
      append(round, startTime + round);
    }
    return this;
  }

  private void append(int round, long time) {
    Map<String, Object> block = new TreeMap<>();
    block.putAll(
        Map.of("gen", NAME, "gh", GENESIS, "proto", VERSION, "seed", bytes(32), "ts", time));
    if (round > 0) {
      block.put("rnd", round);
      block.put("prev", previous);
    }
    for (int more = random.nextInt(16); more > 0; more--) {
      block.put("z" + more, more % 2 == 0 ? bytes(more) : List.of(more, true, Map.of("a", "b")));
    }
    List<Map<String, Object>> transactions = new ArrayList<>();
    List<byte[]> leaves = new ArrayList<>();
    for (int more = random.nextBoolean() ? random.nextInt(20) : 0; more > 0; more--) {
      leaves.add(addPayment(transactions));
    }
    if (round < firstMerkleRound) {
      block.put("txn", hash("PF", leaves.isEmpty() ? NIL : MessagePackWriter.of(transactions)));
    } else if (!leaves.isEmpty()) {
      block.put("txn", root(leaves, Integer.highestOneBit(2 * leaves.size() - 1)));
    }
    previous = hash("BH", MessagePackWriter.of(block));
    if (!leaves.isEmpty()) {
      block.put("txns", transactions);
    }
    List<byte[]> votes = List.of(bytes(50), bytes(50));
    blocks.add(block);
    certificates.add(
        round == 0
            ? Map.of()
            : Map.of("rnd", round, "step", 2, "prop", Map.of("dig", previous), "vote", votes));
    answers.add(answer(round, (fields, certificate) -> {}));
  }

  /** Adds a transaction as a block stores it, and returns its leaf of the Merkle tree. */
  private byte[] addPayment(List<Map<String, Object>> transactions) {
    // Amounts have every width of an integer, and the length of some notes takes two bytes.
    long amount = 1L << random.nextInt(40);
    byte[] note = bytes(random.nextInt(10) == 0 ? 300 : 50);
    Map<String, Object> stored = Map.of("amt", amount, "note", note);
    Map<String, Object> signed = new TreeMap<>(stored);
    Map<String, Object> inBlock = new TreeMap<>(Map.of("txn", stored, "sig", bytes(8)));
    signed.put("gh", GENESIS);
    if (random.nextBoolean()) {
      signed.put("gen", NAME);
      inBlock.put("hgi", true);
    }
    transactions.add(inBlock);
    return hash(
        "TL",
        hash("TX", MessagePackWriter.of(signed)),
        hash("STIB", MessagePackWriter.of(inBlock)));
  }

  /** Returns the root of a subtree with room for a power of two of leaves. */
  private static byte[] root(List<byte[]> leaves, int room) {
    if (leaves.isEmpty() || room == 1) {
      return leaves.isEmpty() ? new byte[32] : leaves.get(0);
    }
    int left = Math.min(leaves.size(), room / 2);
    return hash(
        "MA",
        root(leaves.subList(0, left), room / 2),
        root(leaves.subList(left, leaves.size()), room / 2));
  }

  /** Returns the response for a round, after a change to its block or its certificate. */
  byte[] answer(int round, BiConsumer<Map<String, Object>, Map<String, Object>> change) {
    Map<String, Object> block = new TreeMap<>(blocks.get(round));
    Map<String, Object> certificate = new TreeMap<>(certificates.get(round));
    change.accept(block, certificate);
    return MessagePackWriter.of(Map.of("block", block, "cert", certificate));
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static byte[] hash(String prefix, byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-512/256");
      digest.update(prefix.getBytes(StandardCharsets.US_ASCII));
      Arrays.stream(parts).forEach(digest::update);
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns a node's response for each round. */
  public List<byte[]> answers() {
    return answers;
  }

  /** The block alone, which is the entry's payload. */
  public byte[] block(int round) {
    return MessagePackWriter.of(blocks.get(round));
  }
}
