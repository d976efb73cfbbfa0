package io.picsou.standby.pair.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumerCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | true | UNKNOWN | consumer.metric.reporters",
        "'' | false | | ",
        "consumer.override.metric.reporters=a.B | true | WARNING | JmxReporter to consumer.override.metric.reporters",
        "consumer.override.metric.reporters=a.B | false | | ",
        "consumer.override.metric.reporters=a.B,org.apache.kafka.common.metrics.JmxReporter | true | | ",
        "consumer.override.auto.include.jmx.reporter=false | false | WARNING | metric.reporters",
        "consumer.override.group.protocol=consumer | false | WARNING | group.protocol=consumer"
      })
  void namesTheSetting(String line, boolean hasKafka4, Finding.Level level, String words) {
    PairLink link = Links.with(line);
    ConnectorRole role = ConnectorRole.WRITER;

    List<Finding> findings = ConsumerCheck.findings(link, role, link.settings(role), hasKafka4);

    assertThat(findings)
        .hasSize(level == null ? 0 : 1)
        .allMatch(each -> each.level() == level && each.text().contains(words));
  }
}
