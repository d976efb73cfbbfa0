package io.picsou.core.vouch;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.proof.Ed25519;
import io.picsou.core.proof.ProofVerifier;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * The SHA-256 of a run of entries as they are encoded, which grows with the run. Commit proofs do
 * not count, because those of two replicas may differ. Not thread-safe.
 */
public final class RunDigest {
  private final MessageDigest sha;
  private long next;

  /**
   * @param first the first entry of the run
   */
  public RunDigest(long first) {
    this(Ed25519.sha256(), first);
  }

  private RunDigest(MessageDigest sha, long next) {
    this.sha = sha;
    this.next = next;
  }

  /** Another one that goes on from here. */
  RunDigest copy() {
    return new RunDigest(copy(sha), next);
  }

  /** The entry that belongs behind those that were added. */
  public long next() {
    return next;
  }

  /** Adds the next entries. */
  public void add(Frame entries) {
    ByteBuffer bytes = entries.sharedBytes();
    int end = bytes.limit();
    for (int at = 0; at < end; ) {
      int size = entries.sizeAt(at);
      int contentEnd = ProofVerifier.contentEnd(bytes, at, size);
      at += size;
      if (contentEnd < at) {
        addWithoutProof(bytes, at - size, contentEnd);
        bytes.limit(end).position(at);
      }
    }
    sha.update(bytes);
    next = entries.last() + 1;
  }

  /**
   * Adds what comes before an entry, and the entry without what depends on its proof. Its length is
   * negative, so it cannot be taken for an entry that has none.
   */
  private void addWithoutProof(ByteBuffer bytes, int at, int contentEnd) {
    sha.update(bytes.limit(at));
    int from = at + EntryCodec.PREFIX_BYTES;
    sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(from - contentEnd).flip());
    sha.update(bytes.limit(contentEnd).position(from));
  }

  /** The digest of what was added so far. */
  public byte[] value() {
    return copy(sha).digest();
  }

  private static MessageDigest copy(MessageDigest digest) {
    try {
      return (MessageDigest) digest.clone();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("this Java runtime cannot copy a digest", e);
    }
  }
}
