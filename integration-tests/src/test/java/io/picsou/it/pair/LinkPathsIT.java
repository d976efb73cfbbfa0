package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real worker passes the reports of its receivers to {@code picsou connect status}. */
@Tag("slow")
class LinkPathsIT {
  @Test
  void theStatusNamesAReceiverWithoutItsSender() throws IOException {
    try (PairFixture pair = new PairFixture(TestFiles.workDirectory(LinkPathsIT.class))) {
      pair.connect(0, "start", "a", "b");
      assertThat(pair.connect(0, "status", "--max-age-seconds=0")).doesNotContain("not connected");

      pair.worker.rest().reset("a-to-b-picsou-sink");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(pair.connect(1, "status"))
                  .contains("is not connected to the senders [0]"));
    }
  }
}
