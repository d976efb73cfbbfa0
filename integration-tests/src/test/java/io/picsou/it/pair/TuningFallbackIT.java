package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a pair on a broker that cannot load zstd, which no validation shows. */
@Tag("slow")
class TuningFallbackIT {
  private static final Path WORK = TestFiles.workDirectory(TuningFallbackIT.class);
  private static final String CHANGE = "changed the settings";

  @Test
  void aFailoverDoesNotTryCompressionAndAStartTriesItOnce() throws IOException {
    KafkaJvm broker =
        new KafkaJvm(TestFiles.kafkaLibs(), List.of("-DZstdNativePath=" + WORK.resolve("missing")));
    try (PairFixture pair = new PairFixture(WORK, broker)) {
      // Release 1.2.0 registers its connectors without compression.
      String uncompressed =
          Files.readString(WORK.resolve("pair.properties"))
              + "producer.override.compression.type=\n";
      PairFixture.put(pair.a, "app/first", "1");
      PairFixture.connect(
          Files.writeString(WORK.resolve("old.properties"), uncompressed), 0, "start", "a", "b");

      assertThat(pair.connect(0, "failover", "b")).contains("known to work").doesNotContain(CHANGE);
      assertThat(pair.connect(0, "start", "b", "a")).contains("zstd, because a task has failed");
      assertThat(pair.connect(0, "start", "b", "a")).doesNotContain(CHANGE);
      PairFixture.put(pair.b, "app/second", "2");
      assertThat(pair.connect(0, "failover", "a")).doesNotContain(CHANGE);
      assertThat(pair.connect(0, "start", "a", "b")).doesNotContain(CHANGE);
      assertThat(PairFixture.content(pair.a)).containsOnlyKeys("app/first", "app/second");
    }
  }
}
