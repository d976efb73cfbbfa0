/**
 * Commit proofs, with which a receiver verifies that the sending cluster committed an entry, no
 * matter which replica relayed it (docs/protocol.md, section 2).
 *
 * <p>{@code CommitProver} builds a {@code MerkleTree} over a block of entries, signs its root with
 * {@code Ed25519}, and appends a {@code Proof} to each entry as its last header. {@code
 * ProofVerifier} checks these proofs against the keys and stakes of a {@code SigningCluster},
 * before the protocol sees the entries.
 */
package io.picsou.core.proof;
