package io.picsou.etcd.replication.lease;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.keys.ReservedKeys;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Assume;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.StringLength;

class LeaseFormatsTest {
  private static final List<ByteString> KEYS = List.of(utf8("a"), utf8("b"));

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Property(seed = "1")
  void aRecordSurvivesEncoding(
      @ForAll long id,
      @ForAll @LongRange(max = 1L << 59) long created,
      @ForAll byte[] value,
      @ForAll boolean saved) {
    Assume.that(id != 0);
    LeaseRecord record =
        new LeaseRecord(new KeyLease(id, created), saved ? ByteString.copyFrom(value) : null);
    assertThat(LeaseRecord.decode(record.encode())).isEqualTo(record);
    assertThat(ReservedKeys.isSequence(record.encode())).isFalse();
  }

  @Property(seed = "2")
  void aTtlTableSurvivesEncoding(
      @ForAll Map<Long, @LongRange(min = 1, max = 9_000_000_000L) Long> ttls) {
    assertThat(TtlTable.decode(TtlTable.encode(ttls))).isEqualTo(ttls);
  }

  @Property(seed = "3")
  void textIsATtlTableOrRefused(
      @ForAll @Chars({'0', '1', 'f', ':', ',', '-'}) @StringLength(max = 6) String text) {
    if (TtlTable.isTable(text)) {
      assertThat(TtlTable.decode(text).values()).allMatch(ttl -> ttl > 0);
    } else {
      assertThatThrownBy(() -> TtlTable.decode(text)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Property(seed = "4")
  void aHeaderSurvivesEncoding(@ForAll long id, @ForAll @LongRange(max = 1L << 59) long created) {
    Assume.that(id != 0);
    KeyLease lease = new KeyLease(id, created);
    List<Header> headers = LeaseHeaders.leases(List.of(KeyLease.NONE, lease));
    assertThat(LeaseHeaders.leasesOf(new Entry(1, null, new byte[1], headers), () -> KEYS))
        .isEqualTo(Map.of(KEYS.get(1), lease));
    assertThat(headers.get(0).value().length).isLessThan(LeaseHeaders.BYTES_PER_KEY);
  }

  @Example
  void aDamagedHeaderIsRefused() {
    for (String text : List.of("", "2:1f:5", "0:1f", "0:x:5", "-1:1f:5")) {
      Entry entry =
          new Entry(
              1, null, new byte[1], List.of(new Header("picsou.leases", text.getBytes(US_ASCII))));
      assertThatThrownBy(() -> LeaseHeaders.leasesOf(entry, () -> KEYS))
          .hasMessageContaining("picsou.leases");
    }
  }

  @Property(seed = "5")
  void twoCheckpointsNeverShareRecords(
      @ForAll @Chars({'a', '/', '%', '2', 'F'}) @StringLength(max = 4) String one,
      @ForAll @Chars({'a', '/', '%', '2', 'F'}) @StringLength(max = 4) String other) {
    ByteString first = LeaseKeys.of(utf8("picsou/mirror/" + one), "x/").prefix();
    ByteString second = LeaseKeys.of(utf8("picsou/mirror/" + other), "x/").prefix();
    assertThat(first.startsWith(second)).isEqualTo(one.equals(other));
  }

  @Example
  void checkpointsAreReadWithoutRecords() {
    assertThat(LeaseKeys.checkpoints("x/").contains(utf8("x/#log"))).isTrue();
    assertThat(
            LeaseKeys.checkpoints("x/").contains(LeaseKeys.of(utf8("x/a"), "x/").record(utf8("k"))))
        .isFalse();
  }
}
