package io.picsou.sim;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.proof.CommitProver;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.core.proof.SigningCluster;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The signing keys for the commit proofs of one history. Just enough senders sign. All receivers
 * can share one verifier, because its results do not depend on earlier entries.
 */
final class ProofKeys {
  private static final List<KeyPair> KEYS = new ArrayList<>();

  private final Cluster signers;
  private final List<KeyPair> keys;

  ProofKeys(Cluster signers) {
    this.signers = signers;
    this.keys = keys(signers.size());
  }

  CommitProver prover() {
    Map<Integer, PrivateKey> signing = new TreeMap<>();
    long stake = 0;
    for (int id = 0; stake < signers.proofStake(); id++) {
      signing.put(id, keys.get(id).getPrivate());
      stake += signers.stake(id);
    }
    return new CommitProver(signers.id(), signers.epoch(), signing);
  }

  ProofVerifier verifier() {
    SigningCluster known =
        SigningCluster.of(signers, keys.stream().map(KeyPair::getPublic).toList());
    return new ProofVerifier(signers.id(), List.of(known));
  }

  /**
   * Keys are shared by all histories. Their values do not affect a history, and generating them
   * takes longer than most histories do.
   */
  private static synchronized List<KeyPair> keys(int replicas) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
      while (KEYS.size() < replicas) {
        KEYS.add(generator.generateKeyPair());
      }
      return List.copyOf(KEYS.subList(0, replicas));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks Ed25519", e);
    }
  }
}
