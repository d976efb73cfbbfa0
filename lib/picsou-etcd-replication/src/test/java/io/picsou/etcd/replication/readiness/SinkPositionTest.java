package io.picsou.etcd.replication.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.replication.records.SinkKeys;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SinkPositionTest {
  private static final SinkKeys KEYS = new SinkKeys("p/", "a");
  private static final String SHIFT = "!leases/a/source/shift";
  private static final SinkPosition.Source NO_MARKER =
      new SinkPosition.Source(KeyValue.getDefaultInstance(), 0);

  private final Map<ByteString, KeyValue> stored = new HashMap<>();

  private void put(String key, String value, long revision) {
    stored.put(
        ByteString.copyFromUtf8("p/" + key),
        KeyValue.newBuilder()
            .setValue(ByteString.copyFromUtf8(value))
            .setVersion(1)
            .setCreateRevision(revision)
            .setModRevision(revision)
            .build());
  }

  private SinkPosition position(SinkPosition.Source source) {
    put("a", "5", 10);
    return SinkPosition.of(KEYS, stored, source);
  }

  @ParameterizedTest
  @CsvSource({
    "adopted/a,v1 1000",
    SHIFT + ",v1 -1000",
    "link/a,v1 a-to-b-20260131-235959-3fa2c1-r1000"
  })
  void eachRecordOfTheTargetGivesTheBaseWithOrWithoutTheSource(String key, String value) {
    put(key, value, 10);
    assertThat(position(NO_MARKER).revision()).isEqualTo(1005);
    assertThat(position(SinkPosition.Source.UNREADABLE).revision()).isEqualTo(1005);
  }

  @Test
  void aShiftThatCameWithTheBackupDoesNotCount() {
    put(SHIFT, "v1 -7", 3);
    put("adopted/a", "v1 1000", 10);
    assertThat(position(NO_MARKER).revision()).isEqualTo(1005);
  }

  @Test
  void withoutARecordTheSourceDecides() {
    assertThat(position(NO_MARKER).revision()).isEqualTo(6);
    assertThat(position(new SinkPosition.Source(NO_MARKER.marker(), 1000)).revision())
        .isEqualTo(1005);
    assertThat(position(SinkPosition.Source.UNREADABLE).revision()).isZero();
    assertThat(position(SinkPosition.Source.UNREADABLE).lowestRevision()).isEqualTo(6);
  }

  @ParameterizedTest
  @CsvSource({"5,false", "6,true"})
  void aPartialEntryCountsUntilTheCheckpointReachesIt(int entry, boolean incomplete) {
    put("state/a", "v1 incomplete", 10);
    put("partial/a", "v1 entry=" + entry + " done=1 digest=00000000 state=complete", 10);
    assertThat(position(NO_MARKER).isIncomplete()).isEqualTo(incomplete);
  }
}
