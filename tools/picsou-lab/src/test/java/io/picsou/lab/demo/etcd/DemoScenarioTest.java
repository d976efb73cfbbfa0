package io.picsou.lab.demo.etcd;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DemoScenarioTest {
  @Test
  void theVerificationNamesChangedExtraAndMissingKeys() {
    Map<String, String> written =
        Map.of("/app/same", "1", "/app/changed", "2", "/app/missing", "3");
    List<String> listing =
        List.of("a retry", "/app/changed", "0", "/app/extra", "", "/app/same", "1");

    assertThatThrownBy(() -> DemoScenario.verifyKeys(written, listing))
        .hasMessageContaining("[/app/changed, /app/extra, /app/missing]");
  }
}
