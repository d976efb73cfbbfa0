package io.picsou.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.kafka.connect.errors.RetriableException;
import org.junit.jupiter.api.Test;

class RetryBackoffTest {
  @Test
  void aFailureIsDescribedWithEachCauseOnce() {
    Exception cause = new IllegalStateException("unreadable", new IOException("refused"));

    assertThat(RetryBackoff.describe(new RetriableException("unreadable", cause)))
        .isEqualTo("unreadable: java.io.IOException: refused");
  }
}
