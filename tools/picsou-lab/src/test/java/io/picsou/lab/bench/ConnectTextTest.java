package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.connect.ConnectRound;
import io.picsou.lab.bench.connect.Replicator;
import io.picsou.lab.bench.net.WireBytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConnectTextTest {
  private static ConnectRound rate(double perSecond) {
    return new ConnectRound(
        perSecond, null, null, List.of(), 0.25, new WireBytes(104.4, 3.21), Map.of("line", 12.0));
  }

  private static ConnectRound lag(long millis, Long... latencies) {
    return new ConnectRound(100, 120.0, millis, List.of(latencies), null, null, Map.of());
  }

  @Test
  void showsTheMedianRoundAndTheRange() {
    Map<Replicator, List<ConnectRound>> results =
        new TreeMap<>(
            Map.of(
                Replicator.PICSOU, List.of(rate(0), rate(9_000), rate(3_000)),
                Replicator.MIRRORMAKER, List.of(rate(2_000))));

    assertThat(ConnectText.rates(results).lines())
        .containsExactly(
            "system                   entries/s          min          max  x MIRRORMAKER  machine CPU",
            "PICSOU                       3,000            -        9,000            1.5          25%",
            "MIRRORMAKER                  2,000        2,000        2,000            1.0          25%");
  }

  @Test
  void showsTheBytesOfBothDirections() {
    assertThat(ConnectText.wireBytes(Map.of(Replicator.PICSOU, List.of(rate(1)))).lines())
        .containsExactly(
            "wire B/entry                A to B       B to A         both",
            "PICSOU                         100          3.2          110");
  }

  @Test
  void explainsAMissingRate() {
    Map<Replicator, List<ConnectRound>> results =
        new TreeMap<>(
            Map.of(
                Replicator.PACKED, List.of(rate(0)),
                Replicator.MIRRORMAKER, List.of(rate(2_000))));

    assertThat(ConnectText.rates(results).lines())
        .hasSize(4)
        .contains(
            "PACKED                           -            -            -              -          25%")
        .last()
        .asString()
        .contains("--entries");
  }

  @Test
  void aRoundShowsItsRateAndAnyLag() {
    assertThat(ConnectText.round("warm-up 2", Replicator.PACKED, rate(12_345)))
        .isEqualTo("warm-up 2: PACKED 12,000 entries/s");
    assertThat(ConnectText.round("profile", Replicator.PICSOU, lag(1_200)))
        .isEqualTo("profile: PICSOU 100 entries/s, lag 1,200 ms");
  }

  @Test
  void showsLatenciesOnlyForASystemThatKeptUpInEveryRound() {
    Map<Replicator, List<ConnectRound>> results =
        new TreeMap<>(
            Map.of(
                Replicator.PICSOU, List.of(lag(1_000, 1L, 2L, 3L, 1_000L)),
                Replicator.MIRRORMAKER, List.of(lag(4_000, 4_000L), lag(7_000), lag(6_000))));

    assertThat(ConnectText.lags(results).lines())
        .containsExactly(
            "system                      lag ms          min          max      median ms      99 % ms    written/s",
            "PICSOU                       1,000        1,000        1,000            3.0        1,000          120",
            "MIRRORMAKER                  6,000        4,000        7,000              -            -          120");
  }

  @Test
  void showsTheCpuTimeOfEachProcess() {
    assertThat(ConnectText.cpu(Map.of(Replicator.PICSOU, List.of(rate(1)))))
        .isEqualToNormalizingWhitespace("CPU us/entry line PICSOU 12");
  }
}
