package io.picsou.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ProgressTimelineTest {
  @Test
  void recordsWhenAValueWasFirstReached() {
    ProgressTimeline timeline = new ProgressTimeline(1);
    timeline.record(5, 100);
    timeline.record(9, 200);
    timeline.record(7, 300);

    assertThat(timeline.sinceNanos(5)).isEqualTo(100);
    assertThat(timeline.sinceNanos(6)).isEqualTo(200);
    assertThat(timeline.sinceNanos(10)).isEqualTo(ProgressTimeline.NEVER);
    assertThat(timeline.valueAt(100, 250)).isEqualTo(5);
    assertThat(timeline.valueAt(1_000, 250)).isZero();
  }

  @Property(tries = 200, seed = "1")
  void isNeverEarlyAndReachesFarBack(@ForAll long seed) {
    Random random = new Random(seed);
    ProgressTimeline timeline = new ProgressTimeline(10);
    long[] seenAt = new long[2_000];
    long now = 0;
    int value = 0;
    while (value < 1_500) {
      now += 1 + random.nextInt(30);
      int next = value + 1 + random.nextInt(20);
      for (int v = value + 1; v <= next; v++) {
        seenAt[v] = now;
      }
      value = next;
      timeline.record(value, now);
    }

    for (int v = 1; v <= value; v++) {
      assertThat(timeline.sinceNanos(v)).isBetween(seenAt[v], now);
    }
    assertThat(timeline.sinceNanos(1)).as("coarse, but not forgotten").isLessThan(now / 2);
  }
}
