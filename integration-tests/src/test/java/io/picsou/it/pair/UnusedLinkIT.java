package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The new primary of a switch is lost before the reverse link has created its topics. */
@Tag("slow")
class UnusedLinkIT {
  @Test
  void theOldPrimaryIsPromotedAlthoughItsSinkHasNoPartitionToReportOn() throws IOException {
    try (PairFixture pair = new PairFixture(TestFiles.workDirectory(UnusedLinkIT.class));
        EtcdClient a = pair.a.client(0)) {
      a.put("app/lock", "held", a.grant(900));
      pair.connect(0, "start", "a", "b");
      Consumer<String> interrupt =
          output -> {
            if (output.strip().endsWith("started b-to-a-etcd-sink at a")) {
              throw new AssertionError("interrupted");
            }
          };
      assertThatThrownBy(() -> PairFixture.connect(pair.pairFile(), interrupt, 0, "failover", "b"))
          .hasMessage("interrupted");
      pair.b.kill(0);

      assertThat(pair.connect(0, "failover", "a", "--lost"))
          .contains("unverified", "Clients may write to a");
      assertThat(a.grantedTtl(a.get("app/lock").getLease())).isEqualTo(900);
    }
  }
}
