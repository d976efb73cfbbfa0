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
  void usersTextStaysText() throws Exception {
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

  /** As when a task starts before its predecessor has ended. */
  @Test
  void theNewerOfTwoIsShownUntilItEnds() throws Exception {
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

  /** As when a second task reads a log again beside the one that follows it. */
  @Test
  void theOlderIsShownAgainOnceTheNewerHasEnded() throws Exception {
    ObjectName bean = JmxBean.name(figures("again", 0));
    try (Shown older = show("again", 1)) {
      show("again", 2).close();
      assertThat(older).isNotNull();
      assertThat(server.getAttribute(bean, "Connections")).isEqualTo(1L);
    }
    assertThat(server.isRegistered(bean)).isFalse();
  }

  /** Two replicas that were given one id, in one process, must both live to be told so. */
  @Test
  void thoseOfOneNameMayComeAndGoAtOnce() throws Exception {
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
  void tellsWhatItsFiguresMean() throws Exception {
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
