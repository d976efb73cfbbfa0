package io.picsou.etcd.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.replication.records.SnapshotSpeed;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotPaceTest {
  private static final long CHUNK = SnapshotSpeed.PACED.chunkBytes();
  private static final long START = 1_800_000_000_000L;

  private static SnapshotPace pace(long hours, long bytes) {
    SnapshotPace pace = new SnapshotPace(Duration.ofHours(hours), 64 << 10);
    pace.setDatabaseBytes(bytes);
    return pace;
  }

  /**
   * An idle task looks at the pace once per second. The line has twice the rate that the snapshot
   * needs.
   */
  @ParameterizedTest
  @CsvSource({
    "24, 100, 1600",
    "24, 2048, 21600",
    "24, 8192, 21600",
    "1, 500, 900",
    "0, 2048, 21600"
  })
  void endsInTimeAcrossRestartsWithoutQueueingUp(long hours, long mebibytes, long seconds) {
    long bytes = mebibytes << 20;
    double chunkMillis = 500.0 * seconds * CHUNK / bytes;
    SplittableRandom random = new SplittableRandom(bytes);
    SnapshotPace pace = pace(hours, bytes);
    long now = START;
    double lineFreeAt = 0;
    for (long sent = 0; sent < bytes; sent += CHUNK) {
      while (!pace.isDue(now)) {
        now += 1_000;
        if (random.nextInt(300) == 0) {
          pace = pace(hours, bytes);
        }
      }
      pace.onChunk(sent == 0, CHUNK, now);
      lineFreeAt = Math.max(lineFreeAt, (double) now) + chunkMillis;
      assertThat(lineFreeAt - now).isLessThan(5_000);
    }

    assertThat(now - START).isBetween(950 * seconds, 1_000 * seconds);
    assertThat(pace.durationMillis()).isBetween(now - START - 3_000, 1_000 * seconds);
  }

  /** Clients append to a queue in a burst every so many seconds, at three times the lowest rate. */
  @ParameterizedTest
  @ValueSource(ints = {1, 60})
  void aQueueNeitherOutrunsItNorCausesALargerBurst(int period) {
    long burst = period * 3L * (64 << 10);
    long unsent = 100 << 20;
    SnapshotPace pace = pace(24, unsent);
    pace.onChunk(true, 0, START);
    for (int second = 0; second <= 1_600 && unsent > 0; second++) {
      if (second % period == 0) {
        unsent += burst;
        pace.onKeyCreated(burst);
      }
      long before = unsent;
      for (long now = START + 1_000L * second; pace.isDue(now); unsent -= CHUNK) {
        pace.onChunk(false, CHUNK, now);
      }
      assertThat(before - unsent).isLessThanOrEqualTo(burst + 4 * CHUNK);
    }
    assertThat(unsent).isNotPositive();
  }

  @Test
  void theHighestRateNeverPauses() {
    SnapshotPace pace = new SnapshotPace(Duration.ofDays(1), Integer.MAX_VALUE);
    for (long sent = 0; sent < 2L << 30; sent += CHUNK) {
      pace.onChunk(sent == 0, CHUNK, START);
      assertThat(pace.isDue(START)).isTrue();
    }
    assertThat(pace.durationMillis()).isZero();
  }

  @Test
  void aBacklogOfMarkersDelaysOnlyTheNextChunk() {
    SnapshotPace pace = pace(24, 1_000 * CHUNK);
    for (int i = 0; i < 500; i++) {
      pace.onChunk(i == 0, CHUNK, START);
    }

    assertThat(pace.isDue(START + 1_999)).isFalse();
    assertThat(pace.isDue(START + 2_001)).isTrue();
  }

  @Test
  void aSmallSnapshotOfALargeDatabaseDoesNotPause() {
    SnapshotPace pace = pace(24, 1L << 30);
    pace.onChunk(true, CHUNK, START);

    assertThat(pace.isDue(START)).isTrue();
    assertThat(pace.durationMillis()).isZero();
  }
}
