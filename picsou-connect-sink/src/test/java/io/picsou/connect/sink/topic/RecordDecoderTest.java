package io.picsou.connect.sink.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.sink.FakeWorker;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

class RecordDecoderTest {
  private static final byte[] PAYLOAD = {1, 2};

  private final RecordDecoder decoder = new RecordDecoder("");

  @Test
  void takesTheBytesAsTheyAre() {
    Entry entry = decoder.toEntry(record(headers("7"), PAYLOAD));

    assertThat(entry.sequence()).isEqualTo(7);
    assertThat(entry.key()).isNull();
    assertThat(entry.payload()).isSameAs(PAYLOAD);
  }

  @Test
  void takesSequencesAsAnyHeaderConverterGivesThem() {
    assertThat(decoder.toEntry(record(headers((byte) 7), null)).sequence()).isEqualTo(7);
    assertThat(decoder.toEntry(record(headers((short) 700), null)).sequence()).isEqualTo(700);
    assertThat(decoder.toEntry(record(headers(70_000), null)).sequence()).isEqualTo(70_000);
    assertThat(decoder.toEntry(record(headers(7L << 40), null)).sequence()).isEqualTo(7L << 40);
  }

  @Test
  void encodesUnpackedRecordsNextToEachOther() {
    Frame first = decoder.toFrame(record(headers("7"), PAYLOAD));
    Frame large = decoder.toFrame(record(headers("8"), new byte[300_000]));
    Frame next = decoder.toFrame(record(headers("9"), PAYLOAD));
    Frame last = decoder.toFrame(record(headers("10"), PAYLOAD));

    assertThat(first.adjoins(large)).isFalse();
    assertThat(next.adjoins(last)).isTrue();
    assertThat(Frames.join(List.of(first, large, next, last)).entries())
        .extracting(Entry::sequence)
        .containsExactly(7L, 8L, 9L, 10L);
  }

  @Test
  void takesByteBuffers() {
    Entry entry = decoder.toEntry(record(headers("7"), ByteBuffer.wrap(PAYLOAD)));

    assertThat(entry.payload()).isEqualTo(PAYLOAD);
  }

  @Test
  void takesTheEntrysOwnHeaders() {
    ConnectHeaders headers = headers("7");
    headers.addString("picsou.header.h", "x0aff").addString("picsou.header.n", "x-");
    headers.addString("other", "ignored");

    assertThat(decoder.toEntry(record(headers, null)).headers())
        .extracting(header -> header.name())
        .containsExactly("h", "n");
    assertThat(decoder.toEntry(record(headers, null)).headers().get(0).value())
        .isEqualTo(new byte[] {10, -1});
  }

  @Test
  void refusesARecordWithoutSequence() {
    refuses(record(new ConnectHeaders(), PAYLOAD), "picsou.seq", "log-0@3", "topics");
  }

  @Test
  void refusesInvalidSequences() {
    refuses(record(headers("abc"), PAYLOAD), "picsou.seq=abc");
    refuses(record(headers(0), PAYLOAD), "picsou.seq=0");
    refuses(record(headers(1.5), PAYLOAD), "picsou.seq=1.5");
  }

  @Test
  void refusesValuesThatAreNotBytes() {
    refuses(record(headers("7"), "text"), "String", "value.converter", "ByteArrayConverter");
  }

  @Test
  void refusesABrokenOwnHeader() {
    ConnectHeaders headers = headers("7");
    headers.addString("picsou.header.h", "plain");

    refuses(record(headers, PAYLOAD), "picsou.header.h");
  }

  @Test
  void refusesTheLogOfAnotherStateMachine() {
    ConnectHeaders first = headers("7");
    first.addString("picsou.rsm", "a");
    decoder.toEntry(record(first, null));
    assertThat(decoder.rsm()).isEqualTo("a");
    ConnectHeaders second = headers("8");
    second.addString("picsou.rsm", "b");

    refuses(record(second, PAYLOAD), "'b'", "'a'", "rsm.id");
  }

  @Test
  void refusesDamagedPacks() {
    ConnectHeaders packed = new ConnectHeaders();
    packed.addString("picsou.frame", "9");
    byte[] damaged = EntryCodec.encode(Entry.of(9, PAYLOAD));
    damaged[damaged.length - 1]++;

    refuses(record(packed, damaged), "damaged entries");
    refuses(record(packed, null), "damaged entries", "empty");
    refuses(record(packed, "text"), "value.converter");
  }

  private void refuses(SinkRecord record, String... parts) {
    assertThatThrownBy(() -> decoder.toFrame(record))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll(parts);
  }

  private static ConnectHeaders headers(Object sequence) {
    ConnectHeaders headers = new ConnectHeaders();
    headers.add("picsou.seq", new SchemaAndValue(null, sequence));
    return headers;
  }

  private static SinkRecord record(ConnectHeaders headers, Object value) {
    return FakeWorker.record(3, value, headers);
  }
}
