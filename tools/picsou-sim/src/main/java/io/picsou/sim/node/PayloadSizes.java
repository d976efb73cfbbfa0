package io.picsou.sim.node;

import java.util.Random;

/**
 * A distribution of payload sizes, in bytes.
 *
 * @param skewed whether most are small and a few are large, as in real logs; otherwise all sizes
 *     are equally likely
 */
public record PayloadSizes(int min, int max, boolean skewed) {
  /** Returns skewed sizes with the given mean, which lies at a fifth of their range. */
  public static PayloadSizes skewedAround(int mean) {
    int min = mean / 10;
    return new PayloadSizes(min, min + 5 * (mean - min), true);
  }

  /** Returns a random size. */
  public int next(Random random) {
    return skewed
        ? min + (int) ((max - min) * StrictMath.pow(random.nextDouble(), 4))
        : min + random.nextInt(max - min + 1);
  }
}
