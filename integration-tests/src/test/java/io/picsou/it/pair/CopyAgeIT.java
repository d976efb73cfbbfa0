package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stalls each step on the path of a write, and compares the age of the copy with the true one. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CopyAgeIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int INTERVAL_SECONDS = 5;

  private static PairFixture pair;

  private interface Stall {
    void begin() throws Exception;
  }

  @BeforeAll
  static void start() throws IOException {
    pair = new PairFixture(TestFiles.workDirectory(CopyAgeIT.class));
    PairFixture.put(pair.a, "app/key", "value");
    pair.connect(0, "start", "a", "b");
  }

  @AfterAll
  static void stop() throws IOException {
    pair.close();
  }

  @Test
  void readingStalls() throws Exception {
    assertAgeFollows(() -> pair.a.pause(0));
    pair.a.resume(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a-to-b-etcd-source", "a-to-b-picsou-sink", "a-to-b-picsou-source"})
  void producingSendingOrReceivingStalls(String connector) throws Exception {
    assertAgeFollows(() -> pause(connector));
    pair.worker.rest().resume(connector);
  }

  @Test
  void kafkaDoesNotAcknowledge() throws Exception {
    assertAgeFollows(() -> pair.kafka.signal("STOP"));
    pair.kafka.signal("CONT");
  }

  @Test
  void applyingStalls() throws Exception {
    assertAgeFollows(() -> pair.b.pause(0));
    pair.b.resume(0);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void theStandbyKnowsTheAgeAfterARestartWithoutItsPrimary() throws Exception {
    Instant lost =
        assertAgeFollows(() -> {
          pair.a.kill(0);
          pair.worker.stop();
          pair.worker.restart();
        });

    assertThat(pair.status(1, 10)).contains("The copy of a-to-b-etcd-sink is older than 10 s.");
    assertCompleteUntil(lost, pair.connect(0, "failover", "b", "--lost", "--dry-run"));
    assertCompleteUntil(lost, pair.connect(0, "failover", "b", "--lost"));
  }

  private static void assertCompleteUntil(Instant lost, String output) {
    assertThat(output).contains("complete up to ");
    Instant reported = Instant.parse(output.replaceFirst("(?s).*complete up to (\\S+),.*", "$1"));
    assertThat(reported).isBetween(lost.minusSeconds(INTERVAL_SECONDS), lost);
  }

  /**
   * Waits until the copy of the idle primary is fresh, and stalls it. Returns when the stall began.
   */
  private static Instant assertAgeFollows(Stall stall) throws Exception {
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> age() < INTERVAL_SECONDS / 2.0);
    Instant stalled = Instant.now();
    stall.begin();
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> age() > 2.5 * INTERVAL_SECONDS);

    double trueAge = Duration.between(stalled, Instant.now()).toMillis() / 1e3;
    assertThat(age()).isBetween(trueAge, trueAge + INTERVAL_SECONDS);
    return stalled;
  }

  @SuppressWarnings("BanJNDI") // The server is the test's own worker.
  private static double age() throws Exception {
    String url = "service:jmx:rmi:///jndi/rmi://localhost:" + pair.jmxPort + "/jmxrmi";
    ObjectName sink =
        new ObjectName("io.picsou:type=sink,connector=\"a-to-b-etcd-sink\",partition=0");
    try (JMXConnector jmx = JMXConnectorFactory.connect(new JMXServiceURL(url))) {
      return (Double) jmx.getMBeanServerConnection().getAttribute(sink, "CopyAgeSeconds");
    }
  }

  private static void pause(String connector) throws Exception {
    URI uri = URI.create("http://" + pair.worker.address() + "/connectors/" + connector + "/pause");
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .timeout(TIMEOUT)
            .PUT(HttpRequest.BodyPublishers.noBody())
            .build();
    assertThat(
            HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode())
        .isEqualTo(202);
  }
}
