package io.picsou.core.proof;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Message;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Verifies the commit proofs of entries (docs/protocol.md, section 2). The result depends only on
 * the entry's bytes and the keys, and not on earlier entries. All correct receivers therefore
 * agree, and none forwards an entry that another rejects.
 *
 * <p>A block's signatures are verified with its first entry. The last {@link #MAX_BLOCKS} valid
 * blocks are cached, so that their other entries cost only hashes. The cache key includes the
 * signatures. If it were only the root, a Byzantine sender could make one receiver accept an entry
 * that its peers reject.
 *
 * <p>After {@link #MAX_FORGERIES} invalid signatures in one frame, the frame's other uncached
 * entries are rejected without verification. Thread-safe.
 */
public final class ProofVerifier {
  /** The number of valid blocks that are cached. */
  public static final int MAX_BLOCKS = 1 << 10;

  /** The maximum number of epochs with known keys, including the current one. */
  public static final int MAX_EPOCHS = 8;

  /** The maximum number of invalid signatures that are verified per frame. */
  public static final int MAX_FORGERIES = 4;

  /** A rule that an entry breaks. */
  public record Breach(Evidence.Rule rule, long sequence) {}

  /**
   * The valid entries of a frame or message, and the reasons for rejecting the others.
   *
   * @param sound the input itself, or one frame or message for each valid range of its entries
   * @param breaches one for each invalid entry; the replica that sent the message is responsible
   * @param unjudged how many entries were rejected because the keys of their epoch are unknown.
   *     This is no evidence against the sender, because this replica's configuration may be out of
   *     date.
   */
  public record Result<T>(List<T> sound, List<Breach> breaches, int unjudged) {
    private <S> Result<S> map(Function<T, S> change) {
      return new Result<>(sound.stream().map(change).toList(), breaches, unjudged);
    }
  }

  private final String rsm;
  private final TreeMap<Long, SigningCluster> epochs = new TreeMap<>();

  /** The cache of valid blocks, keyed by their signatures and Merkle root. */
  private final Map<ByteBuffer, Boolean> verified =
      Collections.synchronizedMap(
          new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<ByteBuffer, Boolean> eldest) {
              return size() > MAX_BLOCKS;
            }
          });

  /**
   * @param rsm the id of the sending cluster
   * @param epochs the signers of its present configuration, and of earlier ones whose entries may
   *     still come
   * @throws IllegalArgumentException if there is none, more than {@link #MAX_EPOCHS}, or one twice
   */
  public ProofVerifier(String rsm, List<SigningCluster> epochs) {
    this.rsm = rsm;
    epochs.forEach(cluster -> this.epochs.put(cluster.epoch(), cluster));
    if (epochs.isEmpty() || epochs.size() > MAX_EPOCHS) {
      throw new IllegalArgumentException(
          "keys of " + epochs.size() + " epochs; 1 to " + MAX_EPOCHS + " are possible");
    }
    if (this.epochs.size() != epochs.size()) {
      throw new IllegalArgumentException("an epoch is listed twice");
    }
  }

  /**
   * Verifies the entries of a message. A message without entries is always valid. The transport
   * calls this before the receiver sees the message, so no receiver stores, acknowledges or
   * forwards an invalid entry.
   */
  public Result<Message> verify(Message message) {
    if (message instanceof Message.Data data) {
      return verify(data.frame()).map(run -> new Message.Data(run, data.resend(), data.quacked()));
    } else if (message instanceof Message.Forward forward) {
      return verify(forward.frame()).map(run -> new Message.Forward(run, forward.ack()));
    }
    return new Result<>(List.of(message), List.of(), 0);
  }

  /** Verifies each entry of a frame whose checksums and sequence numbers are already verified. */
  public Result<Frame> verify(Frame frame) {
    FrameCheck pass = new FrameCheck();
    List<Frame> sound = new ArrayList<>();
    ByteBuffer bytes = frame.bytes();
    long from = frame.first();
    long sequence = from;
    for (int at = 0; at < bytes.limit(); sequence++) {
      int size = EntryCodec.sizeAt(bytes, at);
      if (!pass.isValid(bytes, at, size, sequence)) {
        if (from < sequence) {
          sound.add(frame.slice(from, sequence - 1));
        }
        from = sequence + 1;
      }
      at += size;
    }
    if (from <= frame.last()) {
      sound.add(frame.slice(from, frame.last()));
    }
    return new Result<>(sound, pass.breaches, pass.unjudged);
  }

  /**
   * Returns the offset at which an encoded entry's proof header starts, or the entry's end if it
   * has none.
   */
  public static int contentEnd(ByteBuffer bytes, int at, int size) {
    int header = EntryCodec.lastHeaderAt(bytes, at, size, Proof.HEADER);
    return header < 0 ? at + size : header;
  }

  /** The state of verifying one frame. */
  private final class FrameCheck {
    private final MessageDigest sha = Ed25519.sha256();
    private final List<Breach> breaches = new ArrayList<>();
    private int unjudged;
    private int forgeries;

    boolean isValid(ByteBuffer bytes, int at, int size, long sequence) {
      int header = EntryCodec.lastHeaderAt(bytes, at, size, Proof.HEADER);
      if (header < 0) {
        return reject(Evidence.Rule.MISSING_PROOF, sequence);
      }
      Proof proof = Proof.read(EntryCodec.lastHeaderValue(bytes, header, at + size));
      if (proof == null) {
        return reject(Evidence.Rule.FORGED_PROOF, sequence);
      }
      SigningCluster signers = epochs.get(proof.epoch());
      if (signers == null) {
        unjudged++;
        return false;
      }
      if (!proof.covers(sequence)) {
        return reject(Evidence.Rule.WRONG_SEQUENCE, sequence);
      }
      int from = at + EntryCodec.PREFIX_BYTES;
      byte[] leaf = MerkleTree.leaf(bytes.slice(from, header - from), sha);
      int index = (int) (sequence - proof.first());
      byte[] root = MerkleTree.rootFromPath(leaf, index, proof.count(), proof.path(), sha);
      if (root == null
          || !hasEnoughStake(proof, signers)
          || !hasValidSignatures(proof, signers, root)) {
        return reject(Evidence.Rule.FORGED_PROOF, sequence);
      }
      return true;
    }

    private boolean reject(Evidence.Rule rule, long sequence) {
      breaches.add(new Breach(rule, sequence));
      return false;
    }

    private boolean hasValidSignatures(Proof proof, SigningCluster signers, byte[] root) {
      ByteBuffer cacheKey = proof.cacheKey(root);
      if (verified.containsKey(cacheKey)) {
        return true;
      }
      if (forgeries == MAX_FORGERIES || !verifySignatures(proof, signers, root)) {
        forgeries = Math.min(MAX_FORGERIES, forgeries + 1);
        return false;
      }
      verified.put(cacheKey, true);
      return true;
    }
  }

  /** Returns whether the listed signers are distinct members with enough stake. */
  private static boolean hasEnoughStake(Proof proof, SigningCluster signers) {
    long stake = 0;
    int previous = -1;
    for (int i = 0; i < proof.signatures(); i++) {
      int replica = proof.replica(i);
      if (replica <= previous || replica >= signers.keys().size()) {
        return false;
      }
      stake += signers.stakes().get(replica);
      previous = replica;
    }
    return stake >= signers.needed();
  }

  /** Returns whether every signature is valid. A correct prover never includes an invalid one. */
  private boolean verifySignatures(Proof proof, SigningCluster signers, byte[] root) {
    byte[] statement = Proof.statement(rsm, proof.epoch(), proof.first(), proof.count(), root);
    for (int i = 0; i < proof.signatures(); i++) {
      if (!Ed25519.verify(signers.keys().get(proof.replica(i)), statement, proof.signature(i))) {
        return false;
      }
    }
    return true;
  }
}
