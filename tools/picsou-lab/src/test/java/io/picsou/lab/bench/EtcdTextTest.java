package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.connect.EtcdResult;
import io.picsou.lab.bench.connect.EtcdResult.Round;
import io.picsou.lab.bench.connect.Replicator;
import io.picsou.lab.bench.rounds.Spread;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EtcdTextTest {
  @Test
  void reportsSystemsThatKeepUpFallBehindOrFail() {
    List<Round> keptUp =
        List.of(
            new Round(5, 5, new Spread(1, 0, 9), 2.0, Map.of("broker", 1.0, "worker-A", 2.0)),
            new Round(5, 5, new Spread(3, 0, 4), 4.0, Map.of("broker", 3.0, "worker-A", 4.0)));
    List<Round> fellBehind =
        List.of(
            new Round(0, 2_000, Spread.of(6), 50.0, Map.of("etcdctl", 7.0)),
            new Round(0, 2_000, Spread.of(6), null, Map.of("etcdctl", 7.0)));

    String report =
        EtcdText.report(
            List.of(
                new EtcdResult(Replicator.PICSOU, keptUp, 15.0, false, null, null, false),
                new EtcdResult(
                    Replicator.MIRRORMAKER, List.of(), null, false, null, "no broker", true),
                new EtcdResult(
                    Replicator.MAKE_MIRROR, fellBehind, 0.5, false, null, "too slow", false)));

    assertThat(report.replaceAll(" +", " ").lines())
        .containsExactly(
            "system load writes/s median age s max age s equal after s",
            "PICSOU 5 5.0 2.0 9.0 3.0",
            "MAKE_MIRROR full 2,000 6.0 6.0 behind",
            "",
            "CPU s load total broker etcdctl worker-A",
            "PICSOU 5 5.0 2.0 - 3.0",
            "MAKE_MIRROR full 7.0 - 7.0 -",
            "",
            "PICSOU: paused 15 s after a crash; the copy equals the source",
            "MIRRORMAKER: FAILED: no broker",
            "MAKE_MIRROR: paused 0.50 s after a crash; too slow");
  }

  @Test
  void aPauseThatHasNotEndedIsALowerBound() {
    EtcdResult ended =
        new EtcdResult(Replicator.PICSOU, List.of(), 2.0, false, "a worker", null, false);
    EtcdResult open =
        new EtcdResult(Replicator.PICSOU, List.of(), 20.0, true, "a worker", "ended", false);

    assertThat(EtcdText.report(List.of(ended, open, ended)))
        .contains("paused over 20 s after the loss of a worker", "median pause 2.0 s");
    assertThat(EtcdText.report(List.of(open, ended, open))).contains("median pause over 20 s");
  }
}
