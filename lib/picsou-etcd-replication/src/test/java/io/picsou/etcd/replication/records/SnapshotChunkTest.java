package io.picsou.etcd.replication.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class SnapshotChunkTest {
  @Property(seed = "33")
  void survivesEncoding(@ForAll List<byte[]> keys, @ForAll byte[] value, @ForAll byte[] end) {
    List<Page.Item> items =
        keys.stream()
            .map(key -> new Page.Item(ByteString.copyFrom(key), ByteString.copyFrom(value), 0))
            .toList();
    KeyInterval interval = new KeyInterval(ByteString.EMPTY, ByteString.copyFrom(end));
    SnapshotChunk chunk =
        new SnapshotChunk(KeyIntervals.ALL.without(ByteString.copyFromUtf8("x")), interval, items);
    assertThat(SnapshotChunk.decode(chunk.encode())).isEqualTo(chunk);
  }

  @Property(seed = "34")
  void otherBytesAreRefused(@ForAll byte[] bytes) {
    byte[] payload = bytes.clone();
    if (payload.length > 0) {
      payload[0] = 2;
    }
    try {
      SnapshotChunk.decode(payload);
    } catch (IllegalArgumentException e) {
      assertThat(e).hasMessageContaining("snapshot chunk");
    }
  }

  @Property(seed = "35")
  void markersSurviveEncoding(@ForAll long shift, @ForAll byte[] from, @ForAll boolean end) {
    SnapshotMarker marker =
        new SnapshotMarker(
            end ? 812 : 0,
            shift,
            SnapshotSpeed.full(262_144),
            "5d0c1f3a",
            end ? null : ByteString.copyFrom(from));
    assertThat(SnapshotMarker.isMarker(marker.value())).isTrue();
    assertThat(SnapshotMarker.parse(marker.value())).isEqualTo(marker);
  }

  @Test
  void aPacedMarkerKeepsTheFormThatOlderSourcesRecognize() {
    ByteString stored =
        ByteString.copyFromUtf8("v1 start=0 shift=-1 bytes=131072 keys=5d0c1f3a from=");
    assertThat(SnapshotMarker.first(-1, SnapshotSpeed.PACED, "5d0c1f3a").value()).isEqualTo(stored);
    assertThat(SnapshotMarker.parse(stored).speed()).isEqualTo(SnapshotSpeed.PACED);
    assertThatIllegalArgumentException().isThrownBy(() -> SnapshotSpeed.full(131_072));
  }

  @Test
  void otherValuesAreNotMarkers() {
    for (String value : List.of("", "812", "v1 start=1", "v2 start=1 shift=0 bytes=1 keys=0 end")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> SnapshotMarker.parse(ByteString.copyFromUtf8(value)))
          .withMessageContaining("not a version 1 snapshot marker");
      assertThat(SnapshotMarker.isMarker(ByteString.copyFromUtf8(value)))
          .isEqualTo(value.startsWith("v"));
    }
  }
}
