package io.picsou.rsm.algorand;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A generated chain, as a node would serve it. Its blocks have 5 to 20 fields, and some have
 * transactions.
 */
public final class MadeChain {
  private final Random random;
  private final List<byte[]> answers = new ArrayList<>();
  private final List<byte[]> blocks = new ArrayList<>();
  private byte[] previous;

  private MadeChain(long seed) {
    this.random = new Random(seed);
  }

  /** Generates the rounds from the genesis block, round 0, up to {@code last}. */
  public static MadeChain of(long seed, int last) {
    MadeChain chain = new MadeChain(seed);
    for (int round = 0; round <= last; round++) {
      chain.append(round);
    }
    return chain;
  }

  private void append(int round) {
    Map<String, Object> header = new TreeMap<>();
    header.put("gen", "made-v1");
    header.put("seed", bytes(32));
    header.put("ts", 1_700_000_000L + round);
    if (round > 0) {
      header.put("rnd", round);
      header.put("prev", previous);
    }
    for (int more = random.nextInt(16); more > 0; more--) {
      header.put("z" + more, more % 2 == 0 ? bytes(more) : List.of(more, true, Map.of("a", "b")));
    }
    previous = hash(MessagePackWriter.of(header));
    Map<String, Object> block = new TreeMap<>(header);
    if (random.nextBoolean()) {
      block.put("txns", Collections.nCopies(random.nextInt(20), Map.of("txn", bytes(100))));
    }
    Map<String, Object> certificate =
        round == 0
            ? Map.of()
            : Map.of(
                "rnd",
                round,
                "prop",
                Map.of("dig", previous),
                "vote",
                List.of(bytes(50), bytes(50)));
    blocks.add(MessagePackWriter.of(block));
    answers.add(MessagePackWriter.of(Map.of("block", block, "cert", certificate)));
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static byte[] hash(byte[] header) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-512/256");
      digest.update(new byte[] {'B', 'H'});
      return digest.digest(header);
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
    return blocks.get(round);
  }
}
