package io.picsou.it.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.connect.ConverterSettings;
import io.picsou.common.connect.PluginVersion;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A worker of Kafka 4 selects this build by its version. */
@Tag("slow")
class PluginVersionIT {
  private static final Path WORK = TestFiles.workDirectory(PluginVersionIT.class);
  private static final String VERSION = "connector.plugin.version";

  @Test
  void thePlainVersionSelectsThisBuild() throws Exception {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Path source = Files.writeString(WORK.resolve("source.txt"), "line\n");
    Path copy = WORK.resolve("copy.txt");
    KafkaJvm newest = new KafkaJvm(TestFiles.newestKafkaLibs(), List.of());
    try (KafkaProcess kafka = KafkaProcess.shared();
        ConnectProcess worker =
            ConnectProcess.start(WORK, "it", kafka.bootstrap(), plugins, Map.of(), newest)) {
      kafka.createTopic("log", 1);
      Map<String, String> sink = settings("sink.FileSink", "topics", copy);
      worker.rest().put("source", settings("source.FileSource", "topic", source));
      worker.rest().put("sink", sink);

      await()
          .atMost(Duration.ofSeconds(90))
          .untilAsserted(() -> assertThat(copy).hasSameBinaryContentAs(source));
      sink.put(VERSION, "0.0.1");
      assertThat(worker.rest().refusal("sink", sink)).contains("0.0.1");
    }
  }

  private static Map<String, String> settings(String type, String topicKey, Path file) {
    Map<String, String> settings = new HashMap<>(Map.of(topicKey, "log", "rsm.id", "a"));
    settings.put("connector.class", "io.picsou.connect." + type + "Connector");
    settings.put(VERSION, PluginVersion.build().replaceFirst("\\+.*", ""));
    settings.put("file.path", file.toAbsolutePath().toString());
    settings.put("file.format", "lines");
    settings.put("key.converter", ConverterSettings.BYTE_ARRAY);
    settings.put("value.converter", ConverterSettings.BYTE_ARRAY);
    return settings;
  }
}
