package io.picsou.connect.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class StandaloneStartTest {
  /** It reads the class file, because the worker's dependencies are not on the class path. */
  @Test
  void kafkaHasTheMethodByWhichValidationRecognizesAStartingWorker() throws IOException {
    String name = "/org/apache/kafka/connect/cli/ConnectStandalone.class";
    try (InputStream file = StandaloneStartTest.class.getResourceAsStream(name)) {
      assertThat(new String(file.readAllBytes(), ISO_8859_1)).contains("processExtraArgs");
    }
  }
}
