package io.picsou.it.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.it.fixtures.ContainerFixture;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testcontainers.EtcdLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link EtcdLink} as users do: the example connectors with exactly-once support. */
@Tag("slow")
@Tag("ci")
class EtcdLinkIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @Test
  void writesToAArriveInB(@TempDir Path plugins) throws IOException {
    try (ContainerFixture fixture = new ContainerFixture(EtcdLinkIT.class);
        EtcdLink link = new EtcdLink(unpackPlugins(plugins))) {
      link.withNetwork(fixture.network()).withChanges(fixture::customize).startServers();
      link.a().put("before", "there were connectors");
      link.start();
      link.a().put("greeting", "hello");
      link.a().put("greeting", "hello again");
      link.a().put("mistake", "never mind");
      link.a().delete("mistake");
      link.awaitEverywhere(TIMEOUT);

      link.cutNetwork();
      link.a().put("last", "word");
      assertThatThrownBy(() -> link.awaitSameKeys(Duration.ofSeconds(5)))
          .isInstanceOf(ConditionTimeoutException.class)
          .hasMessageContainingAll("[last]", "is cut", "picsou-sink is RUNNING");
      link.healNetwork();
      link.awaitEverywhere(TIMEOUT);

      assertThat(link.b().get("last")).isEqualTo("word");
      assertThat(link.b().get("before")).isEqualTo("there were connectors");
      assertThat(link.b().get("greeting")).isEqualTo("hello again");
      assertThat(link.b().get("mistake")).isEmpty();
      assertThat(link.failures()).isEmpty();
      // The log also has entries for the keys that the source itself writes.
      long last = link.lastEntry();
      link.awaitEverywhere(last, TIMEOUT);
      assertThatThrownBy(() -> link.awaitEverywhere(10_000, Duration.ofSeconds(1)))
          .hasMessageMatching(
              "entry 10000 is not .* applied up to [1-9]\\d*\n(?s).*etcd-sink is RUNNING.*");
    }
  }

  private static List<Path> unpackPlugins(Path directory) throws IOException {
    TestFiles.unpack(TestFiles.sourceArchive(), directory);
    TestFiles.unpack(TestFiles.sinkArchive(), directory);
    try (Stream<Path> plugins = Files.list(directory)) {
      return plugins.toList();
    }
  }
}
