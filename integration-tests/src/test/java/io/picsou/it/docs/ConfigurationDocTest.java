package io.picsou.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ConfigurationDocTest {
  private static final Path DOC = Path.of("..", "docs", "configuration.md");
  private static final Path RULES = Path.of("..", "examples", "prometheus", "jmx-exporter.yml");

  @Test
  void thePageMatchesTheConnectorDefinitions() throws IOException {
    assertUpToDate(DOC, ConfigurationDoc.text());
  }

  @Test
  void theExporterRulesMatchTheMetricDescriptions() throws IOException {
    assertUpToDate(RULES, ExporterRules.update(Files.readString(RULES)));
  }

  private static void assertUpToDate(Path file, String text) throws IOException {
    if (Boolean.getBoolean("picsou.docs.write")) {
      Files.writeString(file, text);
    }

    assertThat(Files.readString(file))
        .as("%s is out of date: run 'make docs'", file)
        .isEqualTo(text);
  }
}
