package io.picsou.transport.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class JmxBeanTest {
  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();

  private record Count(long connections) {}

  private static Figures figures(String name, long connections) {
    return new Figures("sender", Map.of("link", name), List.of(() -> new Count(connections)));
  }

  private static Shown show(String name, long connections) {
    return JmxBean.show(List.of(figures(name, connections)));
  }

  @Test
  void quotesTagValuesFromUsers() throws Exception {
    for (String name :
        List.of("a", "a,b", "*", "what?", "\"a\"", "a=b:c", "a\\b", "a\nb", "", "ö")) {
      try (Shown shown = show(name, 7)) {
        ObjectName bean = new ObjectName("io.picsou:type=sender,link=" + ObjectName.quote(name));

        assertThat(shown).isNotNull();
        assertThat(bean.isPattern()).isFalse();
        assertThat(server.getAttribute(bean, "Connections")).isEqualTo(7L);
      }
    }
    assertThat(server.queryNames(new ObjectName("io.picsou:type=sender,*"), null)).isEmpty();
  }

  /** This happens when a task starts before its predecessor has stopped. */
  @Test
  void theNewerOfTwoBeansIsRegisteredUntilItCloses() throws Exception {
    ObjectName bean = JmxBean.name(figures("twins", 0));
    Shown older = show("twins", 1);
    Shown newer = show("twins", 2);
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
    ObjectName bean = JmxBean.name(figures("again", 0));
    try (Shown older = show("again", 1)) {
      show("again", 2).close();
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
    List<Shown> all =
        IntStream.range(0, 2_000)
            .parallel()
            .mapToObj(
                i -> {
                  Shown shown = show("crowd", i);
                  if (i % 2 == 0) {
                    shown.close();
                  }
                  return shown;
                })
            .toList();
    all.forEach(Shown::close);

    assertThat(server.isRegistered(JmxBean.name(figures("crowd", 0)))).isFalse();
  }

  @Test
  void describesItsMetrics() throws Exception {
    try (Shown shown = show("meaning", 1)) {
      assertThat(shown).isNotNull();
      assertThat(server.getMBeanInfo(JmxBean.name(figures("meaning", 1))).getAttributes())
          .singleElement()
          .satisfies(
              attribute -> {
                assertThat(attribute.getName()).isEqualTo("Connections");
                assertThat(attribute.getDescription()).isEqualTo("Connections made or accepted.");
              });
    }
  }
}
