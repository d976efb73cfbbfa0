package io.picsou.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.testkit.Host;
import io.picsou.testkit.InstalledProgram;
import io.picsou.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Evaluates the example alerts on the series of a Connect cluster that several teams share. */
@Tag("slow")
class AlertRulesIT {
  @Test
  void onlyPicsousConnectorsRaiseAlerts(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("promtool.log");
    String promtool = InstalledProgram.find("prometheus", "promtool").toString();
    Path cases = Path.of("src/test/resources/alerts-test.yml").toAbsolutePath();

    new ServerProcess("promtool", Host.loopback("promtool"), log)
        .run(List.of(promtool, "test", "rules", cases.toString()), Duration.ofMinutes(1));

    assertThat(log).content().contains("SUCCESS");
  }
}
