package io.picsou.connect.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.records.SnapshotChunk;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Test;

class EtcdEntryConverterTest {
  private static final byte[] PUT = {1, 1, 1, 'k', 1, 'v'};

  private static List<Struct> entries(String header, byte[] value, Map<String, String> settings) {
    EtcdEntryConverter converter = new EtcdEntryConverter();
    converter.configure(settings, false);
    RecordHeaders headers = new RecordHeaders();
    headers.add(header, "7".getBytes(UTF_8));
    return ((Struct) converter.toConnectData("log", headers, value).value()).getArray("entries");
  }

  @Test
  void packedAndUnpackedRecordsGiveTheSameEntries() {
    Frame frame = Frame.of(List.of(Entry.of(6, new byte[] {1}), Entry.of(7, PUT)));
    byte[] packed = new byte[frame.sizeBytes()];
    frame.bytes().get(packed);

    List<Struct> single = entries(EntryHeaders.SEQUENCE, PUT, Map.of());

    assertThat(single.get(0))
        .hasToString("Struct{sequence=7,type=revision,changes=[Struct{op=put,key=k,value=v}]}");
    assertThat(entries(EntryHeaders.FRAME, packed, Map.of())).hasSize(2).endsWith(single.get(0));
  }

  @Test
  void aSnapshotChunkHasItsKeysAndItsRange() {
    KeyInterval range = new KeyInterval(ByteString.copyFromUtf8("a"), ByteString.EMPTY);
    Page.Item item = new Page.Item(ByteString.copyFromUtf8("k"), ByteString.copyFromUtf8("v"), 0);
    byte[] chunk = new SnapshotChunk(KeyIntervals.ALL, range, List.of(item)).encode();

    assertThat(entries(EntryHeaders.SEQUENCE, chunk, Map.of()).get(0))
        .hasToString(
            "Struct{sequence=7,type=snapshot,changes=[Struct{op=put,key=k,value=v}],range_start=a}");
  }

  @Test
  void invalidTextIsAnErrorUnlessBytesAreConfigured() {
    byte[] binary = {1, 1, 1, 'k', 1, (byte) 0xff};

    assertThatThrownBy(() -> entries(EntryHeaders.SEQUENCE, binary, Map.of()))
        .hasMessageContainingAll("Entry 7", "key k", "value.format=bytes");
    Struct entry = entries(EntryHeaders.SEQUENCE, binary, Map.of("value.format", "bytes")).get(0);
    assertThat(entry.<Struct>getArray("changes").get(0).getBytes("value")).containsExactly(0xff);
  }

  @Test
  void foreignRecordsAreRejected() {
    assertThatThrownBy(() -> entries("other", PUT, Map.of()))
        .isInstanceOf(DataException.class)
        .hasMessageContaining(EntryHeaders.SEQUENCE);
    assertThatThrownBy(() -> entries(EntryHeaders.FRAME, PUT, Map.of()))
        .isInstanceOf(DataException.class);
  }
}
