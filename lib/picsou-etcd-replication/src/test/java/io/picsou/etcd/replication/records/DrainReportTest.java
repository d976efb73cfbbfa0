package io.picsou.etcd.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class DrainReportTest {
  @Test
  void keepsItsStoredForm() {
    assertThat(new DrainReport(DrainReport.State.END, 42).value().toStringUtf8())
        .isEqualTo("v1 end 42");
  }

  @Property(seed = "1")
  void parsesWhatItStores(
      @ForAll DrainReport.State state, @ForAll @LongRange(max = 1L << 59) long last) {
    DrainReport report = new DrainReport(state, last);
    assertThat(DrainReport.parse(report.value())).contains(report);
  }

  @Property(seed = "1")
  void ignoresOtherValues(@ForAll String text) {
    assertThat(DrainReport.parse(ByteString.copyFromUtf8("v2" + text))).isEmpty();
    assertThat(DrainReport.parse(ByteString.copyFromUtf8("v1 end -" + text))).isEmpty();
  }
}
