package io.picsou.transport.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.transport.settings.PemFile;
import io.picsou.transport.settings.Renewed;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the released names forward to their replacements. */
@SuppressWarnings("deprecation")
class DeprecatedTypesTest {
  private record Count(long connections) {}

  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final Figures figures =
      new Figures("sender", Map.of("link", "old"), List.of(() -> new Count(7)));

  @Test
  void metricsHaveValuesAndDescriptions() {
    assertThat(figures.values()).isEqualTo(Map.of("Connections", 7L));
    assertThat(figures.meaning("Connections")).isEqualTo("Connections made or accepted.");
    assertThat(Meaning.ALL).extracting(Meaning::figure).contains("Connections");
  }

  @Test
  void metricsArePublishedUntilTheyAreClosed() throws Exception {
    ObjectName link = new ObjectName("io.picsou:type=sender,link=\"old\"");
    ObjectName task = new ObjectName("io.picsou:type=sink,connector=\"old\",partition=0");
    Map<String, String> settings = Map.of("name", "old");
    try (Shown ofLink = JmxBean.show(List.of(figures));
        Shown ofTask =
            TaskMetrics.show("sink", settings, 0, Object.class, this, figures.suppliers())) {
      assertThat(server.getAttribute(link, "Connections")).isEqualTo(7L);
      assertThat(server.getAttribute(task, "Connections")).isEqualTo(7L);
    }
    assertThat(List.of(link, task)).noneMatch(server::isRegistered);
    assertThat(WorkerMetrics.show(Object.class, this, List.of(figures))).isSameAs(Shown.NOTHING);
  }

  @Test
  void aValueIsReloadedWhenItsFileChanges(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("x.pem"), "first");
    AtomicInteger reads = new AtomicInteger();
    Renewed<Integer> value = new Renewed<>(List.of(new PemFile("x", file)), reads::incrementAndGet);
    assertThat(value.get()).isOne();

    Files.writeString(file, "second");

    assertThat(value.get()).isEqualTo(2);
  }
}
