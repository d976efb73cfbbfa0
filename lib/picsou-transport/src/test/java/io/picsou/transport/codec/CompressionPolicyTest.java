package io.picsou.transport.codec;

import static io.picsou.transport.codec.CompressionPolicy.SAMPLE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Offers batches for ten simulated seconds. Compressing one takes 100 µs. */
class CompressionPolicyTest {
  private static final long COST = 100_000;
  private static final long DURATION = 10_000_000_000L;

  private long now = -77;
  private final CompressionPolicy policy = new CompressionPolicy(() -> 0, now);

  @Test
  void compressesEverythingOnASlowNetwork() {
    assertThat(compressedShare(10 * COST, SAMPLE_BYTES / 10)).isOne();
  }

  @Test
  void takesAThirdOfTheTimeOnAFastNetwork() {
    assertThat(compressedShare(COST, SAMPLE_BYTES / 10)).isBetween(0.33, 0.36);
  }

  @Test
  void rarelyProbesDataThatDoesNotCompress() {
    assertThat(compressedShare(COST, SAMPLE_BYTES)).isBetween(0.001, 0.003);
  }

  @Test
  void resumesWhenTheDataCompressesAgain() {
    compressedShare(COST, SAMPLE_BYTES);
    assertThat(compressedShare(10 * COST, SAMPLE_BYTES / 10)).isGreaterThan(0.99);
  }

  @Test
  void doesNotJudgeByOneSmallBatch() {
    policy.compressed(100, 120, COST, now);
    assertThat(policy.allows(now)).isTrue();
  }

  @Test
  void usesTheHighLevelOnlyForCompressibleDataWhileItIsCheap() {
    compressedShare(100 * COST, SAMPLE_BYTES);
    assertThat(policy.level(now)).isEqualTo(CompressionPolicy.FAST_LEVEL);
    compressedShare(100 * COST, SAMPLE_BYTES / 10);
    assertThat(policy.level(now)).isEqualTo(CompressionPolicy.HIGH_LEVEL);
    compressedShare(10 * COST, SAMPLE_BYTES / 10);
    assertThat(policy.level(now)).isEqualTo(CompressionPolicy.FAST_LEVEL);
    compressedShare(100 * COST, SAMPLE_BYTES / 10);
    compressedShare(100 * COST, SAMPLE_BYTES / 10);
    assertThat(policy.level(now)).isEqualTo(CompressionPolicy.HIGH_LEVEL);
  }

  @Test
  void beginsAtTheFastLevelUntilItsCostIsKnown() {
    policy.compressed(SAMPLE_BYTES, SAMPLE_BYTES / 10, COST, now);

    assertThat(policy.level(now + 1_999_999_999)).isEqualTo(CompressionPolicy.FAST_LEVEL);
    assertThat(policy.level(now + 2_000_000_000)).isEqualTo(CompressionPolicy.HIGH_LEVEL);
  }

  private double compressedShare(long intervalNanos, int compressedBytes) {
    long batches = DURATION / intervalNanos;
    double compressed = 0;
    for (long i = 0; i < batches; i++, now += intervalNanos) {
      if (policy.allows(now)) {
        policy.compressed(SAMPLE_BYTES, compressedBytes, COST, now);
        compressed++;
      }
    }
    return compressed / (double) batches;
  }
}
