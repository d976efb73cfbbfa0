package io.picsou.core.proof;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A binary tree of SHA-256 digests over a block of entries. Leaves and inner nodes are hashed with
 * different prefixes, so that one cannot be passed off as the other. A node without a sibling moves
 * up unchanged. The shape of a leaf's path depends only on its index and the number of leaves.
 */
final class MerkleTree {
  static final int HASH_BYTES = 32;

  private static final byte LEAF = 0;
  private static final byte NODE = 1;

  /** The levels of the tree, from the leaves to the root. */
  private final List<byte[][]> levels = new ArrayList<>();

  MerkleTree(List<byte[]> leaves, MessageDigest sha) {
    byte[][] level = leaves.toArray(byte[][]::new);
    levels.add(level);
    while (level.length > 1) {
      byte[][] above = new byte[(level.length + 1) / 2][];
      for (int i = 0; i < above.length; i++) {
        boolean paired = 2 * i + 1 < level.length;
        above[i] = paired ? node(level[2 * i], level[2 * i + 1], sha) : level[2 * i];
      }
      levels.add(above);
      level = above;
    }
  }

  byte[] root() {
    return levels.get(levels.size() - 1)[0];
  }

  /** Returns the concatenated siblings from a leaf up to the root. */
  byte[] path(int index) {
    ByteBuffer path = ByteBuffer.allocate(HASH_BYTES * levels.size());
    int at = index;
    for (byte[][] level : levels) {
      if ((at ^ 1) < level.length) {
        path.put(level[at ^ 1]);
      }
      at >>= 1;
    }
    return Arrays.copyOf(path.array(), path.position());
  }

  /** Computes the root from a leaf and its path. Returns null if the path has the wrong length. */
  static byte[] rootFromPath(
      byte[] leaf, int index, int leaves, ByteBuffer path, MessageDigest sha) {
    byte[] hash = leaf;
    byte[] sibling = new byte[HASH_BYTES];
    int at = index;
    for (int width = leaves; width > 1; width = (width + 1) / 2) {
      if ((at ^ 1) < width) {
        if (path.remaining() < HASH_BYTES) {
          return null;
        }
        path.get(sibling);
        hash = (at & 1) == 0 ? node(hash, sibling, sha) : node(sibling, hash, sha);
      }
      at >>= 1;
    }
    return path.hasRemaining() ? null : hash;
  }

  static byte[] leaf(ByteBuffer content, MessageDigest sha) {
    sha.update(LEAF);
    sha.update(content);
    return sha.digest();
  }

  private static byte[] node(byte[] left, byte[] right, MessageDigest sha) {
    sha.update(NODE);
    sha.update(left);
    sha.update(right);
    return sha.digest();
  }
}
