package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.testcontainers.EtcdLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The plugin archives in containers, the way the compose file and the examples run them. */
@Tag("slow")
class EtcdToEtcdContainersIT {
  private static final Path WORK = TestFiles.workDirectory(EtcdToEtcdContainersIT.class);

  @Test
  void whatIsPutIntoAArrivesInB() throws IOException {
    try (TestContainers containers = new TestContainers(WORK);
        EtcdLink link = containers.prepare(new EtcdLink(plugins()))) {
      link.startServers();
      link.a().put("before", "there were connectors");
      link.start();
      link.a().put("greeting", "hello");
      link.a().put("greeting", "hello again");
      link.a().put("mistake", "never mind");
      link.a().delete("mistake");
      link.a().put("last", "word");

      link.awaitEverywhere(Duration.ofMinutes(3));

      assertThat(link.b().get("last")).isEqualTo("word");
      assertThat(link.b().get("before")).isEqualTo("there were connectors");
      assertThat(link.b().get("greeting")).isEqualTo("hello again");
      assertThat(link.b().get("mistake")).isEmpty();
      assertThat(link.failures()).isEmpty();
      assertThatThrownBy(() -> link.awaitEverywhere(100, Duration.ofSeconds(1)))
          .hasMessageMatching("entry 100 is not .* applied up to [67]; failed tasks: \\[]");
    }
  }

  private static List<Path> plugins() throws IOException {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (Stream<Path> each = Files.list(plugins)) {
      return each.toList();
    }
  }
}
