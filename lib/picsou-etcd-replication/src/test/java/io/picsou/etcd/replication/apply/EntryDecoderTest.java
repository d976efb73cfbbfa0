package io.picsou.etcd.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.etcd.replication.records.SnapshotChunk;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EntryDecoderTest {
  @ParameterizedTest
  @CsvSource({
    "2, 65535, false, m, false",
    "2, 65536, false, m, true",
    "2, 65535, true, m, true",
    "1, 900000, false, m, false",
    "1, 1, false, '', true"
  })
  void onlyTheLastChunkOrALargeOneRulesOutPauses(
      int keys, int bytes, boolean isLeased, String end, boolean expected) {
    List<Page.Item> items =
        IntStream.range(0, keys)
            .mapToObj(i ->
                new Page.Item(
                    ByteString.copyFromUtf8(Integer.toString(i)),
                    ByteString.copyFrom(new byte[bytes]),
                    0,
                    isLeased ? 7 : 0,
                    1))
            .toList();
    SnapshotChunk chunk =
        new SnapshotChunk(
            KeyIntervals.ALL,
            new KeyInterval(ByteString.EMPTY, ByteString.copyFromUtf8(end)),
            items);
    Entry entry =
        new Entry(
            1,
            null,
            chunk.encode(),
            LeaseHeaders.leases(items.stream().map(KeyLease::of).toList()));

    assertThat(EntryDecoder.rulesOutPauses(entry)).isEqualTo(expected);
  }
}
