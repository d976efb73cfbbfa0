package io.picsou.common.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class JmxMetricsTest {
  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();

  private record Count(long connections) {}

  private static MetricGroup group(String name, long connections) {
    return new MetricGroup("sender", Map.of("link", name), List.of(() -> new Count(connections)));
  }

  private static MetricRegistration register(String name, long connections) {
    return JmxMetrics.register(List.of(group(name, connections)));
  }

  @Test
  void quotesTagValuesFromUsers() throws Exception {
    for (String name :
        List.of("a", "a,b", "*", "what?", "\"a\"", "a=b:c", "a\\b", "a\nb", "", "ö")) {
      try (MetricRegistration registration = register(name, 7)) {
        ObjectName bean = new ObjectName("io.picsou:type=sender,link=" + ObjectName.quote(name));

        assertThat(registration).isNotNull();
        assertThat(bean.isPattern()).isFalse();
        assertThat(server.getAttribute(bean, "Connections")).isEqualTo(7L);
      }
    }
    assertThat(server.queryNames(new ObjectName("io.picsou:type=sender,*"), null)).isEmpty();
  }

  /** This happens when a task starts before its predecessor has stopped. */
  @Test
  void theNewerOfTwoBeansIsRegisteredUntilItCloses() throws Exception {
    ObjectName bean = JmxMetrics.name(group("twins", 0));
    MetricRegistration older = register("twins", 1);
    MetricRegistration newer = register("twins", 2);
    assertThat(server.getAttribute(bean, "Connections")).isEqualTo(2L);

    older.close();
    assertThat(server.getAttribute(bean, "Connections")).isEqualTo(2L);

    newer.close();
    newer.close();
    assertThat(server.isRegistered(bean)).isFalse();
  }

  /** This happens when a second task replays a log beside the task that follows it. */
  @Test
  void theOlderBeanReturnsWhenTheNewerCloses() throws Exception {
    ObjectName bean = JmxMetrics.name(group("again", 0));
    try (MetricRegistration older = register("again", 1)) {
      register("again", 2).close();
      assertThat(older).isNotNull();
      assertThat(server.getAttribute(bean, "Connections")).isEqualTo(1L);
    }
    assertThat(server.isRegistered(bean)).isFalse();
  }

  /**
   * Two replicas in one process that have the same ID by mistake must both survive, so that the
   * handshake can report the mistake.
   */
  @Test
  void beansOfOneNameMayOpenAndCloseConcurrently() throws Exception {
    List<MetricRegistration> all =
        IntStream.range(0, 2_000)
            .parallel()
            .mapToObj(i -> {
              MetricRegistration registration = register("crowd", i);
              if (i % 2 == 0) {
                registration.close();
              }
              return registration;
            })
            .toList();
    all.forEach(MetricRegistration::close);

    assertThat(server.isRegistered(JmxMetrics.name(group("crowd", 0)))).isFalse();
  }

  @Test
  void describesItsMetrics() throws Exception {
    try (MetricRegistration registration = register("description", 1)) {
      assertThat(registration).isNotNull();
      assertThat(server.getMBeanInfo(JmxMetrics.name(group("description", 1))).getAttributes())
          .singleElement()
          .satisfies(attribute -> {
            assertThat(attribute.getName()).isEqualTo("Connections");
            assertThat(attribute.getDescription()).isEqualTo("Connections made or accepted.");
          });
    }
  }
}
