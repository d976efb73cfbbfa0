package io.picsou.etcd.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyIntervals;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;

class RevisionFloorTest {
  private final RevisionFloor floor = new RevisionFloor(ByteString.EMPTY, KeyIntervals.ALL);

  private static KeyValue stored(ByteString value, long revision) {
    return KeyValue.newBuilder().setValue(value).setModRevision(revision).build();
  }

  @Property(seed = "1")
  void appliesOnlyToItsRangeAndItsCluster(
      @ForAll @LongRange(max = 999_999_999_999_999_999L) long revision) {
    ByteString value = floor.encode(revision);
    assertThat(floor.parse(stored(value, revision + 1))).isEqualTo(revision);
    assertThat(floor.parse(stored(value, revision))).isZero();
    KeyIntervals other = KeyIntervals.ofPrefixes(List.of(ByteString.copyFromUtf8("a")));
    assertThat(new RevisionFloor(ByteString.EMPTY, other).parse(stored(value, revision + 1)))
        .isZero();
  }

  @Property(seed = "1")
  void anyOtherValueIsNoFloor(@ForAll byte[] bytes) {
    assertThat(
            floor.parse(
                stored(
                    ByteString.copyFromUtf8("v1 keys=").concat(ByteString.copyFrom(bytes)),
                    Long.MAX_VALUE)))
        .isZero();
  }
}
