package io.picsou.transport.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReportedEntriesTest {
  private static ReportedEntries threeSenders(long r) {
    return new ReportedEntries(
        new Cluster(
            "a",
            0,
            IntStream.range(0, 3).mapToObj(id -> new Replica(id, "", 1)).toList(),
            new Thresholds(1, r)));
  }

  @Test
  void theExtraLineOfAnOutvotedLogIsNotAwaited() {
    ReportedEntries entries = threeSenders(1);
    entries.onProbe(0, 100);
    entries.onProbe(1, 101);

    assertThat(entries.last()).isEqualTo(100);
  }

  @Test
  void aSingleSenderIsAwaitedUntilAnotherOneHasReported() {
    ReportedEntries entries = threeSenders(1);
    entries.onProbe(1, 101);
    assertThat(entries.last()).isEqualTo(101);

    entries.onProbe(0, 100);
    entries.onDisconnected(0, 0);
    assertThat(entries.last()).isZero();
  }

  @Test
  void theQuackOfASenderThatDoesNotProbeIsAwaited() {
    ReportedEntries entries = threeSenders(0);
    entries.onData(0, 100);
    assertThat(entries.last()).isEqualTo(100);

    entries.onProbe(0, 120);
    entries.onData(0, 110);
    assertThat(entries.last()).isEqualTo(120);
  }

  @Test
  void aSenderThatHasExitedIsNotAwaited() {
    ReportedEntries entries = threeSenders(0);
    entries.onProbe(0, 100);
    entries.onProbe(1, 120);
    assertThat(entries.last()).isEqualTo(120);

    entries.onDisconnected(1, 90);
    assertThat(entries.last()).isEqualTo(100);
  }

  @Test
  void entriesThatHaveReachedTheClusterAreAwaitedAfterTheSendersHaveExited() {
    ReportedEntries entries = threeSenders(0);
    entries.onProbe(0, 120);
    entries.onDisconnected(0, 110);

    assertThat(entries.last()).isEqualTo(110);
  }

  @Test
  void theExtraLineOfAnOutvotedLogIsNotAwaitedAfterTheSendersHaveExited() {
    ReportedEntries entries = threeSenders(1);
    entries.onProbe(0, 100);
    entries.onProbe(1, 101);
    entries.onDisconnected(0, 101);
    entries.onDisconnected(1, 101);

    assertThat(entries.last()).isEqualTo(100);
  }
}
