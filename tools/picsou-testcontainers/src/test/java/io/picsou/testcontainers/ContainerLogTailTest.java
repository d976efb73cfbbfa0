package io.picsou.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ContainerLogTailTest {
  private final ContainerLogTail log = new ContainerLogTail();

  @Test
  void keepsErrorsWithTheirCausesButWithoutStackFrames() {
    List<String> error =
        List.of(
            "[2027-01-04 10:00:00,000] ERROR Task threw an uncaught exception",
            "org.apache.kafka.connect.errors.ConnectException: cannot open /b-0.txt",
            "Caused by: java.io.IOException: Permission denied");
    for (String line : error) {
      log.add(line);
      log.add("\tat org.example.Task.put(Task.java:1)");
      log.add("\t... 12 more");
    }
    for (int i = 0; i < 100; i++) {
      log.add("[2027-01-04 10:00:01,000] INFO errors.tolerance = none " + i);
    }

    assertThat(log.errors()).isEqualTo(error);
    assertThat(log.lines()).hasSize(ContainerLogTail.MAX_LINES).last().asString().endsWith(" 99");
  }

  @Test
  void keepsOnlyTheLastOfARepeatedWarning() {
    log.add("ERROR cannot open the copy");
    for (int i = 0; i < 100; i++) {
      log.add("WARN unknown topic, with correlation id " + i);
    }

    assertThat(log.errors())
        .containsExactly(
            "ERROR cannot open the copy", "WARN unknown topic, with correlation id 99");
  }

  @Test
  void boundsTheNumberAndTheLengthOfErrors() {
    for (int i = 0; i < 100; i++) {
      log.add("WARN " + "x".repeat(i) + " ".repeat(100_000));
    }

    assertThat(log.errors())
        .hasSize(ContainerLogTail.MAX_LINES)
        .allMatch(line -> line.length() <= ContainerLogTail.MAX_LINE_LENGTH + "...".length());
  }
}
