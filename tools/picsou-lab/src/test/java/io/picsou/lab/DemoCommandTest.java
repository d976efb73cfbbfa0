package io.picsou.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.CommandRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DemoCommandTest {
  @ParameterizedTest
  @CsvSource({
    "demo --stay, --stay needs --etcd",
    "demo --kafka-libs=src, --kafka-libs needs --etcd or --compare",
    "demo --etcd --json, --json does not apply to --etcd",
    "demo --etcd --limit=0, --limit must be at least 1",
    "demo --etcd --keep=a:b, must not contain a comma or a colon",
    "demo --etcd --kafka-libs=src, src lacks the jars of a broker or a worker. Set KAFKA_HOME"
  })
  void wrongUsageIsRefused(String command, String message) {
    assertThat(CommandRun.picsou(2, (Object[]) command.split(" ", -1))).contains(message);
  }
}
