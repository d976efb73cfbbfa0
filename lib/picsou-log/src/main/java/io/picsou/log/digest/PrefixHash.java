package io.picsou.log.digest;

import java.math.BigInteger;

/**
 * A hash of the entries that have been read so far, from which that of any range follows. Two files
 * can thus be compared although they begin with different entries, and although the number of a
 * file's first entry is known only after it has been read.
 *
 * <p>It is the polynomial whose coefficients are 61 bits of the SHA-256 of each entry, modulo the
 * prime 2<sup>61</sup> - 1. For the entries a, b and c, that is a·x² + b·x + c. The range of the
 * last two has b·x + c, which is that hash minus x² times the hash after a.
 *
 * @param key the x, which each comparison chooses randomly, so that no two changes can be made to
 *     cancel out
 */
public record PrefixHash(long key) {
  private static final int BITS = 61;
  private static final long PRIME = (1L << BITS) - 1;

  public PrefixHash {
    key = Math.floorMod(key, PRIME);
  }

  /** Returns the hash after one more entry. That of no entries is 0. */
  long append(long hash, long entryDigest) {
    return reduce(multiply(hash, key) + (entryDigest >>> (Long.SIZE - BITS)));
  }

  /** Returns the hash of a range, from the hashes before and after it. */
  public long ofRange(long before, long after, long entries) {
    long power =
        BigInteger.valueOf(key)
            .modPow(BigInteger.valueOf(entries), BigInteger.valueOf(PRIME))
            .longValue();
    return Math.floorMod(after - multiply(before, power), PRIME);
  }

  /** The bits above the lowest 61 count as they are, because 2<sup>61</sup> is 1 here. */
  private static long multiply(long a, long b) {
    long low = a * b;
    return reduce(
        (low & PRIME) + ((Math.multiplyHigh(a, b) << (Long.SIZE - BITS)) | (low >>> BITS)));
  }

  private static long reduce(long sum) {
    return sum >= PRIME ? sum - PRIME : sum;
  }
}
