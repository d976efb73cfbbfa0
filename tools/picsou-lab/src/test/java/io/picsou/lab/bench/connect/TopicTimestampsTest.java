package io.picsou.lab.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TopicTimestampsTest {
  @Test
  void partitionsThatShareALogCountEveryArrival() {
    NavigableMap<Long, Long> first = new TreeMap<>(Map.of(1L, 100L, 2L, 900L));
    NavigableMap<Long, Long> second = new TreeMap<>(Map.of(1L, 100L, 2L, 200L));

    assertThat(TopicTimestamps.inOrderOfArrival(List.of(first, second)))
        .isEqualTo(Map.of(1L, 100L, 2L, 100L, 3L, 200L, 4L, 900L));
  }

  @Test
  void anEntryHasArrivedWhenTheSlowestPartitionHasIt() {
    NavigableMap<Long, Long> first = new TreeMap<>(Map.of(5L, 100L, 10L, 900L));
    NavigableMap<Long, Long> second = new TreeMap<>(Map.of(3L, 50L, 7L, 200L, 10L, 300L));

    assertThat(TopicTimestamps.latest(List.of(first, second)))
        .isEqualTo(Map.of(3L, 100L, 5L, 200L, 7L, 900L, 10L, 900L));
  }
}
