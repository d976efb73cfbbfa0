package io.picsou.common.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.metrics.JmxMetrics;
import io.picsou.common.metrics.MetricGroup;
import io.picsou.common.metrics.MetricRegistration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

class PathReportTest {
  private record Connection(long connected) {}

  private static MetricGroup path(String link, int receiver, String peer, boolean isUp) {
    return new MetricGroup(
        "receiver-peer",
        Map.of("link", link, "replica", "" + receiver, "peer", peer),
        List.of(() -> new Connection(isUp ? 1 : 0)));
  }

  @Test
  void aValidationReportsThePathsOfOneLink() {
    Random random = new Random(1);
    for (int i = 0; i < 100; i++) {
      PathReport report =
          new PathReport(random.nextInt(1_000), random.nextInt(1_000), random.nextBoolean());
      String link = "link" + (char) random.nextInt('!', '~');
      MetricRegistration metrics =
          JmxMetrics.register(
              List.of(
                  path(link, report.receiver(), "sender-" + report.sender(), report.isConnected()),
                  path(link, 0, "receiver-1", true),
                  path(link + "2", 0, "sender-0", true)));
      try (metrics) {
        assertThat(
                PathReport.define(new ConfigDef())
                    .validate(Map.of(PathReport.SETTING, link))
                    .get(0)
                    .recommendedValues())
            .map(each -> PathReport.parse(each.toString()).orElseThrow())
            .containsExactly(report);
        assertThat(PathReport.parse(link)).isEmpty();
      }
    }
  }
}
