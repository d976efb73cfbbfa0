package io.picsou.core.vouch;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.proof.Ed25519;
import io.picsou.core.proof.ProofVerifier;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * The incremental SHA-256 digest of a run of encoded entries. Commit proofs are excluded, because
 * they can differ between replicas. Not thread-safe.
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

  /** Returns an independent copy of the current state. */
  RunDigest copy() {
    return new RunDigest(copy(sha), next);
  }

  /** Returns the sequence number of the next entry to add. */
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
   * Hashes the pending bytes before an entry, and then the entry without its proof, length and
   * checksum. A negative length replaces the latter two, so the result cannot collide with an entry
   * that has no proof.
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
