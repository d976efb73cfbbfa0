package io.picsou.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.testcontainers.containers.ContainerLaunchException;

class DiagnosisTest {
  static List<RuntimeException> failures() {
    return List.of(
        new ConditionTimeoutException("failed"),
        new ContainerLaunchException("failed"),
        new CompletionException("failed", new ContainerLaunchException("exited")),
        new UncheckedIOException("failed", new IOException("refused")),
        new IllegalStateException("failed"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void anExplainedFailureKeepsItsType(RuntimeException failure) {
    assertThat(Diagnosis.explain(failure, "the state\n"))
        .hasSameClassAs(failure)
        .hasMessage("failed\n\nthe state");
  }
}
