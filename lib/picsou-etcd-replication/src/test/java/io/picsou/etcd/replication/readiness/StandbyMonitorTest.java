package io.picsou.etcd.replication.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StandbyMonitorTest {
  private final List<String> warnings = new ArrayList<>();
  private final StandbyMonitor monitor = new StandbyMonitor(warnings::add);

  private void sizes(long sourceMebibytes, long targetMebibytes, int second) {
    monitor.update(
        new RevisionGap(5, 9),
        sourceMebibytes << 20,
        targetMebibytes << 20,
        TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void warnsAtOnceOfAGapThatPromotionCannotClose() {
    monitor.update(new RevisionGap(RevisionGap.MAX_CLOSABLE, 1), 0, 0, 0);
    assertThat(warnings).isEmpty();
    monitor.update(new RevisionGap(5_000_001, 1), 0, 0, 1);
    monitor.update(new RevisionGap(5_000_002, 2), 0, 0, 2);
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("5,000,000", "--bump-revision 1000000000000 --mark-compacted");
    assertThat(monitor.health().revisionGap()).isEqualTo(5_000_000);
  }

  @Test
  void warnsWhenTheStandbyStaysLargerThanTheSource() {
    sizes(1, 100, 0);
    sizes(100, 120, 2);
    sizes(100, 140, 10);
    assertThat(warnings).isEmpty();
    sizes(100, 141, 14);
    sizes(100, 150, 20);
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("141 MiB", "--auto-compaction-retention");
    assertThat(monitor.health()).isEqualTo(new StandbyHealth(0, 150 << 20, 100 << 20));
  }

  @Test
  void oldKeysThatAreStoredTwiceCauseNoWarning() {
    monitor.allowFor(100 << 20);
    for (int second = 0; second < 10; second++) {
      sizes(100, 200, second);
      quota(200, 500, second);
    }
    assertThat(warnings).isEmpty();
    assertThat(monitor.health()).isEqualTo(new StandbyHealth(0, 200 << 20, 200 << 20));
    sizes(100, 300, 10);
    sizes(100, 300, 20);
    assertThat(warnings).singleElement().asString().contains("300 MiB");
  }

  private void quota(long usedMebibytes, long quotaMebibytes, int second) {
    UnknownFieldSet.Field quota =
        UnknownFieldSet.Field.newBuilder().addVarint(quotaMebibytes << 20).build();
    monitor.checkQuota(
        StatusResponse.newBuilder()
            .setDbSizeInUse(usedMebibytes << 20)
            .setUnknownFields(UnknownFieldSet.newBuilder().addField(12, quota).build())
            .build(),
        TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void warnsWhenAPromotionMayExceedTheQuota() {
    for (int second = 0; second < 30; second += 5) {
      quota(100, second < 10 ? 300 : second < 20 ? 0 : -1, second);
    }
    assertThat(warnings).isEmpty();
    quota(101, 300, 30);
    quota(101, 300, 35);
    assertThat(warnings).singleElement().asString().contains("101 MiB of its quota of 300 MiB");
  }

  @Test
  void withoutTheSourcesSizeItWarnsAtHalfTheDefaultQuota() {
    sizes(0, 1_000, 0);
    sizes(0, 1_100, 10);
    assertThat(warnings).isEmpty();
    sizes(0, 1_100, 20);
    assertThat(warnings).hasSize(1);
  }
}
