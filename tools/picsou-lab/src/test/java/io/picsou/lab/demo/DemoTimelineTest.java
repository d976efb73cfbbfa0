package io.picsou.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;

class DemoTimelineTest {
  @Test
  void theLongestPauseIsThatBetweenTwoDeliveries() {
    DemoTimeline timeline = DemoTimeline.of(1);
    long[] entries = {0, 10, 10, 10, 20, 20, 30};
    for (int i = 0; i < entries.length; i++) {
      timeline.add(i * 0.1, List.of(entries[i]));
    }
    assertThat(timeline.longestPause(0, 0, 1)).isCloseTo(0.2, within(1e-9));
    assertThat(timeline.longestPause(0, 0.4, 1)).isCloseTo(0.1, within(1e-9));
  }

  @Test
  void theBestSecondIsThatOfTheSlowestLivingReplica() {
    DemoTimeline timeline = DemoTimeline.of(3);
    timeline.add(0, List.of(0L, 0L, 0L));
    timeline.add(0.5, List.of(50L, 10L, 10L));
    timeline.add(1, List.of(400L, 30L, 20L));
    timeline.add(1.5, List.of(900L, 110L, -1L));
    timeline.add(2.5, List.of(950L, 130L, -1L));
    assertThat(timeline.best()).isCloseTo(100, within(1e-9));
  }

  @Test
  void samplesHaveAMinimumInterval() {
    DemoTimeline timeline = DemoTimeline.of(1);
    assertThat(timeline.due(0)).isTrue();
    timeline.add(0, List.of(0L));
    assertThat(timeline.due(0.01)).isFalse();
    assertThat(timeline.due(0.05)).isTrue();
  }
}
